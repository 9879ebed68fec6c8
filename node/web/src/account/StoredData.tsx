// The data that is stored about the user, and the periods after which the library forgets it.

import { createSignal, For, Show } from "solid-js";
import type { Settings_Retention as Retention } from "../gen/carrel/v1/settings_pb";
import type { ExportMyDataResponse as MyData } from "../gen/carrel/v1/user_pb";
import { placeLabel } from "../seats/labels";
import { lastPart, zoneOf } from "../seats/places";
import { moment, ms, ownZone, spanOfDay } from "../time";
import { locale, t } from "../words";
import { w } from "./words";

type Time = Parameters<typeof ms>[0];

const PAGE = 20;
/** The nodes never keep messages for longer than this. */
const MESSAGE_DAYS_MAX = 180;

const when = (time: Time) => time && moment(ms(time), ownZone);
const newestFirst = <T,>(items: T[]) => [...items].reverse();
const stay = (place: string, time?: { startTime?: Time; endTime?: Time }) =>
  `${placeLabel(place)}, ${spanOfDay(ms(time?.startTime), ms(time?.endTime), zoneOf(place))}`;

export function StoredData(props: { data: MyData }) {
  return (
    <>
      <h3>{w().profile}</h3>
      <dl class="halves facts-found">
        <For each={profileOf(props.data)}>
          {([label, value]) => (
            <div>
              <dt class="quiet">{label}</dt>
              <dd>{value}</dd>
            </div>
          )}
        </For>
      </dl>
      <h3>{w().records}</h3>
      <Records
        title={w().reservations}
        items={newestFirst(props.data.reservations)}
        parts={(one) => [stay(one.seat, one), t().stateNames[one.state]]}
      />
      <Records
        title={w().waits}
        items={newestFirst(props.data.waitlistEntries)}
        parts={(one) => [stay(one.target.value ?? "", one.interval)]}
      />
      <Records
        title={t().strikes}
        items={newestFirst(props.data.strikes)}
        parts={(one) => [when(one.createTime), t().causes[one.cause], one.waived ? t().waived : ""]}
      />
      <Records
        title={t().views.messages!}
        items={newestFirst(props.data.messages)}
        parts={(one) => [
          when(one.createTime),
          `${lastPart(one.sender)} → ${one.recipients.map(lastPart).join(", ")}`,
          one.text,
        ]}
      />
      <Records
        title={t().views.inbox!}
        items={newestFirst(props.data.inboxItems)}
        parts={(one) => [when(one.createTime), t().kinds[one.kind], one.text, one.staffReason]}
      />
      <Records title={t().blocked} items={props.data.blockedUsers} parts={(name) => [lastPart(name)]} />
      <Records title={w().followed} items={props.data.followedBranches} parts={(name) => [placeLabel(name)]} />
      <Records
        title={t().sessions}
        items={props.data.sessionExpireTimes}
        parts={(end) => [t().untilDay(moment(ms(end), ownZone))]}
      />
      <Records
        title={w().changes}
        items={props.data.auditEvents}
        parts={({ time, action, note }) => [when(time), t().actions[action] ?? action.replaceAll("_", " ").toLowerCase(), note]}
      />
      <h3>{w().periods}</h3>
      <ul class="facts-found">
        <For each={periodsOf(props.data.retention)}>{(sentence) => <li>{sentence}</li>}</For>
      </ul>
    </>
  );
}

/** A count that opens to a list. The lines are made only then, because the page must ask for the labels of seats. */
function Records<T>(props: { title: string; items: T[]; parts: (item: T) => (string | undefined)[] }) {
  const [count, setCount] = createSignal(0);
  return (
    <details onToggle={(event) => setCount(event.currentTarget.open ? PAGE : 0)}>
      <summary>
        {props.title} ({props.items.length})
      </summary>
      <Show when={count()}>
        <ul class="facts-found">
          <For each={props.items.slice(0, count())} fallback={<li class="quiet">{t().nothingFound}</li>}>
            {(item) => <li>{props.parts(item).filter(Boolean).join(" · ")}</li>}
          </For>
        </ul>
        <Show when={count() < props.items.length}>
          <button type="button" class="small plain" onClick={() => setCount(count() + PAGE)}>
            {t().more}
          </button>
        </Show>
      </Show>
    </details>
  );
}

/** Returns the label and the value of each field that is set. */
function profileOf({ user, profile, mailAddress, needsAccessible, hasCalendarFeed }: MyData) {
  const emails = new Set([...(profile?.emails ?? []), mailAddress].filter(Boolean));
  return [
    [w().login, user && lastPart(user.name)],
    [t().name, user?.displayName],
    [t().role, user && t().roleNames[user.role]],
    [t().looksAfter, user?.branches.map(placeLabel).join(", ")],
    [w().emails, [...emails].join(", ")],
    [w().card, profile?.cardNumber],
    [w().externalId, profile?.externalId],
    [t().language, profile?.language],
    [t().groups, profile?.groups.map(({ group }) => group).join(", ")],
    [w().identities, profile?.identities.map(({ issuer, subject }) => `${subject} (${issuer})`).join(", ")],
    [t().needsAccessible, needsAccessible && w().yes],
    [t().calendarFeed, hasCalendarFeed && w().yes],
    [w().created, when(user?.createTime)],
    [w().ends, when(profile?.endTime)],
  ].filter(([, value]) => value);
}

function periodsOf(retention: Partial<Retention> = {}): string[] {
  const { reservationDays, messageDays, auditDays, addressDays, accountDays } = retention;
  const days = (count: number) => count.toLocaleString(locale(), { style: "unit", unit: "day", unitDisplay: "long" });
  return [
    reservationDays ? w().reservationsGo(days(reservationDays)) : w().reservationsStay,
    w().messagesGo(days(Math.min(messageDays || Infinity, MESSAGE_DAYS_MAX))),
    auditDays ? w().changesGo(days(auditDays)) : w().changesStay,
    // The addresses go with the account at the latest.
    addressDays ? w().addressesGo(days(Math.min(addressDays, accountDays || Infinity))) : w().addressesStay,
    accountDays ? w().accountGoes(days(accountDays)) : w().accountStays,
  ];
}
