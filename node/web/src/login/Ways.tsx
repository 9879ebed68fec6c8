// The log-in methods: a button for each identity provider, and below them the form for name and password.

import { createSignal, For, type JSX, Show } from "solid-js";
import { type GetPublicSettingsResponse_Provider as Provider, SignInProvider_Kind as Kind } from "../gen/carrel/v1/settings_pb";
import { publicSettings } from "./publicSettings";
import { w } from "./words";
import { ROOT } from "../route";

/** Returns the address at which a node sends the browser to the provider. */
export const addressOf = (provider: string, to: string) =>
  `${ROOT}/sign-in/${encodeURIComponent(provider)}?to=${encodeURIComponent(to)}`;

/** Shows the providers' buttons. If there are any, the form for name and password is closed at first. */
export function Ways(props: { to: string; children: JSX.Element }) {
  const [providers, setProviders] = createSignal<Provider[]>([]);
  const [isWanted, setWanted] = createSignal(false);
  const isClosed = () => providers().length > 0 && !isWanted();
  // The form does not wait for this call, because the call may fail, for example at a node of an earlier release.
  publicSettings().then(
    (found) => setProviders(found.providers.filter(({ kind }) => [Kind.OPENID_CONNECT, Kind.PROXY].includes(kind))),
    () => undefined,
  );
  return (
    <div class="stack">
      <For each={providers()}>
        {(provider) => (
          <a class="button primary" href={addressOf(provider.name, props.to)}>
            {provider.title}
          </a>
        )}
      </For>
      <Show when={isClosed()}>
        <button type="button" class="plain" onClick={() => setWanted(true)}>
          {w().withPassword}
        </button>
      </Show>
      {/* The form stays open if the user has begun to type. */}
      <div hidden={isClosed()} onInput={() => setWanted(true)}>
        {props.children}
      </div>
    </div>
  );
}
