// The tokens with which programs log in. The page shows a token only once, when it is created.

import { createSignal, For, onMount, Show } from "solid-js";
import { Role } from "../../gen/carrel/v1/role_pb";
import { Scope, type Token, TokenService } from "../../gen/carrel/v1/token_pb";
import { clientOf } from "../../rpc/clients";
import { deed } from "../../rpc/deed";
import { Problem } from "../../shell/Problem";
import { Secret } from "../../shell/Secret";
import { fieldOf } from "../../shell/field";
import { at, DAY, dayOf, moment, ms, now, ownZone } from "../../time";
import { t } from "../../words";
import { Branches } from "../Branches";
import { w } from "../words";

const service = clientOf(TokenService);

const ROLES = [Role.PATRON, Role.LIBRARIAN, Role.ADMIN, Role.AUDITOR, Role.KIOSK];
/** The scopes to choose from. Every token can also read. */
const SCOPES = [Scope.BOOK, Scope.STAFF, Scope.ADMIN];

export default function Tokens() {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [tokens, setTokens] = createSignal<Token[]>();
  const [fresh, setFresh] = createSignal("");
  const [role, setRole] = createSignal(Role.UNSPECIFIED);
  const load = async () => {
    const found = await perform(() => service.listTokens({}));
    if (found) setTokens([...found.tokens].sort((a, b) => ms(b.createTime) - ms(a.createTime)));
  };
  const make = async (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const data = new FormData(form);
    const wanted = {
      userId: fieldOf(data, "account").trim().toLowerCase(),
      title: fieldOf(data, "purpose").trim(),
      role: role(),
      branches: role() === Role.LIBRARIAN ? data.getAll("branch").map(String) : [],
      scopes: [Scope.READ, ...data.getAll("scope").map(Number)],
      expireTime: at(now() + Number(fieldOf(data, "days")) * DAY),
    };
    setFresh("");
    const answer = await perform(() => service.createToken(wanted), w().tokenOnce);
    if (!answer) return;
    setFresh(answer.token);
    form.reset();
    setRole(Role.UNSPECIFIED);
    await load();
  };
  onMount(() => void load());
  return (
    <div class="panels">
      <section class="stack panel" aria-labelledby="tokens">
        <div>
          <h2 id="tokens">{w().tokens}</h2>
          <p class="quiet">{w().tokensMean}</p>
        </div>
        <Show when={tokens()}>
          <For each={tokens()} fallback={<p class="quiet">{w().noTokens}</p>}>
            {(token) => <TokenCard token={token} onRevoke={() => void load()} />}
          </For>
        </Show>
      </section>
      <section class="stack panel" aria-labelledby="new-token">
        <h2 id="new-token">{w().newToken}</h2>
        <form class="stack" onSubmit={(event) => void make(event)}>
          <div class="field">
            <label for="token-account">{w().account}</label>
            <input id="token-account" name="account" autocapitalize="none" autocomplete="off" required />
          </div>
          <div class="field">
            <label for="token-purpose">{w().purpose}</label>
            <input id="token-purpose" name="purpose" maxlength="200" autocomplete="off" required />
          </div>
          <div class="field">
            <label for="token-role">{t().role}</label>
            <select id="token-role" onChange={(e) => setRole(Number(e.target.value))}>
              <option value={Role.UNSPECIFIED}>{w().roleAsItIs}</option>
              <For each={ROLES}>{(one) => <option value={one}>{t().roleNames[one]}</option>}</For>
            </select>
          </div>
          <Show when={role() === Role.LIBRARIAN}>
            <Branches name="branch" chosen={[]} />
          </Show>
          <fieldset class="chips">
            <legend>{w().scopes}</legend>
            <label class="chip">
              <input type="checkbox" checked disabled />
              <span>{w().scopeNames[Scope.READ]}</span>
            </label>
            <For each={SCOPES}>
              {(scope) => (
                <label class="chip">
                  <input type="checkbox" name="scope" value={scope} />
                  <span>{w().scopeNames[scope]}</span>
                </label>
              )}
            </For>
          </fieldset>
          <div class="field">
            <label for="token-days">{w().days}</label>
            <input id="token-days" name="days" type="number" min="1" max="730" value="365" required />
          </div>
          <Problem text={problem()} />
          <div class="actions">
            <button type="submit" class="primary" disabled={isBusy()}>
              {w().createToken}
            </button>
          </div>
        </form>
        <Show when={fresh()}>
          <Secret id="fresh-token" label={w().tokenOnce} value={fresh()} />
        </Show>
      </section>
    </div>
  );
}

function TokenCard(props: { token: Token; onRevoke: () => void }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [isAsking, setAsking] = createSignal(false);
  const end = () => ms(props.token.expireTime);
  const lastUse = () => ms(props.token.lastUseTime);
  const revoke = async () => {
    const { name } = props.token;
    if (await perform((requestId) => service.revokeToken({ requestId, name }), w().revoked)) props.onRevoke();
  };
  return (
    <section class="card small-card" data-token={props.token.name} aria-label={props.token.title}>
      <header>
        <div>
          <h3>{props.token.title}</h3>
          <p class="quiet">
            {props.token.user.replace("users/", "")} · {props.token.scopes.map((one) => w().scopeNames[one]).join(", ")}
          </p>
          <p class="quiet">
            {lastUse() ? w().lastUsed(moment(lastUse(), ownZone)) : w().neverUsed} ·{" "}
            {(end() > now() ? w().ends : w().ended)(dayOf(end(), ownZone))}
          </p>
        </div>
        <button type="button" class="small plain" aria-expanded={isAsking()} onClick={() => setAsking(!isAsking())}>
          {w().revoke}
        </button>
      </header>
      <Show when={isAsking()}>
        <p role="alert">{w().revokeMeans(props.token.title)}</p>
        <div class="actions">
          <button type="button" class="small danger" disabled={isBusy()} onClick={() => void revoke()}>
            {w().reallyRevoke}
          </button>
        </div>
      </Show>
      <Problem text={problem()} />
    </section>
  );
}
