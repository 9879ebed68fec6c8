// The effect of a change: the people who lose their seat or get another one. A change is saved only if it still has the
// effect that the page has shown.

import { For, Show } from "solid-js";
import type { AffectedReservation, ChangeEffect } from "../gen/carrel/v1/effect_pb";
import { refusalOf } from "../rpc/refusal";
import { lastPart, zoneOf } from "../seats/places";
import { dayOf, ms, span } from "../time";
import { t } from "../words";

/** Saves a change. If its effect has changed meanwhile, `look` shows the new effect, and the error is thrown again. */
export async function saveAsSeen<T>(save: () => Promise<T>, look: () => Promise<void>): Promise<T> {
  try {
    return await save();
  } catch (error) {
    if (refusalOf(error).reason === "EFFECT_CHANGED") await look();
    throw error;
  }
}

function when({ seat, startTime, endTime }: AffectedReservation): string {
  const [start, end, zone] = [ms(startTime), ms(endTime), zoneOf(seat!.name)];
  return `${dayOf(start, zone)}, ${span(start, end, zone)}`;
}

const seatWords = (seat: AffectedReservation["seat"]) => `${seat!.area} ${seat!.label}`;

export function Effect(props: { effect: ChangeEffect | undefined }) {
  return (
    <Show when={props.effect}>
      {(effect) => (
        <ul class="differences" tabindex="0">
          <For each={effect().reservations} fallback={<li>{t().nobodyAffected}</li>}>
            {(one) => (
              <li classList={{ removed: !one.newSeat }}>
                <b>{one.userDisplayName || lastPart(one.user)}</b>, {when(one)}:{" "}
                {one.newSeat ? t().getsSeat(seatWords(one.seat), seatWords(one.newSeat)) : t().losesSeat(seatWords(one.seat))}
              </li>
            )}
          </For>
          <Show when={effect().moreCount > 0}>
            <li>{t().andMore(effect().moreCount)}</li>
          </Show>
        </ul>
      )}
    </Show>
  );
}
