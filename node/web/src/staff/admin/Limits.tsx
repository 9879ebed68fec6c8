// The limits of one caller, as fields of the settings.

import { create } from "@bufbuild/protobuf";
import { For } from "solid-js";
import { type Settings_Limits as Limits, Settings_LimitsSchema } from "../../gen/carrel/v1/settings_pb";
import { fieldOf } from "../../shell/field";
import { w } from "../words";

const LIMITS = ["requestsPerSecond", "logInsPerSecond", "messagesPerMinute"] as const;

export const limitsIn = (data: FormData) =>
  create(Settings_LimitsSchema, Object.fromEntries(LIMITS.map((name) => [name, Number(fieldOf(data, name))])));

export function LimitFields(props: { limits: Limits | undefined }) {
  return (
    <>
      <h3>{w().limits}</h3>
      <For each={LIMITS}>
        {(name) => (
          <div class="field">
            <label for={name}>{w()[name]}</label>
            <input id={name} name={name} type="number" min="1" value={props.limits?.[name] ?? ""} />
          </div>
        )}
      </For>
    </>
  );
}
