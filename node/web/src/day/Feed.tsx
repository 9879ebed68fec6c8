// The address of the user's calendar feed. The page shows it once, and the user can revoke it.

import { createSignal, Show } from "solid-js";
import { w } from "../delivery/words";
import { CalendarService } from "../gen/carrel/v1/calendar_pb";
import { clientOf } from "../rpc/clients";
import { deed } from "../rpc/deed";
import { Problem } from "../shell/Problem";
import { QrCode } from "../shell/QrCode";
import { Secret } from "../shell/Secret";
import { ownZone } from "../time";
import { t } from "../words";
import { ROOT } from "../route";

const calendars = clientOf(CalendarService);

export function Feed() {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [address, setAddress] = createSignal("");
  const webcal = () => address().replace(/^https?/, "webcal");
  const make = async () => {
    const answer = await perform(() => calendars.createCalendarFeed({}));
    if (answer) setAddress(location.origin + ROOT + answer.path);
  };
  const revoke = async () => {
    if (await perform((requestId) => calendars.revokeCalendarFeed({ requestId }), t().feedRevoked)) setAddress("");
  };
  return (
    <section class="card small-card" aria-labelledby="feed">
      <div>
        <h2 id="feed">{t().calendarFeed}</h2>
        <p class="quiet">{t().feedMeans}</p>
      </div>
      <Show when={address()}>
        <Secret id="feed-address" label={t().feedOnce} value={address()} />
        <a href={webcal()}>{w().subscribe}</a>
        <QrCode text={webcal()} label={w().scan} />
      </Show>
      <Problem text={problem()} />
      <div class="actions">
        <button type="button" class="plain" disabled={isBusy()} onClick={() => void make()}>
          {address() ? t().makeAnotherFeed : t().makeFeed}
        </button>
        <button type="button" class="plain" disabled={isBusy()} onClick={() => void revoke()}>
          {t().revokeFeed}
        </button>
      </div>
    </section>
  );
}
