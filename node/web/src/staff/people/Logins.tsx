// Gives a person another login: by a new name for the account, or by a merge with their other account.

import { createSignal, createUniqueId, Show } from "solid-js";
import type { User } from "../../gen/carrel/v1/account_pb";
import { UserService } from "../../gen/carrel/v1/user_pb";
import { clientOf } from "../../rpc/clients";
import { deed } from "../../rpc/deed";
import { lastPart } from "../../seats/places";
import { refreshSession, user } from "../../session";
import { Problem } from "../../shell/Problem";
import { say } from "../../shell/announce";
import { fieldOf } from "../../shell/field";
import { ownZone } from "../../time";
import { t } from "../../words";
import { inWords } from "../../words/refusals";
import { w } from "../words";

const users = clientOf(UserService);

interface LoginProps {
  user: User;
  /** Receives the login that the person has from now on. */
  onMove: (login: string) => void;
}

export function Logins(props: LoginProps) {
  const [open, setOpen] = createSignal<"rename" | "merge">();
  const toggle = (form: "rename" | "merge") => setOpen(open() === form ? undefined : form);
  return (
    <div class="stack">
      <div class="actions">
        <button type="button" class="small plain" aria-expanded={open() === "rename"} onClick={() => toggle("rename")}>
          {w().rename}
        </button>
        <Show when={props.user.name !== user()?.name}>
          <button type="button" class="small plain" aria-expanded={open() === "merge"} onClick={() => toggle("merge")}>
            {w().merge}
          </button>
        </Show>
      </div>
      <Show when={open() === "rename"}>
        <Rename {...props} />
      </Show>
      <Show when={open() === "merge"}>
        <Merge {...props} />
      </Show>
    </div>
  );
}

function LoginField(props: { label: string; isLocked: boolean }) {
  const id = createUniqueId();
  return (
    <div class="field">
      <label for={id}>{props.label}</label>
      <input id={id} name="login" readonly={props.isLocked} autocapitalize="none" autocomplete="off" required />
    </div>
  );
}

const loginIn = (event: SubmitEvent) =>
  fieldOf(new FormData(event.currentTarget as HTMLFormElement), "login").trim().toLowerCase();

function Rename(props: LoginProps) {
  const { isBusy, problem, setProblem, perform } = deed(() => ownZone);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const [userId, newUserId] = [lastPart(props.user.name), loginIn(event)];
    if (!newUserId) return;
    const answer = await perform((requestId) => users.updateUsers({ requestId, updates: [{ userId, newUserId }] }));
    if (!answer) return;
    // The call succeeds even if the node refuses one of its updates.
    const [refused] = answer.refused;
    if (refused) {
      setProblem(inWords({ ...refused, metadata: {} }, ownZone));
      return;
    }
    say(w().renamed(userId, newUserId), "shown");
    if (props.user.name === user()?.name) void refreshSession();
    props.onMove(newUserId);
  };
  return (
    <form class="stack" onSubmit={(event) => void submit(event)}>
      <LoginField label={w().newLogin} isLocked={isBusy()} />
      <p class="quiet">{w().renameMeans}</p>
      <Problem text={problem()} />
      <div class="actions">
        <button type="submit" class="small primary" disabled={isBusy()}>
          {w().doRename}
        </button>
      </div>
    </form>
  );
}

const fullName = ({ name, displayName }: User) => (displayName ? `${lastPart(name)} (${displayName})` : lastPart(name));

function Merge(props: LoginProps) {
  const { isBusy, problem, perform } = deed(
    () => ownZone,
    () => ({ OWN_OVERLAP: w().mergeOverlaps }),
  );
  /** The account that stays, once a dry run has succeeded. */
  const [target, setTarget] = createSignal<User>();
  const check = async (event: SubmitEvent) => {
    event.preventDefault();
    const wanted = { name: props.user.name, target: `users/${loginIn(event)}`, validateOnly: true };
    setTarget((await perform((requestId) => users.mergeUsers({ requestId, ...wanted })))?.user);
  };
  const merge = async (stays: User) => {
    const wanted = { name: props.user.name, target: stays.name };
    const answer = await perform((requestId) => users.mergeUsers({ requestId, ...wanted }), w().merged);
    setTarget(undefined);
    if (answer) props.onMove(lastPart(stays.name));
  };
  return (
    <form class="stack" onSubmit={(event) => void check(event)} onInput={() => setTarget(undefined)}>
      <LoginField label={w().mergeTarget} isLocked={isBusy()} />
      <div class="actions">
        <button type="submit" class="small primary" disabled={isBusy()}>
          {t().whatWouldHappen}
        </button>
      </div>
      <Problem text={problem()} />
      <Show when={target()}>
        {(stays) => (
          <>
            <p class="verdict" role="alert">
              {w().mergeMeans(fullName(props.user), fullName(stays()))}
            </p>
            <div class="actions">
              <button type="button" class="small danger" disabled={isBusy()} onClick={() => void merge(stays())}>
                {w().reallyMerge}
              </button>
            </div>
          </>
        )}
      </Show>
    </form>
  );
}
