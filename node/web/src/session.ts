// The session and its user. The session token is in a cookie that scripts cannot read.

import { createSignal } from "solid-js";
import { unsubscribe } from "./delivery/subscription";
import type { LoginResponse } from "./gen/carrel/v1/auth_pb";
import { Role } from "./gen/start/carrel/v1/role_pb";
import type { User } from "./gen/start/carrel/v1/account_pb";
import { ask, change } from "./rpc/link";
import { auth, keepToken } from "./rpc/clients";
import { isSessionOver } from "./rpc/failure";
import { ROOT } from "./route";

/** The user. It is undefined until the node has answered, and null if nobody is logged in. */
const [user, setUser] = createSignal<User | null | undefined>(undefined);
const [unread, setUnread] = createSignal(0);
export { unread, setUnread, user };

export const userId = () => user()?.name.replace("users/", "") ?? "";
export const isStaff = () => [Role.LIBRARIAN, Role.ADMIN].includes(user()?.role ?? Role.UNSPECIFIED);
export const isAdmin = () => user()?.role === Role.ADMIN;
/** Auditors can read the reports and the audit log, and change nothing. */
export const isAuditor = () => user()?.role === Role.AUDITOR;
export const isKiosk = () => user()?.role === Role.KIOSK;

/** Tells the other tabs of this browser, which share the session, that it is "over" or "new". */
const tabs = new BroadcastChannel("carrel-session");
tabs.addEventListener("message", ({ data }) => {
  // The page clears the data before it asks the node, because somebody else may use the computer now.
  if (data === "over") clear();
  void restore();
});

/** The number of the latest call. The answers to earlier calls are ignored. */
let asked = 0;

export async function restore() {
  const turn = ++asked;
  const session = await ask(() => auth.getSession({})).catch(() => undefined);
  if (turn !== asked) return;
  setUnread(session?.unreadCount ?? 0);
  setUser(session?.user ?? null);
}

/** Reads the user again, because their role may have changed. */
export async function refreshSession() {
  const turn = ++asked;
  try {
    const session = await ask(() => auth.getSession({}));
    if (turn === asked) setUser(session.user ?? null);
  } catch (error) {
    noteSessionOver(error);
  }
}

/** Logs in, and takes over the new session. */
export async function logIn(attempt: () => Promise<LoginResponse>) {
  const answer = await ask(attempt);
  asked++;
  keepToken(answer.sessionToken);
  tabs.postMessage("new");
  setUnread(answer.unreadCount);
  setUser(answer.user ?? null);
}

export async function logOut() {
  let elsewhere = "";
  // The next person at this computer must not see this user's notices.
  unsubscribe().catch(() => undefined);
  try {
    elsewhere = (await change((requestId) => auth.logout({ requestId }))).providerLogOutPath;
  } finally {
    forget();
  }
  // The provider must end its session, too. Otherwise the next person at this computer could log in without a password.
  if (elsewhere.startsWith("/sign-in/")) location.assign(ROOT + elsewhere);
}

export function forget() {
  keepToken("");
  clear();
  tabs.postMessage("over");
}

function clear() {
  asked++;
  setUser(null);
  setUnread(0);
}

/** Returns whether a call has failed because the session is over. In this case, the page forgets the session. */
export function noteSessionOver(error: unknown): boolean {
  const over = isSessionOver(error);
  if (over) forget();
  return over;
}

/** The action that continues after the log-in. The log-in dialog is open while this is set. */
const [loginFor, setLoginFor] = createSignal<(() => void) | null>(null);
export { loginFor };

export function withUser(then: () => void) {
  if (user()) then();
  else setLoginFor(() => then);
}

export function endLogin() {
  setLoginFor(null);
}
