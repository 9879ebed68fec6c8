// Tests of names, renamed and merged accounts, and forgotten passwords.

import assert from "node:assert/strict";
import { test } from "node:test";
import { account, admin, assertUsable, library, logIn, reserve, START, useSettings, visit } from "./shared.js";

const cardOf = (page, login) => page.locator(`[data-person="users/${login}"]`);
const press = (within, name) => within.getByRole("button", { name, exact: true }).click();
const holderOf = async ({ name }) => (await library.call(admin, name)).reservation.user;

test("a librarian renames a patron, who keeps the reservation", async () => {
  const [librarian, patron] = await Promise.all([
    account("libby", { role: "ROLE_LIBRARIAN", branches: ["branches/main"] }),
    account("rena"),
  ]);
  const reservation = await reserve(patron, "h-024");
  const desk = await visit(librarian, "/staff/people", "phone");
  const card = cardOf(desk.page, "rena");
  await press(card, "Change");
  await press(card, "Rename");
  await card.getByLabel("New login").fill("patron");
  await press(card, "Rename the account");
  await card.getByText("Somebody has this name already.").waitFor();
  await assertUsable(desk);
  await card.getByLabel("New login").fill("Rena.Bell");
  await press(card, "Rename the account");
  await cardOf(desk.page, "rena.bell").waitFor();
  assert.equal(await card.count(), 0);
  assert.equal(await holderOf(reservation), "users/rena.bell");
});

test("two accounts are merged after a warning, unless their reservations overlap", async () => {
  const [goes, stays] = await Promise.all([account("meg"), account("meg.ode", { displayName: "Meg Ode" })]);
  const [kept, overlapping] = await Promise.all([reserve(goes, "h-021"), reserve(stays, "h-022")]);
  const desk = await visit(admin, "/staff/people", "phone");
  const card = cardOf(desk.page, "meg");
  await press(card, "Change");
  await press(card, "Merge into another account");
  const target = card.getByLabel("Login of the account that stays");
  const confirm = card.getByRole("button", { name: "Really merge" });
  await target.fill("meg.ode");
  await press(card, "What would happen?");
  await card.getByText("The two accounts have reservations at the same time.").waitFor();
  assert.equal(await confirm.count(), 0);

  await library.call(stays, `${overlapping.name}:cancel`, {});
  await press(card, "What would happen?");
  await card.getByText(/move to meg\.ode \(Meg Ode\).*This cannot be undone/).waitFor();
  await assertUsable(desk);
  assert.equal(await holderOf(kept), "users/meg", "the dry run changes nothing");
  await target.fill("patron");
  assert.equal(await confirm.count(), 0, "another account needs another dry run");
  await target.fill("meg.ode");
  await press(card, "What would happen?");
  await confirm.click();
  await card.waitFor({ state: "detached" });
  await cardOf(desk.page, "meg.ode").waitFor();
  assert.equal(await holderOf(kept), "users/meg.ode");
});

test("the inbox, messages and the effect of a closure show names", async () => {
  const [writer, reader] = await Promise.all([account("s1207", { displayName: "María García" }), account("rita")]);
  await library.call(writer, "messages", { recipients: ["users/rita"], text: "Coffee?" });
  const one = await visit(reader, "/inbox");
  const item = one.page.locator("[data-item]").getByText("María García");
  await item.waitFor();
  await assertUsable(one);
  await item.click();
  for (const place of [".people .line", ".thread h2", ".bubbles small"]) {
    await one.page.locator(place, { hasText: "María García" }).waitFor();
  }
  assert.equal(new URL(one.page.url()).pathname, "/messages/s1207");
  await assertUsable(one);

  await reserve(writer, "h-023");
  const { timeZone } = (await library.call("", "branches")).branches.find(({ name }) => name === "branches/main");
  const desk = await visit(admin, "/staff/closures");
  await desk.page.locator("#staff-area").selectOption({ label: "Hall" });
  await desk.page.locator("#close-date").fill(new Date(START).toLocaleDateString("sv", { timeZone }));
  await desk.page.locator("#close-from").fill("00:00");
  await desk.page.locator("#close-to").fill("00:00");
  await desk.page.locator("#close-reason").fill("New lamps");
  await press(desk.page, "What would happen?");
  await desk.page.locator(".differences").getByText("María García").waitFor();
  await assertUsable(desk);
});

test("the link of carrel users reset-password sets a password once", async (context) => {
  const [login, password] = ["siobhan.o'neill+law@uni.example", "an even better password"];
  await useSettings(context, { pageAddress: library.url });
  await library.call(admin, "users:update", { updates: [{ userId: login }], createMissing: true });
  const carrel = library.terminal("admin");
  await carrel(["login", "admin", "--password-stdin"], library.password("admin"));
  const [, origin, path] = /(http\S+)(\/newPassword\/\S+)/.exec(await carrel(["users", "reset-password", login]));
  assert.equal(origin, library.url);
  const one = await visit("", path);
  assert.equal(await one.page.getByLabel("Name", { exact: true }).inputValue(), login);
  await assertUsable(one);
  await one.page.getByLabel("New password").fill(password);
  await press(one.page, "Change password");
  await one.page.locator("main").getByText("You are logged out everywhere else.").waitFor();
  await one.open(path);
  await one.page.getByLabel("New password").fill("yet another long password");
  await press(one.page, "Change password");
  await one.page.locator(".problem").waitFor();
  assert.ok(await logIn(login, password));
});
