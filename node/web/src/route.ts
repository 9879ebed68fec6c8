// The current view. Every view has its own address, so that people can bookmark and share it.

import { createSignal } from "solid-js";

/** The path below which the page is served, such as "/library". It is empty if the page has a host of its own. */
export const ROOT = document.querySelector("link[rel=manifest]")!.getAttribute("href")!.replace(/\/[^/]*$/, "");
const pathNow = () => location.pathname.slice(ROOT.length) || "/";

const [path, setPath] = createSignal(pathNow());
export { path };
window.addEventListener("popstate", () => setPath(pathNow()));

/** Returns the parts of the path, for example ["seats", "lindenhof", "great-hall"]. */
export const route = () => path().split("/").filter(Boolean).map(decodeURIComponent);

export function go(to: string, how: "push" | "replace" = "push") {
  if (to === path()) return;
  if (how === "push") history.pushState(null, "", ROOT + to);
  else history.replaceState(null, "", ROOT + to);
  setPath(to);
  if (how === "push") window.scrollTo(0, 0);
}
