// The texts of the page in the language of the user. English is part of the start page, and the other languages are
// loaded when they are needed.

import { createSignal } from "solid-js";
import { appearance } from "../institution";
import { en } from "./en";

export type Words = typeof en;
export const LANGUAGES = { en: "English", fr: "Français", de: "Deutsch", zh: "中文" };
export type Language = keyof typeof LANGUAGES;

const [words, setWords] = createSignal<Words>(en);
const [language, setLanguage] = createSignal<Language>("en");
export { language };

/** Returns the texts in the current language. */
export const t = words;
/** The locale for dates and numbers. English dates have the day first and a 24-hour clock. */
export const locale = () => (language() === "en" ? "en-GB" : language());

const others: { [key in Exclude<Language, "en">]: () => Promise<Words> } = {
  fr: async () => (await import("./fr")).fr,
  de: async () => (await import("./de")).de,
  zh: async () => (await import("./zh")).zh,
};

export async function speak(wanted: Language, how: "keep" | "for now" = "keep") {
  // The choice is saved first, because the user may leave the page before the texts are loaded.
  if (how === "keep") localStorage.setItem("language", wanted);
  setWords(() => en);
  if (wanted !== "en") {
    const found = await others[wanted]();
    setWords(() => found);
  }
  setLanguage(wanted);
  document.documentElement.lang = wanted;
}

/** Returns the languages that the library offers, the default first. */
export const offeredLanguages = () =>
  (appearance()?.languages.length ? appearance()!.languages : Object.keys(LANGUAGES)) as Language[];

const isLanguage = (text: string): text is Language => offeredLanguages().includes(text as Language);

/** Sets the language that the user has chosen before, or otherwise the one of the browser. */
export function applySavedLanguage() {
  const wishes = [localStorage.getItem("language") ?? "", ...navigator.languages.map((one) => one.slice(0, 2))];
  return speak(wishes.find(isLanguage) ?? offeredLanguages()[0] ?? "en", "for now");
}
