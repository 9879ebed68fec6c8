// The name and the appearance of the library. Until the page has read the settings, it shows those of the last visit.

import { createSignal } from "solid-js";
import type { Appearance } from "./gen/carrel/v1/settings_pb";

interface Institution {
  libraryName?: string;
  appearance?: Appearance;
  closedRegistration?: boolean;
}

export const LINKS = ["imprintUrl", "privacyUrl", "accessibilityUrl", "houseRulesUrl"] as const;

const KEY = "institution";
const [known, setKnown] = createSignal(JSON.parse(localStorage.getItem(KEY) ?? "{}") as Institution);

export const libraryName = () => known().libraryName || "Carrel";
export const appearance = () => known().appearance;
export const mayRegister = () => !known().closedRegistration;

export function noteInstitution({ libraryName, appearance, closedRegistration }: Institution) {
  localStorage.setItem(KEY, JSON.stringify(setKnown({ libraryName, appearance, closedRegistration })));
}
