// The periods after which the library forgets personal data.

import { create } from "@bufbuild/protobuf";
import { For } from "solid-js";
import { type Settings_Retention as Retention, Settings_RetentionSchema } from "../../gen/carrel/v1/settings_pb";
import { fieldOf } from "../../shell/field";
import { w } from "../words";

const PERIODS = ["reservationDays", "messageDays", "auditDays", "addressDays", "accountDays"] as const;
const DAYS_MAX = 3650;

/** Returns the periods in a form. Fields that this page does not know keep their values. */
export function retentionIn(data: FormData, before: Retention | undefined): Retention {
  const wanted = { ...(before ?? create(Settings_RetentionSchema)) };
  for (const period of PERIODS) wanted[period] = Number(fieldOf(data, period));
  return wanted;
}

/** Returns whether a change sets a new period or shortens one. */
export const forgetsSooner = (before: Retention | undefined, after: Retention | undefined) =>
  PERIODS.some((period) => (after?.[period] || Infinity) < (before?.[period] || Infinity));

export function RetentionFields(props: { retention: Retention | undefined }) {
  return (
    <>
      <h3>{w().retention}</h3>
      <p class="verdict">{w().retentionWarning}</p>
      <For each={PERIODS}>
        {(name) => (
          <div class="field">
            <label for={name}>{w()[name]}</label>
            <input id={name} name={name} type="number" min="0" max={DAYS_MAX} value={props.retention?.[name] ?? 0} required />
          </div>
        )}
      </For>
    </>
  );
}
