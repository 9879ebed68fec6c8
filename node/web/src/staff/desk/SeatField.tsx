// An input for a seat, by its label or by its id. The browser suggests the seats of the area.

import { createEffect, createSignal, For, onCleanup } from "solid-js";
import type { Seat } from "../../gen/carrel/v1/seat_pb";
import { allSeats } from "../../seats/labels";
import { lastPart } from "../../seats/places";
import { noteSessionOver } from "../../session";
import type { Place } from "../Staff";

/** Returns the seats of a place, and a function that finds a seat by the typed text. */
export function seatsOf(place: () => Place) {
  const [seats, setSeats] = createSignal<Seat[]>([]);
  createEffect(() => {
    const { branch, area } = place();
    let isWanted = true;
    onCleanup(() => (isWanted = false));
    setSeats([]);
    allSeats(branch, area).then(
      (found) => isWanted && setSeats(found),
      noteSessionOver,
    );
  });
  /**
   * Returns the name of a seat. If the page does not know the seat, this is the typed text, and the node refuses it.
   */
  const named = (typed: string) => {
    const wanted = typed.trim().toLowerCase();
    const found =
      seats().find((seat) => lastPart(seat.name) === wanted) ?? seats().find((seat) => seat.label.toLowerCase() === wanted);
    return found?.name ?? `${place().branch}/seats/${wanted.replace(/[^a-z0-9]+/g, "-").replace(/^-|-$/g, "")}`;
  };
  return { seats, named };
}

export function SeatField(props: { id: string; label: string; seats: Seat[]; required?: boolean }) {
  return (
    <div class="field">
      <label for={props.id}>{props.label}</label>
      <input
        id={props.id}
        name="seat"
        list={`${props.id}-known`}
        placeholder={props.seats[0]?.label}
        autocapitalize="none"
        autocomplete="off"
        required={props.required}
      />
      <datalist id={`${props.id}-known`}>
        <For each={props.seats}>{(seat) => <option value={seat.label}>{lastPart(seat.name)}</option>}</For>
      </datalist>
    </div>
  );
}
