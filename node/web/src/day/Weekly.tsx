// Books the same seat at the same time in the following weeks. A dry run first shows which weeks are possible.

import { createSignal, For, Show, untrack } from "solid-js";
import type { Reservation } from "../gen/carrel/v1/reservation_pb";
import { deed } from "../rpc/deed";
import { reservations } from "../rpc/services";
import type { When } from "../seats/live";
import { zoneOf } from "../seats/places";
import { Problem } from "../shell/Problem";
import { Sheet } from "../shell/Sheet";
import { interval, ms, spanOfDay, weeksLater } from "../time";
import { t } from "../words";
import { inWords } from "../words/refusals";
import { refreshMine } from "./mine";
import { w } from "./words";

const WEEKS = [1, 2, 3, 4];

export function Weekly(props: { reservation: Reservation; onClose: () => void }) {
  const { seat, startTime, endTime } = untrack(() => props.reservation);
  const zone = zoneOf(seat);
  const { isBusy, problem, perform } = deed(() => zone);
  const [weeks, setWeeks] = createSignal<(When & { refusal: string })[]>([]);
  const [isBooked, setBooked] = createSignal(false);
  const possible = () => weeks().filter((week) => !week.refusal);

  const send = async (times: When[], validateOnly: boolean) => {
    const wishes = times.map(({ start, end }) => ({ target: { case: "seat" as const, value: seat }, interval: interval(start, end) }));
    const answer = await perform((requestId) => reservations.batchCreateReservations({ requestId, wishes, validateOnly }));
    if (!answer) return;
    setWeeks(answer.outcomes.map(({ outcome }, at) => ({ ...times[at]!, refusal: outcome.case === "refusal" ? inWords(outcome.value, zone) : "" })));
    if (setBooked(!validateOnly)) await refreshMine();
  };
  void send(WEEKS.map((count) => ({ start: weeksLater(ms(startTime), count, zone), end: weeksLater(ms(endTime), count, zone) })), true);

  return (
    <Sheet title={w().weekly} onClose={props.onClose}>
      <div class="stack" role="status">
        <For each={weeks()}>
          {({ start, end, refusal }) => (
            <p classList={{ quiet: !!refusal }}>
              <b>{spanOfDay(start, end, zone)}</b>
              <br />
              {refusal || (isBooked() ? t().booked : t().free)}
            </p>
          )}
        </For>
      </div>
      <Problem text={problem()} />
      <Show when={!isBooked() && possible().length}>
        <button type="button" class="primary" disabled={isBusy()} onClick={() => void send(possible(), false)}>
          {w().bookWeeks}
        </button>
      </Show>
    </Sheet>
  );
}
