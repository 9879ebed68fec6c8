// Tests of confirmed bookings of hourly seats, on the days on which the clocks change.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../library.js";
import { account, DAY, HOUR, library, visit } from "./shared.js";

const dateOf = (time, timeZone) => new Date(time).toLocaleDateString("sv", { timeZone });
const clock = (time, timeZone) => new Date(time).toLocaleTimeString("en-GB", { timeZone, timeStyle: "short" });

/** Returns the dates in the booking window on which the clocks of a zone change. */
function changeDates(timeZone) {
  const format = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
  const offset = (time) => format.format(time).split("GMT")[1];
  // At 06:00 UTC, the night is over in all zones of this test.
  const first = Math.floor(Date.now() / DAY) * DAY + 3 * DAY + 6 * HOUR;
  const days = Array.from({ length: 355 }, (_, day) => first + day * DAY);
  return days.filter((time) => offset(time) !== offset(time - DAY)).map((time) => dateOf(time, timeZone));
}

for (const [branch, zone] of [["night", "Australia/Lord_Howe"], ["north", "Europe/Paris"], ["nepal", "Asia/Kathmandu"]]) {
  test(`an hourly seat is booked for the day and the time that the page shows: ${zone}`, async () => {
    const token = await account(`ida-${branch}`);
    const one = await visit(token, `/seats/${branch}`);
    const { page } = one;
    // Nepal never changes its clocks, but its hours do not begin with those of UTC.
    const dates = branch === "nepal" ? [dateOf(Date.now() + 3 * DAY, zone)] : changeDates(zone);
    assert.ok(dates.length);
    for (const date of dates) {
      const day = page.locator(".date").nth((Date.parse(date) - Date.parse(dateOf(Date.now(), zone))) / DAY);
      await day.click();
      await page.locator(`.times[data-date="${date}"]`).waitFor();
      // The last start of the day lies after the change of the clocks.
      await page.getByRole("slider", { name: "From" }).press("End");
      await page.getByRole("slider", { name: "Until" }).press("Home");
      await until("free seats", async () => (await page.locator(".seat.free").count()) === 2);
      const shown = await page.locator(".chosen b").textContent();
      await one.book("n-1");
      await page.getByRole("button", { name: "Done" }).click();
      const { reservations } = await library.call(token, "reservations");
      const booked = reservations
        // The night ends at two, and belongs to the day on which it begins.
        .filter(({ startTime }) => dateOf(Date.parse(startTime) - 2 * HOUR, zone) === date)
        .map(({ state, startTime, endTime }) => [state, `${clock(startTime, zone)}–${clock(endTime, zone)}`]);
      assert.deepEqual(booked, [["STATE_CONFIRMED", shown.replace("24:00", "00:00")]], date);
      assert.match(shown, /^\d\d:00–\d\d:00$/);
    }
    assert.deepEqual(one.trouble, []);
  });
}
