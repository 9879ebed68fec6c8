// The name of the library from the settings. Until the page has read them, it shows the name from the last visit.

import { createSignal } from "solid-js";

const KEY = "library-name";
const [name, setName] = createSignal(localStorage.getItem(KEY) ?? "");

export const libraryName = () => name() || "Carrel";

export function noteLibraryName(name: string) {
  localStorage.setItem(KEY, name);
  setName(name);
}
