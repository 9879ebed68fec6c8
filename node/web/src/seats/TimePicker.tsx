// The choice of a day, a start and an end. The start and the end are two sliders on one track.

import { createMemo, For, Show } from "solid-js";
import { clock, dayNumber, dayOf, HOUR, length, midnight, span, weekday } from "../time";
import { t } from "../words";
import type { When } from "./live";
import { type BookingTimes, nearest, type Start } from "./times";

/** The most marks that fit below the slider. */
const TICKS_MAX = 8;

export function TimePicker(props: {
  zone: string;
  times: BookingTimes;
  date: string;
  when: When | undefined;
  onDay: (date: string) => void;
  onPick: (when: When) => void;
}) {
  const starts = () => props.times.starts;
  /** All times at which a stay can begin or end. The sliders stop only at these, so closed hours take no space. */
  const stops = createMemo(() => {
    const all = new Set(starts().flatMap((one) => [one.start, ...one.ends]));
    return [...all].sort((a, b) => a - b);
  });
  const placeOf = (time: number) => Math.max(0, stops().indexOf(time));
  const startAt = (time: number) => starts().find((one) => one.start === time);
  const from = () => placeOf(props.when?.start ?? 0);
  const to = () => placeOf(props.when?.end ?? 0);

  /** Returns the nearest allowed time in the direction of the move, or otherwise the last allowed time on the way. */
  const stepTo = (allowed: number[], now: number, wanted: number): number => {
    if (wanted > now) return allowed.find((one) => one >= wanted) ?? allowed.at(-1) ?? now;
    return allowed.filter((one) => one <= wanted).at(-1) ?? allowed[0] ?? now;
  };
  const moveStart = (place: number) => {
    const { start, end } = props.when!;
    const chosen = startAt(stepTo(starts().map((one) => one.start), start, stops()[place]!))!;
    props.onPick({ start: chosen.start, end: nearest(chosen.ends, chosen.start + end - start) });
    return placeOf(chosen.start);
  };
  const moveEnd = (place: number) => {
    const { start, end } = props.when!;
    const chosen = stepTo((startAt(start) as Start).ends, end, stops()[place]!);
    props.onPick({ start, end: chosen });
    return placeOf(chosen);
  };
  /** The hours below the slider, as many as fit. */
  const ticks = createMemo(() => {
    const hours = stops().filter((one) => clock(one, props.zone).endsWith(":00"));
    const every = Math.ceil(hours.length / TICKS_MAX);
    return hours.filter((_, index) => index % every === 0);
  });

  return (
    <>
      <fieldset class="days">
        <legend>{t().day}</legend>
        <div class="strip">
          <For each={props.times.days}>
            {(one) => {
              // Noon exists on every date, even when the clocks change.
              const noon = () => midnight(one.date, props.zone) + 12 * HOUR;
              return (
                <label class="date">
                  <input
                    type="radio"
                    name="day"
                    checked={one.date === props.date}
                    disabled={!one.isBookable}
                    onChange={() => props.onDay(one.date)}
                  />
                  <span>
                    <span class="sr">
                      {dayOf(noon(), props.zone)}
                      {one.open.length ? "" : `, ${t().closed}`}
                    </span>
                    <small aria-hidden="true">{weekday(noon(), props.zone)}</small>
                    <b aria-hidden="true">{dayNumber(noon(), props.zone)}</b>
                  </span>
                </label>
              );
            }}
          </For>
        </div>
      </fieldset>
      <Show when={props.when && startAt(props.when.start) ? props.when : undefined}>
        {(time) => (
          <fieldset class="times" data-date={props.times.date}>
            <legend>{t().time}</legend>
            <output class="chosen" for="from to">
              <b>{span(time().start, time().end, props.zone)}</b>
              <span>{length(time().end - time().start)}</span>
            </output>
            <div class="slider">
              <svg class="track" viewBox={`0 0 ${stops().length - 1} 1`} preserveAspectRatio="none" aria-hidden="true">
                <rect class="stay" x={from()} y="0" width={to() - from()} height="1" />
              </svg>
              <input
                id="from"
                type="range"
                min="0"
                max={stops().length - 1}
                step="1"
                value={from()}
                aria-label={t().from}
                aria-valuetext={clock(time().start, props.zone)}
                onInput={(e) => (e.target.value = String(moveStart(Number(e.target.value))))}
              />
              <input
                id="to"
                type="range"
                min="0"
                max={stops().length - 1}
                step="1"
                value={to()}
                aria-label={t().until}
                aria-valuetext={clock(time().end, props.zone)}
                onInput={(e) => (e.target.value = String(moveEnd(Number(e.target.value))))}
              />
            </div>
            <svg class="ticks" aria-hidden="true">
              <For each={ticks()}>
                {(mark) => (
                  <text x={`${(100 * placeOf(mark)) / (stops().length - 1)}%`} y="12">
                    {clock(mark, props.zone).slice(0, 2)}
                  </text>
                )}
              </For>
            </svg>
          </fieldset>
        )}
      </Show>
    </>
  );
}
