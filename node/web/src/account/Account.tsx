// The user's account: password, sessions, announcements, strikes, the stored data, and the deletion of the account.

import { toJson } from "@bufbuild/protobuf";
import { createEffect, createMemo, createSignal, For, on, Show } from "solid-js";
import { DeliverySettings } from "../delivery/Settings";
import { AuthService, type Session } from "../gen/carrel/v1/auth_pb";
import { Role } from "../gen/start/carrel/v1/role_pb";
import { type ExportMyDataResponse, ExportMyDataResponseSchema, type Strike, UserService } from "../gen/carrel/v1/user_pb";
import { clientOf } from "../rpc/clients";
import { deed } from "../rpc/deed";
import { refusalOf } from "../rpc/refusal";
import { inbox } from "../rpc/services";
import { go } from "../route";
import { forget, isKiosk, user, userId } from "../session";
import { branches } from "../seats/places";
import { Problem } from "../shell/Problem";
import { say } from "../shell/announce";
import { download } from "../shell/download";
import { fieldOf } from "../shell/field";
import { moment, ms, now, ownZone } from "../time";
import { t } from "../words";
import { Groups } from "./Groups";
import { StoredData } from "./StoredData";
import { w } from "./words";

const auth = clientOf(AuthService);
const users = clientOf(UserService);

export default function Account() {
  /** This grows when the password changes. The list of sessions is then read again, because the others have ended. */
  const [round, setRound] = createSignal(0);
  const suspended = () => ms(user()?.suspendedUntil);
  return (
    <div class="column">
      <header>
        <h1>{userId()}</h1>
        <p class="quiet">{t().roleNames[user()?.role ?? Role.UNSPECIFIED]}</p>
      </header>
      <Show when={suspended() > now()}>
        <p class="verdict">{t().suspendedUntil(moment(suspended(), ownZone))}</p>
      </Show>
      <Password onChange={() => setRound(round() + 1)} />
      <Sessions round={round()} />
      <section class="card small-card" aria-labelledby="groups">
        <div>
          <h2 id="groups">{t().groups}</h2>
          <p class="quiet">{t().groupsMean}</p>
        </div>
        <Groups user={user()?.name ?? ""} />
      </section>
      <DeliverySettings />
      <Follows />
      <Show when={user()?.role === Role.PATRON}>
        <Strikes />
      </Show>
      <Data />
    </div>
  );
}

/**
 * Returns a call that changes the password and can be repeated. The cluster does not remember the request id of this
 * call. So if an answer is lost, the page does not know whether the old or the new password is valid, and tries both.
 */
function passwordChange(password: string, newPassword: string) {
  let isAgain = false;
  return async () => {
    try {
      return await auth.changePassword({ password, newPassword });
    } catch (error) {
      const isWrong = refusalOf(error).reason === "CREDENTIALS_INVALID";
      if (isAgain && isWrong) return auth.changePassword({ password: newPassword, newPassword });
      isAgain = true;
      throw error;
    }
  };
}

function Password(props: { onChange: () => void }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const data = new FormData(form);
    if (!(await perform(passwordChange(fieldOf(data, "old"), fieldOf(data, "new")), t().passwordChanged))) return;
    form.reset();
    props.onChange();
  };
  return (
    <form class="card small-card" onSubmit={(event) => void submit(event)} aria-labelledby="password-title">
      <h2 id="password-title">{t().changePassword}</h2>
      {/* Password managers need the name of the account. */}
      <input type="text" name="username" autocomplete="username" value={userId()} readonly hidden />
      <div class="halves">
        <div class="field">
          <label for="old">{t().passwordNow}</label>
          <input id="old" name="old" type="password" autocomplete="current-password" required />
        </div>
        <div class="field">
          <label for="new">{t().passwordNew}</label>
          <input id="new" name="new" type="password" autocomplete="new-password" required />
        </div>
      </div>
      <Problem text={problem()} />
      <div class="actions">
        <button type="submit" class="primary" disabled={isBusy()}>
          {t().changePassword}
        </button>
      </div>
    </form>
  );
}

function Sessions(props: { round: number }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [sessions, setSessions] = createSignal<Session[]>([]);
  const refresh = async () => {
    const found = await perform(() => auth.listSessions({}));
    if (found) setSessions(found.sessions);
  };
  createEffect(on(() => props.round, () => void refresh()));
  const end = async ({ name }: Session) => {
    await perform((requestId) => auth.revokeSession({ requestId, name }), t().sessionEnded);
    await refresh();
  };
  return (
    <section class="card small-card" aria-labelledby="sessions">
      <h2 id="sessions">{t().sessions}</h2>
      <ul class="rows">
        <For each={sessions()}>
          {(one) => (
            <li class="line pair-line" data-session={one.current ? "current" : "other"}>
              <span>
                <b>{one.current ? t().thisSession : t().otherSession}</b>{" "}
                <span class="quiet">{t().since(moment(ms(one.createTime), ownZone))}</span>
              </span>
              <Show when={!one.current}>
                <button
                  type="button"
                  class="small plain"
                  disabled={isBusy()}
                  onClick={() => void end(one)}
                >
                  {t().logOut}
                </button>
              </Show>
            </li>
          )}
        </For>
      </ul>
      <Problem text={problem()} />
    </section>
  );
}

function Follows() {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [followed, setFollowed] = createSignal<string[]>();
  void perform(() => inbox.getNotificationPreferences({})).then((found) => {
    if (found) setFollowed(found.preferences?.followedBranches ?? []);
  });
  const change = async (branch: string, isWanted: boolean) => {
    const others = followed()!.filter((one) => one !== branch);
    const followedBranches = isWanted ? [...others, branch] : others;
    const done = await perform(
      (requestId) => inbox.updateNotificationPreferences({ requestId, preferences: { followedBranches } }),
      t().saved,
    );
    // If the call has failed, the page shows the saved choice again.
    setFollowed(done ? followedBranches : [...followed()!]);
  };
  return (
    <Show when={followed()}>
      {(all) => (
        <fieldset class="card small-card chips">
          <legend>
            <h2>{t().announcementsOf}</h2>
          </legend>
          <For each={branches()}>
            {(branch) => (
              <label class="chip">
                <input
                  type="checkbox"
                  disabled={isBusy()}
                  checked={all().includes(branch.name)}
                  onChange={(event) => void change(branch.name, event.target.checked)}
                />
                <span>{branch.displayName}</span>
              </label>
            )}
          </For>
          <Problem text={problem()} />
        </fieldset>
      )}
    </Show>
  );
}

function Strikes() {
  const { problem, perform } = deed(() => ownZone);
  const [strikes, setStrikes] = createSignal<Strike[]>();
  void perform(() => users.listStrikes({})).then((found) => setStrikes(found?.strikes));
  return (
    <section class="card small-card" aria-labelledby="strikes">
      <h2 id="strikes">{t().strikes}</h2>
      <ul class="rows">
        <For each={strikes()} fallback={<li class="quiet">{strikes() && t().noStrikes}</li>}>
          {(strike) => (
            <li class="line pair-line">
              <span>
                <b>{t().causes[strike.cause]}</b> <span class="quiet">{moment(ms(strike.createTime), ownZone)}</span>
              </span>
              <Show when={strike.waived}>
                <span class="quiet">{t().waived}</span>
              </Show>
            </li>
          )}
        </For>
      </ul>
      <Problem text={problem()} />
    </section>
  );
}

function Data() {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [isLeaving, setLeaving] = createSignal(false);
  const name = createMemo(() => user()?.name ?? "");
  const [stored, setStored] = createSignal<ExportMyDataResponse>();
  const toggle = async () => setStored(stored() ? undefined : await perform(() => users.exportMyData({})));
  const take = async () => {
    const all = await perform(() => users.exportMyData({}));
    if (!all) return;
    download(`${userId()}.json`, "application/json", [JSON.stringify(toJson(ExportMyDataResponseSchema, all), null, 1)]);
  };
  const remove = async (event: SubmitEvent) => {
    event.preventDefault();
    const password = fieldOf(new FormData(event.currentTarget as HTMLFormElement), "password");
    if (!(await perform((requestId) => users.deleteUser({ requestId, name: name(), password })))) return;
    say(t().accountDeleted, "shown");
    forget();
    go("/seats");
  };
  return (
    <section class="card small-card" aria-labelledby="data">
      <h2 id="data">{t().myData}</h2>
      <Problem text={problem()} />
      <div class="actions">
        <button type="button" class="plain" aria-expanded={!!stored()} onClick={() => void toggle()}>
          {w().show}
        </button>
        <button type="button" class="plain" disabled={isBusy()} onClick={() => void take()}>
          {t().downloadMyData}
        </button>
        {/* Everybody can touch the screen of a kiosk. So only admins can delete its account. */}
        <Show when={!isKiosk()}>
          <button type="button" class="plain" aria-expanded={isLeaving()} onClick={() => setLeaving(!isLeaving())}>
            {t().deleteAccount}
          </button>
        </Show>
      </div>
      <Show when={isLeaving()}>
        <form class="stack" onSubmit={(event) => void remove(event)}>
          <input type="text" name="username" autocomplete="username" value={userId()} readonly hidden />
          <div class="field">
            <label for="leave-password">{t().passwordToDelete}</label>
            <input id="leave-password" name="password" type="password" autocomplete="current-password" />
            <p class="quiet">{w().withoutPassword}</p>
          </div>
          <button type="submit" class="danger" disabled={isBusy()}>
            {t().reallyDelete}
          </button>
        </form>
      </Show>
      <Show when={stored()}>{(data) => <StoredData data={data()} />}</Show>
    </section>
  );
}
