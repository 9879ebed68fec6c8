// Closes and reopens seats. The first tap shows the affected reservations, and the second one makes the change.

import { createSignal, Show, untrack } from "solid-js";
import { Closing, type CloseSeatsResponse, type ReopenSeatsResponse } from "../../gen/carrel/v1/seat_pb";
import { seats } from "../../rpc/services";
import { Problem } from "../../shell/Problem";
import { fieldOf } from "../../shell/field";
import { dateOf, dayAfter, interval, now, onClock } from "../../time";
import { t } from "../../words";
import { deed } from "../../rpc/deed";
import { Effect, saveAsSeen } from "../Effect";
import { SeatField, seatsOf } from "./SeatField";
import type { Place } from "../Staff";

type Preview = { kind: "close"; answer: CloseSeatsResponse } | { kind: "reopen"; answer: ReopenSeatsResponse };

export function Close(props: { place: Place }) {
  const { isBusy, problem, perform } = deed(() => props.place.zone);
  // This value must not follow the clock, because the day in the form would change at midnight.
  const today = untrack(() => dateOf(now(), props.place.zone));
  const { seats: known, named } = seatsOf(() => props.place);
  const [preview, setPreview] = createSignal<Preview>();
  const request = (form: HTMLFormElement) => {
    const data = new FormData(form);
    const field = (name: string) => fieldOf(data, name).trim();
    const [date, from, to] = [field("date"), field("from"), field("to")];
    const start = onClock(date, from, props.place.zone);
    // A time field has no 24:00. An end that is not after the start belongs to the next day.
    const end = onClock(to > from ? date : dayAfter(date), to, props.place.zone);
    const seat = field("seat");
    const target = seat
      ? { case: "seat" as const, value: named(seat) }
      : { case: "area" as const, value: props.place.area };
    return { target, interval: interval(start, end), reason: field("reason") };
  };
  let form!: HTMLFormElement;
  /** Shows the effect of the change on the first tap, and saves the change on the second one. */
  const act = async (kind: Preview["kind"]) => {
    const wanted = request(form);
    const closing = fieldOf(new FormData(form), "why") === "maintenance" ? Closing.MAINTENANCE : Closing.CLOSURE;
    const close = (how: object) => seats.closeSeats({ ...wanted, closing, ...how });
    const reopen = (how: object) => seats.reopenSeats({ ...wanted, ...how });
    const look = async () => {
      const how = { validateOnly: true };
      setPreview(kind === "close" ? { kind, answer: await close(how) } : { kind, answer: await reopen(how) });
    };
    const seen = preview();
    if (seen?.kind !== kind) {
      await perform(look);
      return;
    }
    const expectedEffect = seen.answer.effect?.digest;
    const save = (requestId: string) =>
      saveAsSeen<object>(() => (kind === "close" ? close : reopen)({ requestId, expectedEffect }), look);
    if (await perform(save, kind === "close" ? t().closedNow : t().reopened)) {
      setPreview(undefined);
      form.reset();
    }
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    void act("close");
  };
  const reopen = () => {
    if (form.reportValidity()) void act("reopen");
  };
  const verdict = (seen: Preview) =>
    seen.kind === "close"
      ? t().closingMeans(seen.answer.seatCount, seen.answer.movedCount, seen.answer.displacedCount)
      : t().reopeningMeans(seen.answer.seatCount);
  return (
    <form ref={form} class="stack panel" onSubmit={submit} onInput={() => setPreview(undefined)}>
      <h2>{t().desk.closures}</h2>
      <SeatField id="close-seat" label={t().seatOrAll} seats={known()} />
      <div class="pair">
        <div class="field">
          <label for="close-date">{t().day}</label>
          <input id="close-date" name="date" type="date" value={today} required />
        </div>
        <div class="field">
          <label for="close-from">{t().from}</label>
          <input id="close-from" name="from" type="time" value="21:00" required />
        </div>
        <div class="field">
          <label for="close-to">{t().until}</label>
          <input id="close-to" name="to" type="time" value="22:00" required />
        </div>
      </div>
      <div class="field">
        <label for="close-why">{t().why}</label>
        <select id="close-why" name="why">
          <option value="closure">{t().closure}</option>
          <option value="maintenance">{t().maintenance}</option>
        </select>
      </div>
      <div class="field">
        <label for="close-reason">{t().reason}</label>
        <input id="close-reason" name="reason" maxlength="200" required />
      </div>
      <Problem text={problem()} />
      <Show when={preview()}>
        {(here) => (
          <>
            <p class="verdict" role="status">
              {verdict(here())}
            </p>
            <Effect effect={here().answer.effect} />
          </>
        )}
      </Show>
      <div class="actions">
        <button type="submit" class={preview()?.kind === "close" ? "danger" : "primary"} disabled={isBusy()}>
          {preview()?.kind === "close" ? t().closeThem : t().whatWouldHappen}
        </button>
        <button
          type="button"
          class={preview()?.kind === "reopen" ? "danger" : "plain"}
          disabled={isBusy()}
          onClick={reopen}
        >
          {t().reopen}
        </button>
      </div>
    </form>
  );
}
