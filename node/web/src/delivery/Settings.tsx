// The settings for mail and web push, under Account.

import { createSignal, Show } from "solid-js";
import type { GetDeliveryOptionsResponse } from "../gen/carrel/v1/delivery_pb";
import { ROOT } from "../route";
import { deed } from "../rpc/deed";
import { Problem } from "../shell/Problem";
import { ownZone } from "../time";
import { Mail } from "./Mail";
import { delivery, shareLanguage } from "./service";
import { hasPush, subscription, unsubscribe } from "./subscription";
import { w } from "./words";

async function subscribe(key: Uint8Array) {
  // An earlier subscription may belong to another person.
  await unsubscribe();
  await navigator.serviceWorker.register(`${ROOT}/worker.js`);
  const { pushManager } = await navigator.serviceWorker.ready;
  const made = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key.slice() });
  const bytes = (name: PushEncryptionKeyName) => new Uint8Array(made.getKey(name)!);
  return { endpoint: made.endpoint, publicKey: bytes("p256dh"), auth: bytes("auth") };
}

export function DeliverySettings() {
  const { isBusy, problem, setProblem, perform } = deed(() => ownZone);
  const [options, setOptions] = createSignal<GetDeliveryOptionsResponse>();
  /** The endpoint of this browser, if it gets the user's notices. */
  const [endpoint, setEndpoint] = createSignal<string>();
  const mayPush = () => hasPush && options()?.pushKey.length;
  const load = async () => {
    const found = setOptions(await perform(() => delivery.getDeliveryOptions({})));
    const own = await subscription().catch(() => undefined);
    setEndpoint(found?.pushEndpoints.find((one) => one === own?.endpoint));
  };
  const turnOn = async () => {
    const device = await subscribe(options()!.pushKey).catch(() => undefined);
    if (!device) return setProblem(w().pushRefused);
    await shareLanguage();
    if (await perform((requestId) => delivery.addPushDevice({ requestId, ...device }))) setEndpoint(device.endpoint);
  };
  const turnOff = async () => {
    if (!(await perform((requestId) => delivery.removePushDevice({ requestId, endpoint: endpoint() })))) return;
    setEndpoint(undefined);
    await unsubscribe();
  };
  void load();
  return (
    <Show when={options()?.mail || mayPush()}>
      <section class="card small-card" aria-labelledby="delivery">
        <div>
          <h2 id="delivery">{w().title}</h2>
          <p class="quiet">{w().means}</p>
        </div>
        <Show when={options()?.mail}>
          <Mail knownAddress={options()!.knownAddress} />
        </Show>
        <Problem text={problem()} />
        <Show when={mayPush()}>
          <div class="actions">
            <button type="button" class="plain" disabled={isBusy()} onClick={() => void (endpoint() ? turnOff() : turnOn())}>
              {endpoint() ? w().pushOff : w().pushOn}
            </button>
          </div>
        </Show>
      </section>
    </Show>
  );
}
