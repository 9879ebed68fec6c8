// The cluster and the browser for the tests of this folder. The tests prepare their data with the JSON API.

import assert from "node:assert/strict";
import { after, afterEach, before } from "node:test";
import { closeVisitors, excess, openBrowser, violations, visitor } from "../browser.js";
import { openLibrary } from "../library.js";
import { openMailServer } from "./mail-server.js";

export const PASSWORD = "a good long password";
export const HOUR = 3_600_000;
export const DAY = 24 * HOUR;
/** The start of the reservations that `reserve` makes: a full hour in two days. */
export const START = Math.floor(Date.now() / HOUR) * HOUR + 2 * DAY;

/** @type {Awaited<ReturnType<typeof openLibrary>>} */
export let library;
/** The session token of the admin. */
export let admin = "";
let browser, closeMailServer;

before(async () => {
  closeMailServer = await openMailServer();
  [library, browser] = await Promise.all([openLibrary(), openBrowser()]);
  admin = await logIn("admin", library.password("admin"));
});
afterEach(closeVisitors);
after(async () => {
  await browser?.close();
  await library?.close();
  closeMailServer?.();
});

/** Returns the token of a new session. */
export const logIn = async (userId, password = PASSWORD) =>
  (await library.call("", "sessions", { userId, password })).sessionToken;

/** Creates an account and returns a session token. `profile` has the fields of an update of a user. */
export async function account(userId, profile) {
  await library.call("", "users", { userId, password: PASSWORD });
  if (profile) {
    const { refused = [] } = await library.call(admin, "users:update", { updates: [{ userId, ...profile }] });
    assert.deepEqual(refused, []);
  }
  return logIn(userId);
}

/** Opens a view with a session, or without one if the token is empty. */
export async function visit(token, path, screen = "desktop") {
  const one = await visitor(browser, library, screen, { reducedMotion: "reduce" });
  if (token) await one.context.addCookies([{ name: "carrel-session", value: token, url: library.url, httpOnly: true }]);
  await one.open(path);
  return one;
}

/** Books a seat of the main library for an hour, and returns the reservation. */
export async function reserve(token, seat) {
  const interval = { startTime: new Date(START), endTime: new Date(START + HOUR) };
  return (await library.call(token, "reservations", { seat: `branches/main/seats/${seat}`, interval })).reservation;
}

export const currentSettings = async () => (await library.call(admin, "settings")).settings;

/**
 * Changes some settings until the test ends.
 * @param {import("node:test").TestContext} context
 */
export async function useSettings(context, changes) {
  const settings = await currentSettings();
  context.after(() => library.call(admin, "settings", { settings }));
  await library.call(admin, "settings", { settings: { ...settings, ...changes } });
}

/** Checks that axe finds nothing, that the view fits the screen, and that there was no error. */
export async function assertUsable({ page, trouble }) {
  assert.deepEqual(await violations(page), []);
  assert.equal(await excess(page), 0, "the view is no wider than the screen");
  assert.deepEqual(trouble, []);
}
