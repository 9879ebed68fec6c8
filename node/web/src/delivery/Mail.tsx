// The form for a mail address, its code, and what is sent there.

import { createSignal, For, Match, Show, Switch } from "solid-js";
import type { MailDelivery } from "../gen/carrel/v1/inbox_pb";
import { deed } from "../rpc/deed";
import { inbox } from "../rpc/services";
import { fieldOf } from "../shell/field";
import { Problem } from "../shell/Problem";
import { ownZone } from "../time";
import { shareLanguage } from "./service";
import { w } from "./words";

const TOPICS = ["notices", "messages", "announcements"] as const;

export function Mail(props: { knownAddress: string }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [mail, setMail] = createSignal<MailDelivery>();
  const load = async () => setMail((await perform(() => inbox.getMailDelivery({})))?.delivery);
  const save = async (changes: Partial<MailDelivery>) => {
    if (await perform((requestId) => inbox.updateMailDelivery({ requestId, delivery: { ...mail()!, ...changes } }))) await load();
  };
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    if (data.has("address")) {
      await shareLanguage();
      await save({ address: fieldOf(data, "address").trim(), notices: true, messages: true });
    } else if (await perform((requestId) => inbox.confirmMailAddress({ requestId, code: fieldOf(data, "code").trim() }))) {
      await load();
    }
  };
  void load();
  return (
    <form class="stack" onSubmit={(event) => void submit(event)}>
      <Switch>
        <Match when={mail()?.confirmed}>
          <p>
            {w().sentTo} <b>{mail()?.address}</b>
          </p>
          <For each={TOPICS}>
            {(topic) => (
              <label class="switch">
                <input type="checkbox" checked={mail()?.[topic]} onChange={(e) => void save(setMail({ ...mail()!, [topic]: e.target.checked }))} />{" "}
                {w()[topic]}
              </label>
            )}
          </For>
        </Match>
        <Match when={mail()?.address}>
          <div class="field">
            <label for="mail-code">
              {w().code} {mail()?.address}
            </label>
            <input id="mail-code" name="code" autocomplete="one-time-code" required />
          </div>
        </Match>
        <Match when={mail()}>
          <div class="field">
            <label for="mail-address">{w().address}</label>
            <input id="mail-address" name="address" type="email" autocomplete="email" value={props.knownAddress} required />
          </div>
        </Match>
      </Switch>
      <Problem text={problem()} />
      <div class="actions">
        <Show when={mail()?.confirmed === false}>
          <button type="submit" class="plain" disabled={isBusy()}>
            {mail()?.address ? w().confirm : w().turnOn}
          </button>
        </Show>
        <Show when={mail()?.address}>
          <button type="button" class="plain" disabled={isBusy()} onClick={() => void save({ address: "" })}>
            {w().turnOff}
          </button>
        </Show>
      </div>
    </form>
  );
}
