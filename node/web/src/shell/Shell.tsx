// The frame around every view: navigation, the name of the user, and a notice while the page has no connection.

import {
  createEffect,
  createMemo,
  createSignal,
  For,
  type JSX,
  lazy,
  Match,
  on,
  Show,
  Suspense,
  Switch,
} from "solid-js";
import { ask, isReconnecting } from "../rpc/link";
import { appearance, libraryName, LINKS } from "../institution";
import { go, ROOT, route } from "../route";
import {
  isAdmin,
  isAuditor,
  isKiosk,
  isStaff,
  loginFor,
  logOut,
  unread,
  user,
  userId,
  withUser,
} from "../session";
import { branches } from "../seats/places";
import Seats, { Finder } from "../seats/Seats";
import { applySavedLanguage, LANGUAGES, type Language, language, offeredLanguages, speak, t } from "../words";
import { Announcer } from "./announce";
import { Icon } from "./Icon";

const MyDay = lazy(() => import("../day/MyDay"));
const Inbox = lazy(() => import("../post/Inbox"));
const Messages = lazy(() => import("../post/Messages"));
const Staff = lazy(() => import("../staff/Staff"));
const Account = lazy(() => import("../account/Account"));
const Kiosk = lazy(() => import("../kiosk/Kiosk"));
const Cluster = lazy(() => import("../cluster/Cluster"));
const Landing = lazy(() => import("../login/Landing"));
const Device = lazy(() => import("../login/Device"));
const NewPassword = lazy(() => import("../login/NewPassword"));
const Login = lazy(() => import("./Login"));

/** The time from the first view until the page loads what may be needed next. */
const LATER_MS = 500;

const readSettings = () => import("../login/publicSettings").then(({ publicSettings }) => publicSettings());
const personal = () => import("./personal");
/** Loads what somebody needs to log in and directly after that. */
const prepareLogin = () => Promise.all([Login.preload(), Finder.preload(), personal()]);

/** Does something after the first view. If no node answers, it is done when it is needed. */
const later = (load: () => Promise<unknown>) => setTimeout(() => void load().catch(() => undefined), LATER_MS);

async function chooseLanguage(wanted: Language) {
  await speak(wanted);
  if (user()) await (await import("../delivery/service")).shareLanguage();
}

export function Link(props: { to: string; class?: string; children: JSX.Element; current?: boolean }) {
  return (
    <a
      href={ROOT + props.to}
      class={props.class}
      aria-current={props.current ? "page" : undefined}
      onClick={(event) => {
        if (event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
        event.preventDefault();
        go(props.to);
      }}
    >
      {props.children}
    </a>
  );
}

export function Shell() {
  const view = () => route()[0] ?? "seats";
  const hasFirstView = createMemo(() => user() !== undefined && branches() !== undefined);
  createEffect(() => hasFirstView() && later(readSettings));
  createEffect(() => hasFirstView() && user() === null && later(prepareLogin));
  const [keeper, setKeeper] = createSignal<Awaited<ReturnType<typeof personal>>>();
  createEffect(() => user() && void ask(personal).then(setKeeper));
  createEffect(on(keeper, (found) => found?.keepPersonal()));
  createEffect(() => {
    document.title = `${t().views[view()] ?? t().notHere} · ${libraryName()}`;
  });
  createEffect(() => {
    if (isKiosk() && view() === "seats") go("/kiosk", "replace");
  });
  const languages = createMemo(() => offeredLanguages().join());
  createEffect(on(languages, () => void applySavedLanguage(), { defer: true }));
  createEffect(() => {
    const [{ style }, colour] = [document.documentElement, appearance()?.colour ?? ""];
    style.setProperty("--brand", colour);
    style.setProperty("--brand-on-dark", colour && `color-mix(in srgb, ${colour} 30%, white)`);
  });
  const tabs = () =>
    [
      { to: "seats", icon: "seat" },
      { to: "day", icon: "day" },
      { to: "inbox", icon: "inbox" },
      { to: "messages", icon: "letters" },
      ...(isStaff() || isAuditor() ? [{ to: "staff", icon: "staff" } as const] : []),
    ] as const;

  return (
    <>
      <a class="skip" href="#main">
        {t().skip}
      </a>
      <header class="top">
        <Link to="/seats" class="brand">
          <Show when={!appearance()?.logo} fallback={<img class="logo" src={appearance()?.logo} alt="" />}>
            <svg viewBox="0 0 24 24" aria-hidden="true">
              <path d="M5 4v9h14V4M3.500 13h17v3.500h-17zM6.500 16.500V21M17.500 16.500V21" />
            </svg>
          </Show>
          <span>{libraryName()}</span>
        </Link>
        <nav class="tabs" aria-label={t().navigation}>
          <For each={tabs()}>
            {(tab) => (
              <Link to={`/${tab.to}`} current={view() === tab.to}>
                <Icon name={tab.icon} />
                <span>{t().views[tab.to]}</span>
                <Show when={tab.to === "inbox" && unread() > 0}>
                  <b class="unread">
                    {unread()}
                    <span class="sr"> {t().unread}</span>
                  </b>
                </Show>
              </Link>
            )}
          </For>
        </nav>
        <div class="who">
          <Show when={isReconnecting()}>
            <span class="link" role="status" data-link="reconnecting">
              <span class="spinner" aria-hidden="true" />
              <span>{t().reconnecting}</span>
            </span>
          </Show>
          <Show
            when={user()}
            fallback={
              <Show when={user() === null}>
                <button type="button" class="small primary" onClick={() => withUser(() => undefined)}>
                  {t().logIn}
                </button>
              </Show>
            }
          >
            <AccountMenu />
          </Show>
        </div>
      </header>
      <main id="main" tabindex="-1">
        <Suspense fallback={<div class="waiting page" aria-hidden="true" />}>
          <Switch fallback={<p class="empty">{t().notHere}</p>}>
            <Match when={view() === "seats"}>
              <Seats />
            </Match>
            <Match when={view() === "day"}>
              <Personal>
                <MyDay />
              </Personal>
            </Match>
            <Match when={view() === "inbox"}>
              <Personal>
                <Inbox />
              </Personal>
            </Match>
            <Match when={view() === "messages"}>
              <Personal>
                <Messages />
              </Personal>
            </Match>
            <Match when={view() === "staff"}>
              <Personal>
                <Staff />
              </Personal>
            </Match>
            <Match when={view() === "account"}>
              <Personal>
                <Account />
              </Personal>
            </Match>
            <Match when={view() === "kiosk"}>
              <Kiosk />
            </Match>
            <Match when={view() === "login"}>
              <Landing />
            </Match>
            <Match when={view() === "device"}>
              <Personal>
                <Device />
              </Personal>
            </Match>
            <Match when={view() === "newPassword"}>
              <NewPassword />
            </Match>
            <Match when={view() === "cluster"}>
              <Cluster />
            </Match>
          </Switch>
        </Suspense>
      </main>
      <footer class="foot">
        <For each={LINKS.filter((name) => appearance()?.[name])}>
          {(name) => <a href={appearance()?.[name]}>{t().links[name]}</a>}
        </For>
        <Show when={isAdmin()}>
          <Link to="/cluster" current={view() === "cluster"}>
            <Icon name="cluster" /> {t().views.cluster}
          </Link>
        </Show>
        <label>
          <span class="sr">{t().language}</span>
          <select value={language()} onChange={(e) => void chooseLanguage(e.target.value as Language)}>
            <For each={offeredLanguages()}>
              {(code) => (
                <option value={code} lang={code} selected={code === language()}>
                  {LANGUAGES[code]}
                </option>
              )}
            </For>
          </select>
        </label>
        <button type="button" class="quiet-button" onClick={switchTheme}>
          <Icon name="light" /> {t().lightOrDark}
        </button>
      </footer>
      <Show when={loginFor()}>
        <Login />
      </Show>
      <Announcer />
    </>
  );
}

/** A view that needs a user. Others see a button for the log-in instead. */
function Personal(props: { children: JSX.Element }) {
  return (
    <Show
      when={user()}
      fallback={
        <Show when={user() === null} fallback={<div class="waiting page" aria-hidden="true" />}>
          <div class="empty">
            <h1>{t().logInFirst}</h1>
            <button type="button" class="primary" onClick={() => withUser(() => undefined)}>
              {t().logIn}
            </button>
          </div>
        </Show>
      }
    >
      {props.children}
    </Show>
  );
}

function AccountMenu() {
  const [isOpen, setOpen] = createSignal(false);
  return (
    <div class="account">
      <button type="button" class="small plain" aria-expanded={isOpen()} onClick={() => setOpen(!isOpen())}>
        <Icon name="account" /> <span>{userId()}</span>
      </button>
      <Show when={isOpen()}>
        <div class="menu">
          <button
            type="button"
            class="plain"
            onClick={() => {
              setOpen(false);
              go("/account");
            }}
          >
            {t().views.account}
          </button>
          <button
            type="button"
            class="plain"
            onClick={() => {
              setOpen(false);
              void logOut();
            }}
          >
            {t().logOut}
          </button>
        </div>
      </Show>
    </div>
  );
}

export function applySavedTheme() {
  const chosen = localStorage.getItem("light");
  if (chosen) document.documentElement.dataset.light = chosen;
}

function switchTheme() {
  const root = document.documentElement;
  const isDark = root.dataset.light
    ? root.dataset.light === "dark"
    : window.matchMedia("(prefers-color-scheme: dark)").matches;
  root.dataset.light = isDark ? "light" : "dark";
  localStorage.setItem("light", root.dataset.light);
}
