// The question after a user's first booking in this browser: whether they want mail.

import { createSignal, Show } from "solid-js";
import { inbox } from "../rpc/services";
import { userId } from "../session";
import { Mail } from "./Mail";
import { delivery } from "./service";
import { w } from "./words";

const KEY = "asked-about-mail";

export function Question() {
  const [known, setKnown] = createSignal<{ knownAddress: string }>();
  const look = async () => {
    const [options, mail] = await Promise.all([delivery.getDeliveryOptions({}), inbox.getMailDelivery({})]);
    if (!options.mail || mail.delivery?.address) return;
    localStorage.setItem(KEY, userId());
    setKnown(options);
  };
  if (localStorage.getItem(KEY) !== userId()) look().catch(() => undefined);
  return (
    <Show when={known()}>
      {(here) => (
        <>
          <h3>{w().question}</h3>
          <Mail knownAddress={here().knownAddress} />
        </>
      )}
    </Show>
  );
}
