// The user's reservations and waitlist entries, with the time that is left and the possible actions.

import { createMemo, createResource, createSignal, For, Match, onCleanup, Show, Switch } from "solid-js";
import { type Reservation, Reservation_State as State } from "../gen/carrel/v1/reservation_pb";
import { type WaitlistEntry, WaitlistEntry_State } from "../gen/carrel/v1/waitlist_pb";
import { reservations, waitlist } from "../rpc/services";
import { ask, change } from "../rpc/link";
import { refusalOf } from "../rpc/refusal";
import { go, route } from "../route";
import { noteSessionOver, user } from "../session";
import { placeLabel, seatLabel } from "../seats/labels";
import { branchNamed, lastPart, zoneOf } from "../seats/places";
import { Problem } from "../shell/Problem";
import { say } from "../shell/announce";
import { fieldOf } from "../shell/field";
import { Icon } from "../shell/Icon";
import { at, clockAfter, dayOf, length, moment, ms, now, span, spanOfDay, timeLeft } from "../time";
import { t } from "../words";
import { inWords } from "../words/refusals";
import { calendarFile } from "./calendar";
import { Feed } from "./Feed";
import { isOffer, mine, noteReservation, refreshMine } from "./mine";
import { Move } from "./Move";
import { Weekly } from "./Weekly";
import { w } from "./words";

/** The open dialog. It is outside the cards, because a change may reorder them. */
const [dialog, setDialog] = createSignal<{ View: typeof Move; reservation: Reservation }>();

export default function MyDay() {
  void refreshMine();
  const close = () => setDialog(undefined);
  onCleanup(close);
  return (
    <>
      <Show when={route()[1]} fallback={<Everything />}>
        {(id) => <One name={`reservations/${id()}`} />}
      </Show>
      <Show when={dialog()} keyed>
        {(open) => <open.View reservation={open.reservation} onClose={close} />}
      </Show>
    </>
  );
}

/** The reservation that a mail or a push message links to. It may have ended. */
function One(props: { name: string }) {
  const live = () => mine.upcoming.find((one) => one.name === props.name);
  const [ended] = createResource(
    () => mine.isKnown && !live() && props.name,
    (name) => ask(() => reservations.getReservation({ name })).then(summary, (error) => inWords(refusalOf(error), zoneOf(""))),
  );
  return (
    <div class="column">
      <h1>{t().views.day}</h1>
      <Show when={live()} fallback={<p class="card">{ended()}</p>}>
        {(one) => <Card reservation={one()} />}
      </Show>
      <button type="button" class="plain" onClick={() => go("/day")}>
        {t().toMyDay}
      </button>
    </div>
  );
}

function summary({ reservation }: { reservation?: Reservation }) {
  const { seat, state, startTime } = reservation!;
  return `${t().stateNames[state]} · ${t().seat} ${seatLabel(seat)} · ${moment(ms(startTime), zoneOf(seat))}`;
}

function Everything() {
  const offers = createMemo(() => mine.upcoming.filter(isOffer));
  const others = createMemo(() => mine.upcoming.filter((one) => !isOffer(one)));
  const waiting = createMemo(() => mine.waits.filter((one) => one.state === WaitlistEntry_State.WAITING));
  const suspended = () => ms(user()?.suspendedUntil);
  return (
    <div class="column">
      <h1>{t().views.day}</h1>
      <Show when={suspended() > now()}>
        <p class="verdict">{t().suspendedUntil(moment(suspended(), zoneOf("")))}</p>
      </Show>
      <For each={offers()}>{(offer) => <Card reservation={offer} />}</For>
      <For each={others()}>{(one) => <Card reservation={one} />}</For>
      <Show when={mine.isKnown && !mine.upcoming.length}>
        <div class="empty">
          <p>{t().nothingBooked}</p>
          <button type="button" class="primary" onClick={() => go("/seats")}>
            {t().findASeat}
          </button>
        </div>
      </Show>
      <Show when={waiting().length}>
        <h2>{t().waitingFor}</h2>
        <For each={waiting()}>{(entry) => <Wait entry={entry} />}</For>
      </Show>
      <Feed />
    </div>
  );
}

function Card(props: { reservation: Reservation }) {
  const zone = () => zoneOf(props.reservation.seat);
  const start = () => ms(props.reservation.startTime);
  const end = () => ms(props.reservation.endTime);
  const deadline = () => ms(props.reservation.deadline);
  const state = () => props.reservation.state;
  const name = () => props.reservation.name;
  const [busy, setBusy] = createSignal(false);
  const [problem, setProblem] = createSignal("");
  const [wantsCode, setWantsCode] = createSignal(false);
  const [isSure, setSure] = createSignal(false);

  const act = async (
    attempt: (requestId: string) => Promise<{ reservation?: Reservation }>,
    done: string,
  ): Promise<void> => {
    setBusy(true);
    setProblem("");
    try {
      const { reservation } = await change(attempt);
      setWantsCode(false);
      noteReservation(reservation);
      say(done, "shown");
    } catch (error) {
      if (noteSessionOver(error)) return;
      const refusal = refusalOf(error);
      if (refusal.reason === "PRESENCE_NOT_PROVEN") setWantsCode(true);
      setProblem(inWords(refusal, zone()));
      // The card may show an earlier state.
      void refreshMine();
    } finally {
      setBusy(false);
    }
  };
  const checkIn = (presenceCode = "") =>
    act((requestId) => reservations.checkIn({ requestId, name: name(), presenceCode }), t().checkedIn);
  const cancel = () => act((requestId) => reservations.cancelReservation({ requestId, name: name() }), t().cancelled);

  /** The next event for this reservation, and its time. */
  const next = createMemo((): { label: string; moment: number; isUrgent: boolean } => {
    if (isOffer(props.reservation)) return { label: t().offerEnds, moment: deadline(), isUrgent: true };
    switch (state()) {
      case State.HELD:
        return { label: t().holdEnds, moment: deadline(), isUrgent: true };
      case State.AWAY:
        return { label: t().backBy, moment: deadline(), isUrgent: true };
      case State.CHECKED_IN:
        return { label: t().ends, moment: end(), isUrgent: false };
      default:
        return start() > now()
          ? { label: t().starts, moment: start(), isUrgent: false }
          : { label: t().checkInBy, moment: deadline(), isUrgent: true };
    }
  });
  const left = () => next().moment - now();
  const checkInOpens = () => ms(props.reservation.checkInTime);
  const canCheckIn = () => checkInOpens() > 0 && checkInOpens() <= now();

  return (
    <article
      class="card"
      classList={{ urgent: next().isUrgent, here: state() === State.CHECKED_IN }}
      data-reservation={name()}
      data-state={State[state()]}
    >
      <header>
        <div>
          <p class="state-name">{isOffer(props.reservation) ? t().offered : t().stateNames[state()]}</p>
          <h2>
            {t().seat} {seatLabel(props.reservation.seat)}
          </h2>
          <p class="quiet">{branchNamed(props.reservation.seat)?.displayName}</p>
        </div>
        <p class="moment">
          <small>{next().label}</small>
          <b>{timeLeft(left())}</b>
        </p>
      </header>
      <p class="time">
        <b>{span(start(), end(), zone())}</b>
        <span>
          {dayOf(start(), zone())} · {length(end() - start())}
        </span>
      </p>
      <Show when={start() < now() && end() > now()}>
        <progress
          max={end() - start()}
          value={now() - start()}
          aria-label={t().ends}
        />
      </Show>
      <Show when={checkInOpens() > now()}>
        <p class="quiet">{t().checkInOpens(clockAfter(start(), checkInOpens(), zone()))}</p>
      </Show>
      <Problem text={problem()} />
      <Show when={wantsCode()}>
        <form
          class="inline"
          onSubmit={(event) => {
            event.preventDefault();
            void checkIn(fieldOf(new FormData(event.currentTarget), "code").trim());
          }}
        >
          <label class="sr" for={`code-${lastPart(name())}`}>
            {t().code}
          </label>
          <input
            id={`code-${lastPart(name())}`}
            name="code"
            placeholder="K7M-2QP"
            autocomplete="off"
            autocapitalize="characters"
            required
          />
          <button type="submit" class="primary">
            {t().checkIn}
          </button>
        </form>
      </Show>
      <div class="actions">
        <Switch>
          <Match when={isOffer(props.reservation)}>
            <button
              type="button"
              class="primary"
              disabled={busy()}
              onClick={() =>
                void act((requestId) => waitlist.acceptOffer({ requestId, reservation: name() }), t().booked)
              }
            >
              {t().accept}
            </button>
            <button
              type="button"
              class="plain"
              disabled={busy()}
              onClick={() =>
                void act((requestId) => waitlist.declineOffer({ requestId, reservation: name() }), t().declined)
              }
            >
              {t().decline}
            </button>
          </Match>
          <Match when={state() === State.HELD}>
            <button
              type="button"
              class="primary"
              disabled={busy()}
              onClick={() =>
                void act((requestId) => reservations.confirmReservation({ requestId, name: name() }), t().booked)
              }
            >
              {t().book}
            </button>
          </Match>
          <Match when={state() === State.CONFIRMED && !wantsCode() && canCheckIn()}>
            <button type="button" class="primary" disabled={busy()} onClick={() => void checkIn()}>
              {t().checkIn}
            </button>
          </Match>
          <Match when={state() === State.AWAY && !wantsCode()}>
            <button type="button" class="primary" disabled={busy()} onClick={() => void checkIn()}>
              {t().iAmBack}
            </button>
          </Match>
          <Match when={state() === State.CHECKED_IN}>
            <button
              type="button"
              class="plain"
              disabled={busy()}
              onClick={() => void act((requestId) => reservations.stepAway({ requestId, name: name() }), t().keptForYou)}
            >
              {t().stepAway}
            </button>
          </Match>
        </Switch>
        <Show when={ms(props.reservation.nextEndTime)}>
          {(later) => (
            <button
              type="button"
              class="plain"
              disabled={busy()}
              onClick={() =>
                void act(
                  (requestId) => reservations.extendReservation({ requestId, name: name(), endTime: at(later()) }),
                  t().extended,
                )
              }
            >
              {t().extend(length(later() - end()))}
            </button>
          )}
        </Show>
        <Show when={state() === State.CHECKED_IN || state() === State.AWAY}>
          <button
            type="button"
            class="plain"
            disabled={busy()}
            onClick={() => void act((requestId) => reservations.checkOut({ requestId, name: name() }), t().checkedOut)}
          >
            {t().checkOut}
          </button>
        </Show>
        <Show when={state() === State.CONFIRMED && start() > now()}>
          <button type="button" class="plain" onClick={() => setDialog({ View: Move, reservation: props.reservation })}>
            {w().change}
          </button>
        </Show>
        <Show when={state() === State.CONFIRMED}>
          <button type="button" class="plain" onClick={() => setDialog({ View: Weekly, reservation: props.reservation })}>
            {w().weekly}
          </button>
          <button type="button" class="plain" onClick={() => calendarFile(props.reservation)}>
            <Icon name="day" /> {t().toCalendar}
          </button>
        </Show>
        <Show when={(state() === State.CONFIRMED || state() === State.HELD) && !isOffer(props.reservation)}>
          <button
            type="button"
            class={isSure() ? "danger" : "plain"}
            disabled={busy()}
            onClick={() => (isSure() ? void cancel() : setSure(true))}
            onBlur={() => setSure(false)}
          >
            {isSure() ? t().reallyCancel : t().cancel}
          </button>
        </Show>
      </div>
    </article>
  );
}

function Wait(props: { entry: WaitlistEntry }) {
  const zone = () => zoneOf(props.entry.target.value ?? "");
  const leave = async () => {
    try {
      await change((requestId) => waitlist.leaveWaitlist({ requestId, name: props.entry.name }));
      say(t().left, "shown");
    } catch (error) {
      noteSessionOver(error);
    }
    void refreshMine();
  };
  return (
    <article class="card small-card">
      <header>
        <div>
          <h3>{placeLabel(props.entry.target.value ?? "")}</h3>
          <p class="quiet">
            {spanOfDay(ms(props.entry.interval?.startTime), ms(props.entry.interval?.endTime), zone())}
          </p>
        </div>
        <Show when={props.entry.worstPlace}>
          <p class="moment">
            <small>{t().placeInLine}</small>
            <b>
              {props.entry.bestPlace === props.entry.worstPlace
                ? props.entry.bestPlace
                : `${props.entry.bestPlace}–${props.entry.worstPlace}`}
            </b>
          </p>
        </Show>
      </header>
      <div class="actions">
        <button type="button" class="plain" onClick={() => void leave()}>
          {t().leaveLine}
        </button>
      </div>
    </article>
  );
}
