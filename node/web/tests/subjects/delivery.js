// Tests of mail, web push and the calendar's address.

import assert from "node:assert/strict";
import { createECDH } from "node:crypto";
import { test } from "node:test";
import { pause, until } from "../library.js";
import { mailTo } from "./mail-server.js";
import { account, admin, assertUsable, library, reserve, useSettings, visit } from "./shared.js";

test("the first booking asks about mail, and a mail's link opens its booking", async (context) => {
  await useSettings(context, { pageAddress: library.url });
  const token = await account("postal");
  const one = await visit(token, "/seats/vast/small", "phone");
  const { page } = one;
  await one.book("s-1");
  await page.getByLabel("E-mail address").fill("postal@example.org");
  await assertUsable(one);
  await page.getByRole("button", { name: "Send me e-mails" }).click();
  const [, code] = await mailTo("postal@example.org", /^ {4}(\S+)/m);
  await page.getByLabel("Code from the e-mail").fill(code);
  await page.getByRole("button", { name: "Confirm the address" }).click();
  await page.getByText("E-mails go to").waitFor();

  const { name } = await reserve(token, "h-002");
  const [link] = await mailTo("postal@example.org", new RegExp(`http\\S+/day/${name.split("/")[1]}`));
  await page.goto(link);
  await page.locator(".card", { hasText: "H2" }).waitFor();
  assert.equal(await page.locator("main .card").count(), 1);
  await library.call(token, `${name}:cancel`, {});
  await page.getByText(/Cancelled · Seat H2/i).waitFor();

  await one.open("/account");
  await page.getByLabel("New messages").waitFor();
  await assertUsable(one);
  await page.getByRole("button", { name: "Stop all e-mails" }).click();
  await page.getByLabel("E-mail address").waitFor();
});

test("staff see an address that the mail server does not know", async () => {
  const token = await account("moved", { emails: { emails: ["unknown@example.org"] } });
  const { page } = await visit(token, "/account");
  await page.getByRole("button", { name: "Send me e-mails" }).click();
  await page.getByText("E-mails go to").waitFor();
  await library.call(admin, "messages", { recipients: ["users/moved"], text: "Hello" });
  await until("the bounce", async () => (await library.call(admin, "bounces")).bounces?.length);
  const desk = await visit(admin, "/staff/people");
  await desk.page.getByText("unknown@example.org · The address is wrong (5.1.1)").waitFor();
});

test("a push message is shown while the page is closed", async () => {
  const token = await account("mobile");
  const { page, context } = await visit(token, "/account");
  await context.grantPermissions(["notifications"]);
  const tools = await context.newCDPSession(await context.newPage());
  let registrationId = "";
  tools.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => (registrationId ||= registrations[0]?.registrationId));
  await tools.send("ServiceWorker.enable");
  // A real subscription needs the push service of the browser's maker.
  await page.evaluate((key) => {
    const getKey = (name) => new Uint8Array(name === "auth" ? key.slice(0, 16) : key);
    Object.assign(PushManager.prototype, { subscribe: () => ({ endpoint: "https://127.0.0.1/push", getKey }) });
  }, [...createECDH("prime256v1").generateKeys()]);
  await page.getByRole("button", { name: "Notify me on this device" }).click();
  await page.getByRole("button", { name: "Stop notifications on this device" }).waitFor();
  assert.deepEqual((await library.call(token, "deliveryOptions")).pushEndpoints, ["https://127.0.0.1/push"]);
  await page.close();

  const data = JSON.stringify({ title: "A seat is free for you", body: "Seat H1", path: "day/1", tag: "1" });
  const [worker] = context.serviceWorkers();
  const shown = await until("the notification", async () => {
    await tools.send("ServiceWorker.deliverPushMessage", { origin: library.url, registrationId, data });
    await pause(500);
    return worker.evaluate(async () => (await globalThis["registration"].getNotifications()).map(({ title, body }) => `${title}: ${body}`).join());
  });
  assert.equal(shown, "A seat is free for you: Seat H1");
});

test("below a path, the page books a seat and offers the calendar", async (context) => {
  await useSettings(context, { pageAddress: `${library.url}/library` });
  const one = await visit(await account("nested"), "/library/day");
  const outside = [];
  one.page.on("request", (request) => new URL(request.url()).pathname.startsWith("/library/") || outside.push(request.url()));
  await one.open("/library/seats/vast/medium");
  await one.book("m-1");
  await one.page.getByRole("button", { name: "To my day" }).click();
  await one.page.getByRole("button", { name: "Make an address" }).click();
  const address = await one.page.getByRole("link", { name: "Open in my calendar app" }).getAttribute("href");
  assert.match(address, /^webcal:\/\/[^/]+\/library\//);
  assert.match(await (await fetch(address.replace("webcal", "http"))).text(), /BEGIN:VEVENT/);
  await one.page.getByRole("img", { name: "QR code" }).waitFor();
  await assertUsable(one);
  assert.deepEqual([one.page.url(), outside], [`${library.url}/library/day`, []]);
});
