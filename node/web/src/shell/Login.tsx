// The log-in dialog. It opens when an action needs a user.

import { createSignal, Show } from "solid-js";
import { AuthService } from "../gen/carrel/v1/auth_pb";
import { SignInService } from "../gen/carrel/v1/sign_in_pb";
import { mayRegister } from "../institution";
import { clientOf } from "../rpc/clients";
import { go, path } from "../route";
import { change } from "../rpc/link";
import { refusalOf } from "../rpc/refusal";
import { Ways } from "../login/Ways";
import { w } from "../login/words";
import { endLogin, logIn, loginFor } from "../session";
import { ownZone } from "../time";
import { t } from "../words";
import { inWords } from "../words/refusals";
import { fieldOf } from "./field";
import { Problem } from "./Problem";
import { Sheet } from "./Sheet";

const auth = clientOf(AuthService);
const signIn = clientOf(SignInService);

export default function Login() {
  const [isNew, setNew] = createSignal(false);
  const [isBusy, setBusy] = createSignal(false);
  const [problem, setProblem] = createSignal("");
  /** True if the password is right and the account also needs a one-time code. */
  const [needsCode, setNeedsCode] = createSignal(false);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const who = { userId: fieldOf(form, "name").trim().toLowerCase(), password: fieldOf(form, "password") };
    const code = fieldOf(form, "code");
    setBusy(true);
    setProblem("");
    try {
      if (isNew()) await change((requestId) => auth.register({ requestId, ...who }));
      await logIn(() => (code ? signIn.loginWithCode({ ...who, code }) : auth.login(who)));
      setNeedsCode(false);
      const then = loginFor();
      endLogin();
      then?.();
    } catch (error) {
      const refusal = refusalOf(error);
      if (refusal.reason === "CODE_NEEDED") setNeedsCode(true);
      else setProblem(refusal.reason === "CODE_INVALID" ? w().codeWrong : inWords(refusal, ownZone));
    } finally {
      setBusy(false);
    }
  };
  return (
    <Sheet title={isNew() ? t().newAccount : t().logIn} onClose={endLogin}>
      <Ways to={path()}>
        <form class="stack" onSubmit={(event) => void submit(event)}>
          <div class="field">
            <label for="name">{t().name}</label>
            <input
              id="name"
              name="name"
              autocomplete="username"
              autocapitalize="none"
              spellcheck={false}
              required
              autofocus
            />
          </div>
          <div class="field">
            <label for="password">{t().password}</label>
            <input
              id="password"
              name="password"
              type="password"
              autocomplete={isNew() ? "new-password" : "current-password"}
              required
            />
          </div>
          <Show when={needsCode()}>
            <div class="field">
              <label for="code">{w().code}</label>
              <input id="code" name="code" inputmode="numeric" autocomplete="one-time-code" required autofocus />
            </div>
          </Show>
          <Problem text={problem()} />
          <button type="submit" class="primary" disabled={isBusy()}>
            {isBusy() ? t().aMoment : isNew() ? t().createAccount : t().logIn}
          </button>
          <Show when={mayRegister() || isNew()}>
            <button type="button" class="plain" onClick={() => setNew(!isNew())}>
              {isNew() ? t().haveAccount : t().noAccount}
            </button>
          </Show>
          <Show when={!isNew()}>
            <button
              type="button"
              class="plain"
              onClick={() => {
                endLogin();
                go("/newPassword");
              }}
            >
              {w().forgotPassword}
            </button>
          </Show>
        </form>
      </Ways>
    </Sheet>
  );
}
