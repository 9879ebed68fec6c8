// The accounts of people: their strikes, suspensions, roles and needs.

import { createSignal, For, lazy, Show, Suspense, untrack } from "solid-js";
import { Bounces } from "../../delivery/Bounces";
import { createStore, reconcile } from "solid-js/store";
import { Role } from "../../gen/carrel/v1/role_pb";
import type { User } from "../../gen/carrel/v1/account_pb";
import { type OfferPasswordResetResponse, SignInService } from "../../gen/carrel/v1/sign_in_pb";
import { type Strike, UserService } from "../../gen/carrel/v1/user_pb";
import { clientOf } from "../../rpc/clients";
import { Groups } from "../../account/Groups";
import { branchNamed, lastPart } from "../../seats/places";
import { isAdmin, user } from "../../session";
import { Icon } from "../../shell/Icon";
import { Problem } from "../../shell/Problem";
import { fieldOf } from "../../shell/field";
import { at, DAY, dayOf, ms, now, ownZone } from "../../time";
import { t } from "../../words";
import { deed } from "../../rpc/deed";
import { Branches } from "../Branches";
import { w } from "../words";
import { Logins } from "./Logins";

const users = clientOf(UserService);
const signIn = clientOf(SignInService);

const PeopleSync = lazy(() => import("./PeopleSync"));
const PeopleImport = lazy(() => import("./PeopleImport"));

const PAGE = 50;
const SUSPEND = 7 * DAY;
const ROLES = [Role.PATRON, Role.LIBRARIAN, Role.ADMIN, Role.AUDITOR, Role.KIOSK];

export function People() {
  const { problem, perform } = deed(() => ownZone);
  // The store keeps the objects of people who stay in the list. So their elements stay, too, with the text in their
  // forms.
  const [people, setPeople] = createStore<{ found?: User[] }>({});
  const setFound = (found: User[]) => setPeople("found", reconcile(found, { key: "name" }));
  // Only the answer to the latest search counts.
  let asked = 0;
  const look = async (filter: string) => {
    const turn = ++asked;
    const found = await perform(() => users.listUsers({ filter, pageSize: PAGE }));
    if (found && turn === asked) setFound(found.users);
  };
  const search = (event: SubmitEvent) => {
    event.preventDefault();
    const wanted = fieldOf(new FormData(event.currentTarget as HTMLFormElement), "filter").trim().toLowerCase();
    void look(/[*?]/.test(wanted) ? wanted : `${wanted}*`);
  };
  /** Replaces a changed user in the list. Only lists have `needsAccessible`, so the previous value stays. */
  const replace = (changed: User | undefined) => {
    if (!changed) return;
    setFound(
      (people.found ?? []).map((one) =>
        one.name === changed.name ? { ...changed, needsAccessible: changed.needsAccessible ?? one.needsAccessible } : one,
      ),
    );
  };
  const remove = (name: string) => setFound((people.found ?? []).filter((one) => one.name !== name));
  let filterField: HTMLInputElement | undefined;
  /** Searches for the new login of a person, which may not match the last search. */
  const showOnly = (login: string) => {
    if (filterField) filterField.value = login;
    filterField?.focus();
    void look(login);
  };
  void look("*");
  return (
    <section>
      <form class="inline" onSubmit={search}>
        <label class="sr" for="filter">
          {t().searchPeople}
        </label>
        <input
          ref={filterField}
          id="filter"
          name="filter"
          placeholder={t().searchPeople}
          autocapitalize="none"
          autocomplete="off"
          maxlength="127"
        />
        <button type="submit" class="primary">
          {t().search}
        </button>
      </form>
      <Problem text={problem()} />
      <Show when={people.found}>
        <ul class="people-found">
          <For each={people.found} fallback={<li class="empty">{t().nobodyFound}</li>}>
            {(one) => <Person user={one} onChange={replace} onMove={showOnly} onDelete={() => remove(one.name)} />}
          </For>
        </ul>
      </Show>
      <Bounces />
      <Show when={isAdmin()}>
        {/* The list is shown before this part is loaded. */}
        <Suspense>
          <PeopleSync onSync={() => void look("*")} />
          <PeopleImport onImport={() => void look("*")} />
        </Suspense>
      </Show>
    </section>
  );
}

function Person(props: {
  user: User;
  onChange: (user: User | undefined) => void;
  onMove: (login: string) => void;
  onDelete: () => void;
}) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [strikes, setStrikes] = createSignal<Strike[]>();
  const [reason, setReason] = createSignal("");
  /** True while the form asks for a reason. The audit log keeps this reason. */
  const [asksReason, setAsksReason] = createSignal(false);
  const [isChanging, setChanging] = createSignal(false);
  let reasonField: HTMLInputElement | undefined;
  const name = () => props.user.name;
  const isSuspended = () => ms(props.user.suspendedUntil) > now();
  const open = async () => {
    const answer = await perform(() => users.listStrikes({ name: name() }));
    if (!answer) return;
    setStrikes(answer.strikes);
    if (answer.strikes.some((strike) => !strike.waived)) setAsksReason(true);
  };
  /** Suspends the user, or ends the suspension. */
  const suspend = async () => {
    if (!asksReason()) {
      setAsksReason(true);
      reasonField?.focus();
      return;
    }
    const answer = await perform(
      (requestId): Promise<{ user?: User }> =>
        isSuspended()
          ? users.unsuspendUser({ requestId, name: name(), reason: reason() })
          : users.suspendUser({ requestId, name: name(), until: at(now() + SUSPEND), reason: reason() }),
      t().done,
    );
    props.onChange(answer?.user);
  };
  const waive = async ({ reservation }: Strike) => {
    const answer = await perform(
      (requestId) => users.waiveStrike({ requestId, name: name(), reservation, reason: reason() }),
      t().waived,
    );
    props.onChange(answer?.user);
    await open();
  };
  return (
    <li class="card small-card" data-person={name()}>
      <header>
        <div>
          <h3>{props.user.displayName || lastPart(name())}</h3>
          <Show when={props.user.displayName}>
            <p class="quiet">{lastPart(name())}</p>
          </Show>
          <p class="quiet">
            {t().roleNames[props.user.role]}
            <Show when={props.user.branches.length}>
              {" "}
              · {props.user.branches.map((one) => branchNamed(one)?.displayName ?? lastPart(one)).join(", ")}
            </Show>
            <Show when={props.user.needsAccessible}>
              {" "}
              · <Icon name="accessible" /> {t().needsAccessible}
            </Show>
            <Show when={isSuspended()}> · {t().suspendedUntil(dayOf(ms(props.user.suspendedUntil), ownZone))}</Show>
          </p>
        </div>
        <div class="actions">
          <Show when={props.user.role === Role.PATRON}>
            <button type="button" class="small plain" disabled={isBusy()} onClick={() => void open()}>
              {t().strikes}
            </button>
            <button
              type="button"
              class="small plain"
              disabled={isBusy()}
              onClick={() => void suspend()}
            >
              {isSuspended() ? t().unsuspend : t().suspend}
            </button>
          </Show>
          <Show when={isAdmin() || props.user.role === Role.PATRON}>
            <button
              type="button"
              class="small plain"
              aria-expanded={isChanging()}
              onClick={() => setChanging(!isChanging())}
            >
              {t().change}
            </button>
          </Show>
        </div>
      </header>
      <Show when={asksReason()}>
        <label class="sr" for={`reason-${lastPart(name())}`}>
          {t().reason}
        </label>
        <input
          ref={reasonField}
          id={`reason-${lastPart(name())}`}
          placeholder={t().reason}
          maxlength="200"
          value={reason()}
          onInput={(e) => setReason(e.target.value)}
        />
      </Show>
      <Show when={isChanging()}>
        <div>
          <h4>{t().groups}</h4>
          <Groups user={name()} />
        </div>
        <Particulars user={props.user} onChange={props.onChange} />
        <Logins user={props.user} onMove={props.onMove} />
        <Show when={name() !== user()?.name}>
          <ForgottenPassword user={props.user} />
        </Show>
        {/* Admins delete their own account in the account view, where the page asks for the password. */}
        <Show when={isAdmin() && name() !== user()?.name}>
          <Deletion user={props.user} onDelete={props.onDelete} />
        </Show>
      </Show>
      <Problem text={problem()} />
      <Show when={strikes()}>
        <ul class="rows">
          <For each={strikes()} fallback={<li class="quiet">{t().noStrikes}</li>}>
            {(strike) => (
              <li class="line">
                <b>{dayOf(ms(strike.createTime), ownZone)}</b>
                <span class="state">{t().causes[strike.cause]}</span>
                <Show when={!strike.waived} fallback={<span class="extras">{t().waived}</span>}>
                  <button
                    type="button"
                    class="small plain"
                    disabled={isBusy()}
                    onClick={() => void waive(strike)}
                  >
                    {t().waive}
                  </button>
                </Show>
              </li>
            )}
          </For>
        </ul>
      </Show>
    </li>
  );
}

/** Shows a code with which a person who has forgotten the password can set a new one. */
function ForgottenPassword(props: { user: User }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [offer, setOffer] = createSignal<OfferPasswordResetResponse>();
  const ask = async () => setOffer(await perform(() => signIn.offerPasswordReset({ user: props.user.name })));
  return (
    <div class="stack">
      <div class="actions">
        <button type="button" class="small plain" disabled={isBusy()} onClick={() => void ask()}>
          {w().offerPassword}
        </button>
      </div>
      <Show when={offer()}>
        {(made) => (
          <div role="status">
            <p>{w().passwordOffered(lastPart(props.user.name))}</p>
            <p class="figure">{made().code}</p>
            <p class="quiet">{made().url}</p>
          </div>
        )}
      </Show>
      <Problem text={problem()} />
    </div>
  );
}

/** Deletes an account. Before that, the page asks and says what will be lost. */
function Deletion(props: { user: User; onDelete: () => void }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [isAsking, setAsking] = createSignal(false);
  const id = () => lastPart(props.user.name);
  const loss = () => (props.user.role === Role.KIOSK ? t().deletesKiosk(id()) : t().deletesPerson(id()));
  const remove = async () => {
    const { name } = props.user;
    if (await perform((requestId) => users.deleteUser({ requestId, name }), t().personDeleted(id()))) props.onDelete();
  };
  return (
    <div class="stack">
      <div class="actions">
        <button type="button" class="small plain" aria-expanded={isAsking()} onClick={() => setAsking(!isAsking())}>
          {t().deleteAccount}
        </button>
      </div>
      <Show when={isAsking()}>
        <p role="alert">{loss()}</p>
        <div class="actions">
          <button type="button" class="small danger" disabled={isBusy()} onClick={() => void remove()}>
            {t().reallyDelete}
          </button>
        </div>
      </Show>
      <Problem text={problem()} />
    </div>
  );
}

/** The form for a user's role, branches and needs. Only admins can change the role and the branches. */
function Particulars(props: { user: User; onChange: (user: User | undefined) => void }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [role, setRole] = createSignal(untrack(() => props.user.role));
  const id = () => lastPart(props.user.name);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    const { name } = props.user;
    const own = role() === Role.LIBRARIAN ? data.getAll("branch").map(String).sort() : [];
    if (isAdmin() && (role() !== props.user.role || own.join() !== [...props.user.branches].sort().join())) {
      const wish = { name, role: role(), branches: own };
      const done = await perform((requestId) => users.setUserRole({ requestId, ...wish }), t().saved);
      if (!done) return;
      props.onChange(done.user);
    }
    const needsAccessible = data.has("accessible");
    if (props.user.role === Role.PATRON && needsAccessible !== !!props.user.needsAccessible) {
      const done = await perform((requestId) => users.setAccessibility({ requestId, name, needsAccessible }), t().saved);
      if (done?.user) props.onChange({ ...done.user, needsAccessible });
    }
  };
  return (
    <form class="stack particulars" onSubmit={(event) => void submit(event)}>
      <Show when={isAdmin()}>
        <div class="field">
          <label for={`role-${id()}`}>{t().role}</label>
          <select id={`role-${id()}`} onChange={(e) => setRole(Number(e.target.value))}>
            <For each={ROLES}>
              {(one) => (
                <option value={one} selected={one === role()}>
                  {t().roleNames[one]}
                </option>
              )}
            </For>
          </select>
        </div>
        <Show when={role() === Role.LIBRARIAN}>
          <Branches name="branch" chosen={props.user.branches} />
        </Show>
      </Show>
      <Show when={props.user.role === Role.PATRON && role() === Role.PATRON}>
        <label class="switch">
          <input type="checkbox" name="accessible" checked={props.user.needsAccessible} /> {t().needsAccessible}
        </label>
      </Show>
      <Problem text={problem()} />
      <div class="actions">
        <button type="submit" class="small primary" disabled={isBusy()}>
          {t().save}
        </button>
      </div>
    </form>
  );
}
