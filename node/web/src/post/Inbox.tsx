// The inbox of the user, with the newest item first.

import { createMemo, For, onCleanup, Show } from "solid-js";
import type { Interval } from "../gen/carrel/v1/commit_pb";
import { type InboxItem, InboxItem_Kind as Kind } from "../gen/carrel/v1/inbox_pb";
import { go } from "../route";
import { placeLabel } from "../seats/labels";
import { zoneOf } from "../seats/places";
import { Icon } from "../shell/Icon";
import { clock, dateOf, dayOf, ms, ownZone, span } from "../time";
import { t } from "../words";
import { items, markRead } from "./live";

/** After this time, the shown items count as read. */
const READ_AFTER_MS = 2_500;
/** Notices that the user has lost a seat or an offer. They have a link for finding another seat. */
const ENDED = [
  Kind.OFFER_EXPIRED,
  Kind.DISPLACED,
  Kind.CANCELLED_BY_STAFF,
  Kind.WAIT_EXPIRED,
  Kind.HOLD_EXPIRED,
  Kind.SERVICE_FAILED,
  Kind.SUSPENSION_ENDED,
];

export default function Inbox() {
  const timer = setInterval(() => document.visibilityState === "visible" && void markRead(), READ_AFTER_MS);
  onCleanup(() => clearInterval(timer));
  const days = createMemo(() => [...new Set(items().map((item) => dateOf(ms(item.createTime), ownZone)))]);
  return (
    <div class="column">
      <h1>{t().views.inbox}</h1>
      <Show when={items().length} fallback={<p class="empty">{t().nothingHappened}</p>}>
        <For each={days()}>
          {(day) => {
            const ofDay = () => items().filter((item) => dateOf(ms(item.createTime), ownZone) === day);
            return (
              <section>
                <h2 class="day-name">{dayOf(ms(ofDay()[0]?.createTime), ownZone)}</h2>
                <ul class="feed">
                  <For each={ofDay()}>{(item) => <Item item={item} />}</For>
                </ul>
              </section>
            );
          }}
        </For>
      </Show>
    </div>
  );
}

/** Returns, for example, "Seat A1, Tue 22 Dec, 10:00–12:00". */
function placeAndTime(place: string, time: Interval | undefined): string {
  const [zone, start] = [zoneOf(place), ms(time?.startTime)];
  return `${placeLabel(place)}, ${dayOf(start, zone)}, ${span(start, ms(time?.endTime), zone)}`;
}

function Item(props: { item: InboxItem }) {
  const sender = () => props.item.sender.replace("users/", "");
  const leadsTo = () => {
    if (props.item.kind === Kind.MESSAGE) return `/messages/${sender()}`;
    if (props.item.kind === Kind.WRONG_PASSWORDS) return "/account";
    if (ENDED.includes(props.item.kind)) return "/seats";
    return props.item.subject ? "/day" : undefined;
  };
  /** The end as a time, with its day if that differs from the day of the notice. */
  const until = () => {
    const [zone, end] = [zoneOf(props.item.place), ms(props.item.until)];
    const isSameDay = dateOf(end, zone) === dateOf(ms(props.item.createTime), zone);
    return isSameDay ? clock(end, zone) : `${dayOf(end, zone)}, ${clock(end, zone)}`;
  };
  const inner = () => (
    <>
      <span class="mark" aria-hidden="true">
        <Icon name={props.item.kind === Kind.MESSAGE ? "letters" : props.item.subject ? "day" : "inbox"} />
      </span>
      <span class="what">
        <b>{t().kinds[props.item.kind]}</b>
        <Show when={sender()}>
          <span class="quiet"> · {props.item.senderDisplayName || sender()}</span>
        </Show>
        <Show when={props.item.text}>
          <span class="words">{props.item.text}</span>
        </Show>
        <Show when={props.item.reservations.length}>
          <span class="words">{props.item.reservations.map((name) => name.replace("reservations/", "")).join(", ")}</span>
        </Show>
        <Show when={props.item.until}>
          <span class="words">
            {t().until} {until()}
          </span>
        </Show>
        <Show when={props.item.place}>
          <span class="words">
            {props.item.kind === Kind.SUSPENDED && `${t().latestStrike}: `}
            {placeAndTime(props.item.place, props.item.interval)}
          </span>
        </Show>
        <Show when={props.item.previousPlace}>
          <span class="words">
            {t().before}: {placeAndTime(props.item.previousPlace, props.item.previousInterval)}
          </span>
        </Show>
        <Show when={props.item.staffReason}>
          <span class="words">
            {t().because}: {props.item.staffReason}
          </span>
        </Show>
        <Show when={t().nextSteps[props.item.kind]}>{(next) => <span class="words">{next()}</span>}</Show>
      </span>
      <time>{clock(ms(props.item.createTime), ownZone)}</time>
    </>
  );
  return (
    <li classList={{ fresh: props.item.unread }} data-item={props.item.name}>
      <Show when={leadsTo()} fallback={<div class="entry">{inner()}</div>}>
        {(to) => (
          <button type="button" class="entry" onClick={() => go(to())}>
            {inner()}
          </button>
        )}
      </Show>
    </li>
  );
}
