// The people to whom a mail could not be delivered, for staff.

import { createSignal, For, Show } from "solid-js";
import type { ListBouncesResponse_Bounce as Bounce } from "../gen/carrel/v1/delivery_pb";
import { ask } from "../rpc/link";
import { delivery } from "./service";
import { w } from "./words";

export function Bounces() {
  const [bounces, setBounces] = createSignal<Bounce[]>([]);
  ask(() => delivery.listBounces({})).then(
    (found) => setBounces(found.bounces),
    () => undefined,
  );
  return (
    <Show when={bounces().length}>
      <section class="card small-card" aria-labelledby="bounces">
        <h3 id="bounces">{w().bounces}</h3>
        <For each={bounces()}>
          {({ user, address, status }) => (
            <p>
              <b>{user.replace("users/", "")}</b> · {address} · {status ? `${w().wrongAddress} (${status})` : w().tooLate}
            </p>
          )}
        </For>
      </section>
    </Show>
  );
}
