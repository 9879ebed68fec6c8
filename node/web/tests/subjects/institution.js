// Tests of the institution's logo, colour, links, languages and limits.

import assert from "node:assert/strict";
import { test } from "node:test";
import { account, admin, assertUsable, library, useSettings, visit } from "./shared.js";

const LOGO = Buffer.from('<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"><circle r="9"/></svg>');

test("an admin gives the page the institution's logo, colour, links and languages", async (context) => {
  await useSettings(context, { closedRegistration: true });
  const { page } = await visit(admin, "/staff/settings");
  await page.getByLabel("Logo").setInputFiles({ name: "logo.svg", mimeType: "image/svg+xml", buffer: LOGO });
  await page.getByRole("button", { name: "Remove the logo" }).waitFor();
  await page.getByLabel("Colour").fill("#8b1a3a");
  await page.getByLabel("Imprint").fill("https://uni.example/imprint");
  await page.getByLabel("Languages").fill("de, fr");
  await page.getByRole("button", { name: "What would change?" }).click();
  await page.locator("dialog").getByRole("button", { name: "Save" }).click();
  await page.locator("dialog").waitFor({ state: "detached" });

  const guest = await visit("", "/seats", "phone");
  assert.equal(await guest.page.getByRole("link", { name: "Impressum" }).getAttribute("href"), "https://uni.example/imprint");
  assert.deepEqual(await guest.page.locator(".foot option").allTextContents(), ["Deutsch", "Français"]);
  await guest.page.locator(".brand img").evaluate((/** @type {HTMLImageElement} */ logo) => logo.decode());
  await assertUsable(guest);
  const logIn = guest.page.locator(".who .primary");
  assert.equal(await logIn.evaluate((button) => getComputedStyle(button).backgroundColor), "rgb(139, 26, 58)");
  await guest.page.emulateMedia({ colorScheme: "dark" });
  await guest.page.reload();
  await guest.page.locator(".brand img").waitFor();
  await assertUsable(guest);
  await logIn.click();
  await guest.page.locator("dialog form").waitFor();
  assert.equal(await guest.page.locator("dialog form .plain").count(), 1, "a new password, but no new account");
});

test("a wrong appearance is refused with the name of its field", async () => {
  const wrong = { colour: "#ffcc00", logo: `data:image/png;base64,${"A".repeat(50_000)}`, imprintUrl: "javascript:alert(1)", languages: ["xx"] };
  for (const [field, value] of Object.entries(wrong)) {
    const saved = library.call(admin, "settings", { settings: { appearance: { [field]: value } } });
    await assert.rejects(saved, new RegExp(`appearance.${field.slice(0, 4)}`));
  }
});

test("a new limit counts at once", async (context) => {
  await useSettings(context, { limits: { messagesPerMinute: 1 } });
  const token = await account("chatty");
  const write = () => library.call(token, "messages", { recipients: ["users/admin"], text: "Hello" });
  await write();
  await assert.rejects(write(), /RATE_LIMITED/);
});
