// The logo, the colour, the links and the languages of the institution, as fields of the settings.

import { create } from "@bufbuild/protobuf";
import { createSignal, For, Show } from "solid-js";
import { type Appearance, AppearanceSchema } from "../../gen/carrel/v1/settings_pb";
import { LINKS } from "../../institution";
import { fieldOf } from "../../shell/field";
import { t } from "../../words";
import { w } from "../words";
import { listOf } from "./lists";

export function appearanceIn(data: FormData) {
  const wanted = create(AppearanceSchema, { languages: listOf(fieldOf(data, "languages")) });
  for (const name of ["logo", "colour", ...LINKS] as const) wanted[name] = fieldOf(data, name).trim();
  return wanted;
}

export function AppearanceFields(props: { appearance: Appearance | undefined }) {
  const [chosen, setChosen] = createSignal<string>();
  const logo = () => chosen() ?? props.appearance?.logo ?? "";
  const choose = (file: File | undefined) => {
    const reader = new FileReader();
    reader.onload = () => setChosen(reader.result as string);
    if (file) reader.readAsDataURL(file);
  };
  return (
    <>
      <h3>{w().appearance}</h3>
      <div class="field">
        <label for="logo">{w().logo}</label>
        <input id="logo" type="file" accept=".png,.jpg,.jpeg,.webp,.svg" onChange={(e) => choose(e.target.files?.[0])} />
        <input type="hidden" name="logo" value={logo()} />
      </div>
      <Show when={logo()}>
        <div class="actions">
          <img class="logo" src={logo()} alt="" />
          <button type="button" class="small plain" onClick={() => setChosen("")}>
            {w().removeLogo}
          </button>
        </div>
      </Show>
      <div class="field">
        <label for="colour">{w().colour}</label>
        <input id="colour" name="colour" placeholder="#1d5c53" value={props.appearance?.colour ?? ""} />
      </div>
      <For each={LINKS}>
        {(name) => (
          <div class="field">
            <label for={name}>{t().links[name]}</label>
            <input id={name} name={name} type="url" placeholder="https://" value={props.appearance?.[name] ?? ""} />
          </div>
        )}
      </For>
      <div class="field">
        <label for="languages">{w().languages}</label>
        <input id="languages" name="languages" placeholder="en, de, fr, zh" value={props.appearance?.languages.join(", ") ?? ""} />
      </div>
    </>
  );
}
