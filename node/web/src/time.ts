// Times, and their text in the time zone of a branch.

import { type Timestamp, timestampFromMs, timestampMs } from "@bufbuild/protobuf/wkt";
import { createSignal } from "solid-js";
import { locale } from "./words";

export const MINUTE = 60_000;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;
/** Dates farther away than this are written with their year. */
const HALF_A_YEAR = 180 * DAY;
/** Countdowns below this show seconds. */
const SOON = 12 * HOUR;

/** The difference between the node's clock and this device's. Differences that nobody would notice count as 0. */
let offBy = 0;

export function noteServersClock(date: string | null) {
  const servers = date ? Date.parse(date) : NaN;
  if (Number.isNaN(servers)) return;
  const difference = servers + 500 - Date.now();
  offBy = Math.abs(difference) > 3_000 ? difference : 0;
  // The answer may depend on the current second, so the page must not show it with an older time.
  setNow(Date.now() + offBy);
}

const [now, setNow] = createSignal(Date.now());
setInterval(() => setNow(Date.now() + offBy), 1_000);
/** The current time by the clock of the cluster. It changes once a second. */
export { now };

export const ms = (time: Timestamp | undefined): number => (time ? timestampMs(time) : 0);
export const at = (time: number): Timestamp => timestampFromMs(time);
export const interval = (start: number, end: number) => ({ startTime: at(start), endTime: at(end) });

const formats = new Map<string, Intl.DateTimeFormat>();

function format(zone: string, options: Intl.DateTimeFormatOptions, language = locale()): Intl.DateTimeFormat {
  const key = `${language} ${zone} ${JSON.stringify(options)}`;
  let found = formats.get(key);
  if (!found) formats.set(key, (found = new Intl.DateTimeFormat(language, { ...options, timeZone: zone })));
  return found;
}

export const clock = (time: number, zone: string) =>
  format(zone, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" }).format(time);
/** Returns, for example, "Sat 21 Nov". A date that is far away has its year. */
export const dayOf = (time: number, zone: string) =>
  format(zone, {
    weekday: "short",
    day: "numeric",
    month: "short",
    ...(Math.abs(time - Date.now()) > HALF_A_YEAR && { year: "numeric" }),
  }).format(time);
/** Returns, for example, "Sat 21 Nov, 14:00". */
export const moment = (time: number, zone: string) => `${dayOf(time, zone)}, ${clock(time, zone)}`;
/** Returns, for example, "14:00", or the time with its day if that differs from the day of `start`. */
export function clockAfter(start: number, time: number, zone: string): string {
  // This saves work, because thousands of seats may be free until the same time.
  const key = `${locale()} ${zone} ${start} ${time}`;
  if (last.key !== key) last = { key, text: tellAfter(start, time, zone) };
  return last.text;
}
let last = { key: "", text: "" };

function tellAfter(start: number, time: number, zone: string): string {
  if (dateOf(time - 1, zone) !== dateOf(start, zone)) return moment(time, zone);
  return dateOf(time, zone) === dateOf(start, zone) ? clock(time, zone) : "24:00";
}
export const weekday = (time: number, zone: string) => format(zone, { weekday: "short" }).format(time);
export const dayNumber = (time: number, zone: string) => format(zone, { day: "numeric" }).format(time);
/** Returns the date, for example "2026-11-21". */
export const dateOf = (time: number, zone: string) =>
  format(zone, { year: "numeric", month: "2-digit", day: "2-digit" }, "en-CA").format(time);

/** Returns, for example, "14:00–16:00" or "22:00–02:00". An end that is a day or more away has its date. */
export function span(start: number, end: number, zone: string): string {
  const isNear = end - start < DAY || dateOf(end - 1, zone) === dateOf(start, zone);
  const last = isNear ? clock(end, zone) : moment(end, zone);
  return `${clock(start, zone)}–${last === "00:00" ? "24:00" : last}`;
}
/** Returns, for example, "Sat 21 Nov, 14:00–16:00". */
export const spanOfDay = (start: number, end: number, zone: string) =>
  `${dayOf(start, zone)}, ${span(start, end, zone)}`;

/** Returns the start of a day in a time zone. */
export const midnight = (date: string, zone: string) => onClock(date, "00:00", zone);

/** Returns the next date, for example "2026-11-22" for "2026-11-21". */
export const dayAfter = (date: string) => new Date(Date.parse(`${date}T00:00:00Z`) + DAY).toISOString().slice(0, 10);

/** Returns the instant at which a time zone has this date and this time, for example "14:05". */
export function onClock(date: string, time: string, zone: string): number {
  const wanted = Date.parse(`${date}T${time}:00Z`);
  let guess = wanted;
  // The first round corrects the offset of the zone. The second is needed if the offset changes in between.
  for (let round = 0; round < 2; round++) guess += wanted - wallClock(guess, zone);
  return guess;
}

/** Returns the same local time some weeks later, also if the clocks change in between. */
export function weeksLater(time: number, weeks: number, zone: string): number {
  const later = new Date(wallClock(time, zone) + 7 * weeks * DAY).toISOString();
  return onClock(later.slice(0, 10), later.slice(11, 16), zone);
}

/** Returns the local time of a zone as if it were UTC. */
function wallClock(time: number, zone: string): number {
  const shown = format(
    zone,
    { year: "numeric", month: "numeric", day: "numeric", hour: "numeric", minute: "numeric", hourCycle: "h23" },
    "en-US",
  ).formatToParts(time);
  const part = (type: string) => Number(shown.find((one) => one.type === type)?.value);
  return Date.UTC(part("year"), part("month") - 1, part("day"), part("hour"), part("minute"));
}

/** Returns, for example, "1:05" or "2:03:10". */
export function countdown(left: number): string {
  const seconds = Math.max(0, Math.ceil(left / 1_000));
  const two = (n: number) => String(n).padStart(2, "0");
  const [h, m, s] = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60, seconds % 60];
  return h ? `${h}:${two(m)}:${two(s)}` : `${m}:${two(s)}`;
}

/** Returns, for example, "2:03:10", "27 hours" or "3 days". */
export function timeLeft(left: number): string {
  if (left < SOON) return countdown(left);
  const [value, unit] = left < 2 * DAY ? [left / HOUR, "hour"] : [left / DAY, "day"];
  return new Intl.NumberFormat(locale(), { style: "unit", unit, unitDisplay: "long" }).format(Math.round(value));
}

/** Returns a duration in the language of the page, for example "45m", "2h" or "1h 30m". */
export function length(milliseconds: number): string {
  const minutes = Math.round(milliseconds / MINUTE);
  const unit = (value: number, name: string) =>
    new Intl.NumberFormat(locale(), { style: "unit", unit: name, unitDisplay: "narrow" }).format(value);
  const [h, m] = [Math.floor(minutes / 60), minutes % 60];
  return [h && unit(h, "hour"), (m || !h) && unit(m, "minute")].filter(Boolean).join(" ");
}

/** The time zone of this device, for places whose zone is not known yet. */
export const ownZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
