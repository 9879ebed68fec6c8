// Changes the time, the length and the seat of a reservation in one step, which can be undone.

import { createEffect, createSignal, For, on, onCleanup, Show, untrack } from "solid-js";
import type { Reservation } from "../gen/carrel/v1/reservation_pb";
import type { Seat } from "../gen/carrel/v1/seat_pb";
import { deed } from "../rpc/deed";
import { ask } from "../rpc/link";
import { reservations, seats } from "../rpc/services";
import { seatLabel } from "../seats/labels";
import { branchOf, zoneOf } from "../seats/places";
import { TimePicker } from "../seats/TimePicker";
import { bookingTimes, mostLike } from "../seats/times";
import { noteSessionOver } from "../session";
import { Problem } from "../shell/Problem";
import { Sheet } from "../shell/Sheet";
import { dateOf, interval, ms, spanOfDay } from "../time";
import { t } from "../words";
import { noteReservation } from "./mine";
import { w } from "./words";

/** The most seats that the list offers. */
const CHOICES = 200;

export function Move(props: { reservation: Reservation; onClose: () => void }) {
  const { name, seat: oldSeat, startTime, endTime } = untrack(() => props.reservation);
  const [before, zone] = [{ start: ms(startTime), end: ms(endTime) }, zoneOf(oldSeat)];
  const { isBusy, problem, perform } = deed(() => zone);
  const [area, setArea] = createSignal<string>();
  const [date, setDate] = createSignal(dateOf(before.start, zone));
  const [when, setWhen] = createSignal(before);
  const [seat, setSeat] = createSignal(oldSeat);
  const [free, setFree] = createSignal<Seat[]>([]);
  const [isMoved, setMoved] = createSignal(false);
  const { times } = bookingTimes(area, date);
  // The time stays as it is until the user chooses another day.
  let followsDay = false;

  ask(() => seats.getSeat({ name: oldSeat })).then((found) => setArea(found.seat?.area), noteSessionOver);
  createEffect(on(times, (known) => followsDay && known && setWhen((last) => mostLike(known, last, 0, zone) ?? last)));
  createEffect(
    on([area, when], ([here, { start, end }]) => {
      let isLatest = true;
      onCleanup(() => (isLatest = false));
      const wish = { branch: branchOf(oldSeat), area: here, interval: interval(start, end), availableOnly: true, pageSize: CHOICES };
      if (here) ask(() => seats.searchSeats(wish)).then((found) => isLatest && setFree(found.seats), noteSessionOver);
    }),
  );

  const choices = () => [...new Set([oldSeat, seat(), ...free().map((one) => one.name)])];
  const labelOf = (choice: string) => free().find((one) => one.name === choice)?.label ?? seatLabel(choice);
  const isSame = () => seat() === oldSeat && when().start === before.start && when().end === before.end;
  const moveOrUndo = async () => {
    const [to, { start, end }] = isMoved() ? [oldSeat, before] : [seat(), when()];
    const answer = await perform((requestId) => reservations.rescheduleReservation({ requestId, name, seat: to, interval: interval(start, end) }));
    if (!answer) return;
    noteReservation(answer.reservation);
    if (isMoved()) props.onClose();
    else setMoved(true);
  };

  return (
    <Sheet title={w().change} subtitle={`${t().seat} ${seatLabel(oldSeat)} · ${spanOfDay(before.start, before.end, zone)}`} onClose={props.onClose}>
      <Show when={!isMoved() && times()}>
        {(known) => (
          <>
            <TimePicker zone={zone} times={known()} date={date()} when={when()} onDay={(day) => ((followsDay = true), setDate(day))} onPick={setWhen} />
            <div class="field">
              <label for="new-seat">{t().seat}</label>
              <select id="new-seat" onChange={(e) => setSeat(e.target.value)}>
                <For each={choices()}>
                  {(choice) => (
                    <option value={choice} selected={choice === seat()}>
                      {labelOf(choice)}
                    </option>
                  )}
                </For>
              </select>
            </div>
          </>
        )}
      </Show>
      <p role="status">
        <Show when={isMoved()}>
          {w().moved} <b>{`${labelOf(seat())} · ${spanOfDay(when().start, when().end, zone)}`}</b>
        </Show>
      </p>
      <Problem text={problem()} />
      <button type="button" class={isMoved() ? "plain" : "primary"} disabled={isBusy() || isSame() || times()?.date !== date()} onClick={() => void moveOrUndo()}>
        {isMoved() ? w().undo : w().save}
      </button>
    </Sheet>
  );
}
