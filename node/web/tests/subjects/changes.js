// Tests of changing and repeating a reservation.

import assert from "node:assert/strict";
import { test } from "node:test";
import { account, assertUsable, DAY, HOUR, library, reserve, START, visit } from "./shared.js";

/** Returns the seat of each reservation, with its start and end in hours after START. */
async function booked(token) {
  const { reservations } = await library.call(token, "reservations");
  const hours = (time) => (Date.parse(time) - START) / HOUR;
  return reservations.map(({ seat, startTime, endTime }) => [seat.split("/").pop(), hours(startTime), hours(endTime)]);
}

test("day, length and seat change in one step, and the change is undone", async () => {
  const token = await account("restless");
  await reserve(token, "h-011");
  const one = await visit(token, "/day", "phone");
  const { page } = one;
  await page.getByRole("button", { name: "Change" }).click();
  const day = await page.locator(".times").getAttribute("data-date");
  await page.locator("[name=day]:checked").press("ArrowRight");
  await page.locator(`.times:not([data-date="${day}"])`).waitFor();
  await page.locator("#to").press("ArrowRight");
  await page.locator("#new-seat").selectOption({ label: "H12" });
  await assertUsable(one);
  await page.getByRole("button", { name: "Save the change" }).click();
  await page.getByText("Your seat is now H12").waitFor();
  assert.deepEqual(await booked(token), [["h-012", 24, 25.5]]);
  await page.getByRole("button", { name: "Undo" }).click();
  await page.locator("dialog").waitFor({ state: "detached" });
  assert.deepEqual(await booked(token), [["h-011", 0, 1]]);

  await page.getByRole("button", { name: "Change" }).click();
  await page.locator("#new-seat").selectOption({ label: "H13" });
  await reserve(await account("quicker"), "h-013");
  await page.getByRole("button", { name: "Save the change" }).click();
  await page.locator("dialog .problem").waitFor();
  assert.deepEqual(await booked(token), [["h-011", 0, 1]]);
});

test("a reservation is repeated in the weeks that the rules allow", async () => {
  const token = await account("regular");
  await reserve(token, "h-014");
  const one = await visit(token, "/day", "phone");
  await one.page.getByRole("button", { name: "Repeat weekly" }).click();
  await one.page.locator("dialog p.quiet").nth(2).waitFor();
  await assertUsable(one);
  assert.equal((await booked(token)).length, 1);
  await one.page.getByRole("button", { name: "Book the free weeks" }).click();
  await one.page.locator("[data-reservation]").nth(1).waitFor();
  const week = (7 * DAY) / HOUR;
  assert.deepEqual(await booked(token), [["h-014", week, week + 1], ["h-014", 0, 1]]);
});
