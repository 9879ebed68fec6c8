// Tests of the data that people see about themselves, and of the settings for it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { account, admin, assertUsable, currentSettings, library, reserve, useSettings, visit } from "./shared.js";

test("people see what is stored about them, and for how long", async (context) => {
  await useSettings(context, { retention: { reservationDays: 30, accountDays: 1 } });
  const token = await account("dana", { displayName: "Dana Roy", cardNumber: "004711", emails: { emails: ["dana@uni.example"] } });
  await reserve(token, "h-030");
  await library.call(token, "messages", { recipients: ["users/admin"], text: "The lamp is broken." });
  const one = await visit(token, "/account", "phone");
  const data = one.page.locator('[aria-labelledby="data"]');
  await data.getByRole("button", { name: "Show my data" }).click();
  for (const value of ["Dana Roy", "004711", "dana@uni.example"]) await data.locator("dd", { hasText: value }).waitFor();
  await data.getByText("Reservations (1)").click();
  await data.getByText(/Seat H30, .* · Booked/).waitFor();
  await data.getByText("Messages (1)").click();
  await data.getByText("dana → admin · The lamp is broken.").waitFor();
  await data.getByText("Your name is removed from a reservation 30 days after its end.").waitFor();
  await data.getByText("Messages and notifications are kept for at most 180 days.").waitFor();
  await data.getByText("Recorded changes keep your name without a time limit.").waitFor();
  await data.getByText("Your account is deleted 1 day after it ends.").waitFor();
  await assertUsable(one);
  for (const [language, period] of Object.entries({ de: /30\sTage/, fr: /30\sjours/, zh: /30\s?天/ })) {
    await one.page.locator(".foot select").selectOption(language);
    await data.getByText(period).waitFor();
  }
});

test("an admin sets the periods after a warning, and no other setting is lost", async (context) => {
  const providers = [{ name: "gate", title: "Gate", kind: "KIND_PROXY", secretFile: "gate" }];
  await useSettings(context, { pageAddress: library.url, trustedDomains: ["uni.example"], providers });
  const wanted = {
    ...(await currentSettings()),
    retention: { reservationDays: 30, messageDays: 60, auditDays: 365, addressDays: 7, accountDays: 90 },
    allowedOrigins: ["https://library.example.org", "https://portal.example.org"],
    closedRegistration: true,
    firstWeekday: "FIRST_WEEKDAY_SUNDAY",
  };
  const one = await visit(admin, "/staff/settings");
  const { page } = one;
  const dialog = page.locator("dialog");
  const review = async () => {
    await page.getByRole("button", { name: "What would change?" }).click();
    await dialog.waitFor();
    return dialog.innerText();
  };
  for (const [period, days] of Object.entries(wanted.retention)) await page.locator(`#${period}`).fill(String(days));
  await page.getByLabel("Sites that may show widgets").fill(wanted.allowedOrigins.join("\n"));
  await page.getByLabel("Only staff create accounts").check();
  await page.getByLabel("Day on which weekly quotas begin").selectOption({ label: "Sunday" });
  await assertUsable(one);
  assert.match(await review(), /Forgetting cannot be undone/);
  await assertUsable(one);
  await dialog.getByRole("button", { name: "Save" }).click();
  await dialog.waitFor({ state: "detached" });
  assert.deepEqual(await currentSettings(), wanted);
  await page.reload();
  assert.match(await review(), /Nothing would change/, "the form shows what was saved");
});
