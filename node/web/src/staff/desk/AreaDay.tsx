// The reservations of an area on one day. Each seat has a row, each stay has a bar, and the top row shows the occupancy
// of each hour.

import { createEffect, createMemo, createSignal, For, on, onCleanup, Show, untrack } from "solid-js";
import { createStore, reconcile } from "solid-js/store";
import { type Reservation, Reservation_Origin as Origin, Reservation_State as State } from "../../gen/carrel/v1/reservation_pb";
import type { Seat } from "../../gen/carrel/v1/seat_pb";
import { reservations } from "../../rpc/services";
import { ask } from "../../rpc/link";
import { allSeats, noteLabels, seatLabel } from "../../seats/labels";
import { bookingTimes } from "../../seats/times";
import { noteSessionOver } from "../../session";
import { Problem } from "../../shell/Problem";
import { fieldOf } from "../../shell/field";
import { clock, DAY, dateOf, dayOf, HOUR, interval, midnight, ms, now, span } from "../../time";
import { t } from "../../words";
import { Sheet } from "../../shell/Sheet";
import { deed } from "../../rpc/deed";
import type { Place } from "../Staff";

/** The pause between two updates. */
const EVERY_MS = 10_000;
const ROW = 26;
const LEFT = 64;
const TOP = 44;
const WIDTH = 1_000;
/** If there are more hours than this, only every second one has a mark. */
const MARKS_MAX = 14;
/** The approximate width of a letter, and the space around a name. */
const LETTER = 6.4;
const PADDING = 14;

interface Hours {
  first: number;
  last: number;
}

/** Shortens a name to the available width. */
function cut(name: string, room: number): string {
  const letters = Math.floor((room - PADDING) / LETTER);
  if (name.length <= letters) return name;
  return letters < 2 ? "" : `${name.slice(0, letters - 1)}…`;
}

export function AreaDay(props: { place: Place }) {
  // The stores keep the objects of unchanged seats and stays. So their elements stay, too, and keep the focus.
  const [seats, setSeats] = createStore<Seat[]>([]);
  const [bySeat, setBySeat] = createStore<{ [seat: string]: Reservation[] }>({});
  const [offset, setOffset] = createSignal(0);
  const [chosen, setChosen] = createSignal<Reservation>();
  const { times } = bookingTimes(
    () => props.place.area,
    () => undefined,
  );
  const open = createMemo(() => times()?.days.flatMap((day) => day.open) ?? []);
  const start = createMemo(() => {
    const today = dateOf(now(), props.place.zone);
    return midnight(dateOf(midnight(today, props.place.zone) + offset() * DAY + 2 * HOUR, props.place.zone), props.place.zone);
  });
  const end = () => midnight(dateOf(start() + DAY + 2 * HOUR, props.place.zone), props.place.zone);
  const inDay = (one: Reservation) => ms(one.startTime) < end() && ms(one.endTime) > start();
  const stays = (seat: Seat) => (bySeat[seat.name] ?? []).filter(inDay);
  /** The shown hours. They include the opening hours and all stays. If there are none, this is the whole day. */
  const hoursDrawn = (): Hours => {
    const taken = seats.flatMap(stays).map((one) => ({ start: ms(one.startTime), end: ms(one.endTime) }));
    const hours = open().filter((one) => one.start < end() && one.end > start());
    if (!hours.length) return { first: start(), last: end() };
    const whole = (time: number, round: (hours: number) => number) => start() + round((time - start()) / HOUR) * HOUR;
    const first = Math.min(...[...hours, ...taken].map((one) => one.start));
    const last = Math.max(...[...hours, ...taken].map((one) => one.end));
    return { first: Math.max(start(), whole(first, Math.floor)), last: Math.min(end(), whole(last, Math.ceil)) };
  };
  const isSame = (a: Hours | undefined, b: Hours) => a?.first === b.first && a.last === b.last;
  const drawn = createMemo(hoursDrawn, undefined, { equals: isSame });
  const x = (time: number) =>
    LEFT + ((time - drawn().first) / (drawn().last - drawn().first)) * (WIDTH - LEFT);
  const from = (one: Reservation) => Math.max(LEFT, x(ms(one.startTime)));
  const room = (one: Reservation) => Math.max(4, Math.min(WIDTH, x(ms(one.endTime))) - from(one) - 2);
  const hours = createMemo(() => {
    const marks = [];
    for (let mark = drawn().first; mark < drawn().last; mark += HOUR) marks.push(mark);
    return marks;
  });
  const fullness = (hour: number) => {
    const isTaken = (one: Reservation) => ms(one.startTime) < hour + HOUR && ms(one.endTime) > hour;
    return seats.length ? seats.filter((seat) => stays(seat).some(isTaken)).length / seats.length : 0;
  };

  const load = async ({ branch, area }: Place, signal: AbortSignal) => {
    const day = interval(untrack(start), untrack(end));
    const [found, stays] = await Promise.all([
      allSeats(branch, area),
      ask(() => reservations.listSeatReservations({ area, interval: day })),
    ]);
    if (signal.aborted) return;
    noteLabels(found);
    setSeats(reconcile(found, { key: "name" }));
    const bySeat: { [seat: string]: Reservation[] } = {};
    for (const one of stays.reservations) (bySeat[one.seat] ??= []).push(one);
    setBySeat(reconcile(bySeat, { key: "name" }));
  };
  createEffect(
    on(
      [() => props.place, start],
      ([place]) => {
        const stop = new AbortController();
        let timer: ReturnType<typeof setTimeout>;
        const round = async () => {
          await load(place, stop.signal).catch(noteSessionOver);
          if (!stop.signal.aborted) timer = setTimeout(() => void round(), EVERY_MS);
        };
        void round();
        onCleanup(() => {
          stop.abort();
          clearTimeout(timer);
        });
      },
    ),
  );
  // On small screens, which show a part of the day, the view scrolls to the present.
  let agenda!: HTMLDivElement;
  createEffect(() => {
    const isToday = untrack(now) > drawn().first && untrack(now) < drawn().last;
    const share = isToday ? x(untrack(now)) / WIDTH : 0;
    queueMicrotask(() => (agenda.scrollLeft = share * agenda.scrollWidth - agenda.clientWidth / 2));
  });
  const kind = (one: Reservation) =>
    isClosure(one) ? "closed" : State[one.state].toLowerCase();

  return (
    <section aria-label={t().desk.today}>
      <div class="bar">
        <button
          type="button"
          class="small plain"
          disabled={offset() <= 0}
          aria-label={t().dayBefore}
          onClick={() => setOffset(offset() - 1)}
        >
          ← <span class="wide-only">{t().dayBefore}</span>
        </button>
        <h2>{dayOf(start(), props.place.zone)}</h2>
        <button
          type="button"
          class="small plain"
          aria-label={t().dayAfter}
          onClick={() => setOffset(offset() + 1)}
        >
          <span class="wide-only">{t().dayAfter}</span> →
        </button>
      </div>
      <div ref={agenda} class="agenda" tabindex="0" role="region" aria-label={t().desk.today}>
        <svg class="marks" viewBox={`0 0 ${WIDTH} ${TOP - 4}`} aria-hidden="true">
          <For each={hours()}>
            {(hour, index) => (
              <g>
                <rect
                  class="hour"
                  x={x(hour)}
                  y="20"
                  width={Math.max(1, x(hour + HOUR) - x(hour) - 1)}
                  height="16"
                  fill-opacity={fullness(hour).toFixed(2)}
                >
                  <title>
                    {clock(hour, props.place.zone)}: {Math.round(fullness(hour) * 100)} %
                  </title>
                </rect>
                <Show when={hours().length <= MARKS_MAX || index() % 2 === 0}>
                  <text class="mark" x={x(hour)} y="14">
                    {clock(hour, props.place.zone)}
                  </text>
                </Show>
              </g>
            )}
          </For>
        </svg>
        <svg viewBox={`0 ${TOP - 4} ${WIDTH} ${seats.length * ROW + 12}`} role="group" aria-label={t().desk.today}>
          <For each={hours()}>
            {(hour) => <path class="grid" d={`M${x(hour)} ${TOP}V${TOP + seats.length * ROW}`} />}
          </For>
          <For each={seats}>
            {(seat, row) => (
              <>
                <text class="name" x="4" y={TOP + row() * ROW + 18}>
                  {cut(seat.label, LEFT)}
                </text>
                <For each={stays(seat)}>
                  {(one) => (
                    <g
                      class={`stay ${kind(one)}`}
                      role="button"
                      tabindex="0"
                      aria-label={`${seat.label}, ${who(one)}, ${span(ms(one.startTime), ms(one.endTime), props.place.zone)}, ${stateInWords(one)}`}
                      onClick={() => setChosen(one)}
                      onKeyDown={(event) => (event.key === "Enter" || event.key === " ") && setChosen(one)}
                    >
                      <title>{who(one)}</title>
                      <rect x={from(one) + 1} y={TOP + row() * ROW + 3} width={room(one)} height={ROW - 6} rx="4" />
                      {/* The browser shortens the shown name. The label of the button keeps the complete name. */}
                      <foreignObject x={from(one) + 1} y={TOP + row() * ROW + 3} width={room(one)} height={ROW - 6}>
                        <div class="holder">{who(one)}</div>
                      </foreignObject>
                    </g>
                  )}
                </For>
              </>
            )}
          </For>
          <Show when={now() > drawn().first && now() < drawn().last}>
            <path class="now" d={`M${x(now())} ${TOP - 4}V${TOP + seats.length * ROW}`} />
          </Show>
        </svg>
      </div>
      <Show when={chosen()} keyed>
        {(one) => <Stay reservation={one} place={props.place} onClose={() => setChosen(undefined)} />}
      </Show>
    </section>
  );
}

/** Returns the name of the person who has the reservation. Closures have none, and neither do deleted accounts. */
function who({ user, origin, userDisplayName }: Reservation): string {
  if (origin === Origin.MAINTENANCE) return t().maintenance;
  if (origin === Origin.CLOSURE) return t().closure;
  return userDisplayName || user.replace("users/", "");
}

/** Returns the state of a stay as text. For a closure, this is always "closed". */
const stateInWords = (one: Reservation) => (isClosure(one) ? t().closed : t().stateNames[one.state]);
const isClosure = ({ origin }: Reservation) => origin === Origin.CLOSURE || origin === Origin.MAINTENANCE;

function Stay(props: { reservation: Reservation; place: Place; onClose: () => void }) {
  const { isBusy, problem, perform } = deed(() => props.place.zone);
  // These values are constant, because each reservation gets its own dialog.
  const { name, state } = untrack(() => props.reservation);
  const isPerson = untrack(() => !isClosure(props.reservation));
  /** True while the form for the reason is open. The person who loses the seat receives this reason. */
  const [isCancelling, setCancelling] = createSignal(false);
  const cancel = (event: SubmitEvent) => {
    event.preventDefault();
    const reason = fieldOf(new FormData(event.currentTarget as HTMLFormElement), "reason").trim();
    void act((requestId) => reservations.cancelReservation({ requestId, name, reason }), t().cancelled);
  };
  const act = async (attempt: (requestId: string) => Promise<unknown>, done: string) => {
    if (await perform(attempt, done)) props.onClose();
  };
  return (
    <Sheet
      title={who(props.reservation)}
      subtitle={`${t().seat} ${seatLabel(props.reservation.seat)} · ${stateInWords(props.reservation)}`}
      onClose={props.onClose}
    >
      <p class="time">
        <b>{span(ms(props.reservation.startTime), ms(props.reservation.endTime), props.place.zone)}</b>
        <span>{dayOf(ms(props.reservation.startTime), props.place.zone)}</span>
      </p>
      <Problem text={problem()} />
      <div class="actions">
        <Show when={isPerson && state === State.CONFIRMED && ms(props.reservation.checkInTime) <= now()}>
          <button
            type="button"
            class="primary"
            disabled={isBusy()}
            onClick={() => void act((requestId) => reservations.checkIn({ requestId, name }), t().checkedIn)}
          >
            {t().checkIn}
          </button>
        </Show>
        <Show when={isPerson && (state === State.CHECKED_IN || state === State.AWAY)}>
          <button
            type="button"
            class="plain"
            disabled={isBusy()}
            onClick={() => void act((requestId) => reservations.checkOut({ requestId, name }), t().checkedOut)}
          >
            {t().checkOut}
          </button>
        </Show>
        <Show when={isPerson && (state === State.CONFIRMED || state === State.HELD)}>
          <button
            type="button"
            class="plain"
            aria-expanded={isCancelling()}
            onClick={() => setCancelling(!isCancelling())}
          >
            {t().cancel}
          </button>
        </Show>
      </div>
      <Show when={isCancelling()}>
        <form class="stack" onSubmit={cancel}>
          <div class="field">
            <label for="cancel-reason">{t().reason}</label>
            <input id="cancel-reason" name="reason" maxlength="200" required />
          </div>
          <button type="submit" class="danger" disabled={isBusy()}>
            {t().reallyCancel}
          </button>
        </form>
      </Show>
    </Sheet>
  );
}
