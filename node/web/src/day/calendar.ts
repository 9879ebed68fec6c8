// Saves a reservation as an iCalendar file.

import type { Reservation } from "../gen/carrel/v1/reservation_pb";
import { seatLabel } from "../seats/labels";
import { branchNamed, lastPart } from "../seats/places";
import { download } from "../shell/download";
import { ms } from "../time";
import { t } from "../words";

const stamp = (time: number) => new Date(time).toISOString().replace(/[-:]|\.\d+/g, "");
/** Escapes the special characters of the format, and line breaks. */
const escaped = (text: string) => text.replace(/[\\;,]/g, "\\$&").replace(/\r?\n/g, "\\n");

export function calendarFile(reservation: Reservation) {
  const { name, seat, startTime, endTime, revision, createTime } = reservation;
  // UID and SEQUENCE are those of the feed, so that a calendar with both shows one event.
  const createdUs = Number(createTime?.seconds ?? 0) * 1e6 + (createTime?.nanos ?? 0) / 1e3;
  const lines = [
    "BEGIN:VCALENDAR",
    "VERSION:2.0",
    "PRODID:-//Carrel//Page//EN",
    "BEGIN:VEVENT",
    `UID:reservation-${lastPart(name)}-${createdUs.toString(16)}@carrel.dev`,
    `SEQUENCE:${Number(revision) - 1}`,
    `DTSTAMP:${stamp(Date.now())}`,
    `DTSTART:${stamp(ms(startTime))}`,
    `DTEND:${stamp(ms(endTime))}`,
    `SUMMARY:${escaped(`${t().seat} ${seatLabel(seat)}`)}`,
    `LOCATION:${escaped(branchNamed(seat)?.displayName ?? "")}`,
    "END:VEVENT",
    "END:VCALENDAR",
    "",
  ];
  download(`${lastPart(seat)}.ics`, "text/calendar", [lines.join("\r\n")]);
}
