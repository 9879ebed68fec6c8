// A form for people who come to the desk without a reservation.

import { For, Show, untrack } from "solid-js";
import { reservations } from "../../rpc/services";
import { fieldOf } from "../../shell/field";
import { bookingTimes, nearest } from "../../seats/times";
import { at, clockAfter, HOUR, now } from "../../time";
import { t } from "../../words";
import { deed } from "../../rpc/deed";
import { SeatField, seatsOf } from "./SeatField";
import type { Place } from "../Staff";

/** The proposed length of a stay, if the area allows it. */
const USUAL_STAY = 2 * HOUR;

export function WalkIn(props: { place: Place }) {
  const { isBusy, problem, perform } = deed(() => props.place.zone);
  const { seats, named } = seatsOf(() => props.place);
  const { times } = bookingTimes(
    () => props.place.area,
    () => undefined,
  );
  const ends = () => times()?.walkIn?.ends ?? [];
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const data = new FormData(form);
    const field = (name: string) => fieldOf(data, name).trim().toLowerCase();
    const done = await perform(
      (requestId) =>
        reservations.walkIn({
          requestId,
          seat: named(field("seat")),
          onBehalfOf: `users/${field("user")}`,
          endTime: at(Number(field("until"))),
        }),
      t().seated,
    );
    if (done) form.reset();
  };
  return (
    <form class="stack panel" onSubmit={(event) => void submit(event)}>
      <h2>{t().desk.walkin}</h2>
      <div class="field">
        <label for="walkin-user">{t().person}</label>
        <input id="walkin-user" name="user" autocapitalize="none" autocomplete="off" required />
      </div>
      <SeatField id="walkin-seat" label={t().seat} seats={seats()} required />
      <Show when={!times() || ends().length} fallback={<p class="verdict">{t().closed}</p>}>
        <div class="field">
          <label for="walkin-until">{t().until}</label>
          <select id="walkin-until" name="until" required>
            <For each={ends()}>
              {(end) => (
                <option value={end} selected={end === nearest(ends(), untrack(now) + USUAL_STAY)}>
                  {clockAfter(untrack(now), end, props.place.zone)}
                </option>
              )}
            </For>
          </select>
        </div>
      </Show>
      <p class="problem" role="alert">
        {problem()}
      </p>
      <button type="submit" class="primary" disabled={isBusy() || !ends().length}>
        {t().seatThem}
      </button>
    </form>
  );
}
