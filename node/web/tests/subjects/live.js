// Tests of the stream of a tab, of server-sent events, and of the widget.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../library.js";
import { account, admin, assertUsable, library, visit } from "./shared.js";

const write = (login, text) => library.call(admin, "messages", { recipients: [`users/${login}`], text });

/** Runs in the page, and counts the streams that a node has accepted and the page has not aborted. */
function countStreams() {
  const signals = [];
  const send = window.fetch.bind(window);
  window.fetch = async (url, options) => {
    const answer = await send(url, options);
    if (typeof url === "string" && url.includes("/Watch")) signals.push(options.signal);
    return answer;
  };
  Object.assign(globalThis, { streams: () => signals.filter((signal) => !signal.aborted).length });
}

test("a tab holds exactly one stream after back and forward", async () => {
  const { page, open, trouble } = await visit(await account("bea"), "/widget/main");
  await page.addInitScript(countStreams);
  const streams = () => page.evaluate(() => globalThis["streams"]());
  let sent = 0;
  const assertOneStream = async (view) => {
    await view.waitFor();
    await until("a stream", streams);
    await write("bea", `Message ${++sent}`);
    await page.locator(".tabs .unread", { hasText: String(sent) }).waitFor();
    assert.equal(await streams(), 1, `step ${sent}`);
  };
  const [map, day] = [page.locator(".seat.free").first(), page.getByText("Nothing is booked.")];
  await open("/seats/main/hall");
  await assertOneStream(map);
  await page.getByRole("link", { name: "My day" }).click();
  await day.waitFor();
  await page.goBack();
  await assertOneStream(map);
  await page.goForward();
  await assertOneStream(day);
  await open("/widget/main");
  await page.goBack();
  await assertOneStream(day);

  // Playwright turns off the cache in which browsers keep a page that was left. So the test sends its events.
  const tell = (name) => page.evaluate((name) => dispatchEvent(new PageTransitionEvent(name, { persisted: true })), name);
  await tell("pagehide");
  assert.equal(await streams(), 0);
  await tell("pageshow");
  await assertOneStream(day);
  assert.deepEqual(trouble, []);
});

/** Reads the events of a seat map until one is wanted. Returns the events so far, and closes the stream. */
async function eventsUntil(node, headers, isWanted) {
  const answer = await fetch(`${node}/v1/branches/main/seats:watch`, { headers, signal: AbortSignal.timeout(45_000) });
  assert.equal(answer.status, 200);
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let text = ""; ; ) {
    const { done, value } = await reader.read();
    assert.ok(!done, `the stream has ended: ${text}`);
    text += value;
    const events = [...text.matchAll(/^id: (.*)\ndata: (.*)\n\n/gm)].map(([, id, data]) => ({ id, ...JSON.parse(data) }));
    if (!events.some(isWanted)) continue;
    await reader.cancel();
    return events;
  }
}

test("server-sent events resume at another node with Last-Event-ID", async () => {
  const token = await account("sue");
  const headers = { authorization: `Bearer ${token}` };
  const [first, ...others] = library.nodes;
  const { id } = (await eventsUntil(first, headers, (event) => event.snapshot)).at(-1);
  const one = await visit(token, "/seats/main/hall");
  await one.seat("h-035").and(one.page.locator(".free")).waitFor();
  await one.book("h-035");
  const hasBooking = ({ changes }) => changes?.seats?.some(({ name }) => name.endsWith("/h-035"));
  for (const node of others) {
    const events = await eventsUntil(node, { ...headers, "last-event-id": id }, (event) => event.snapshot || hasBooking(event));
    assert.ok(!events.some((event) => event.snapshot), "the stream brings the missed change, and does not begin again");
  }
});

test("axe finds nothing in the widget, in light and in dark", async () => {
  const one = await visit("", "/widget/main", "phone");
  await one.page.getByRole("heading", { name: "Main Library" }).waitFor();
  await assertUsable(one);
  await one.page.emulateMedia({ colorScheme: "dark" });
  await assertUsable(one);
});
