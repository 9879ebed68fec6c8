// The form for an identity provider. It sets who can log in there and which groups and roles they get. It also tests
// the connection.

import { create } from "@bufbuild/protobuf";
import { createSignal, For, Show, untrack } from "solid-js";
import { createStore, produce } from "solid-js/store";
import { Role } from "../../gen/carrel/v1/role_pb";
import { type SignInProvider, SignInProvider_Kind as Kind, SignInProviderSchema } from "../../gen/carrel/v1/settings_pb";
import { type CheckSignInProviderResponse, SignInCheck_Outcome as Outcome, SignInService } from "../../gen/carrel/v1/sign_in_pb";
import { clientOf } from "../../rpc/clients";
import { deed } from "../../rpc/deed";
import { Problem } from "../../shell/Problem";
import { fieldOf } from "../../shell/field";
import { ownZone } from "../../time";
import { t } from "../../words";
import { Branches } from "../Branches";
import { linesOf, listOf, pairsOf } from "./lists";
import { w } from "../words";

const signIn = clientOf(SignInService);

const KINDS = [Kind.OPENID_CONNECT, Kind.PROXY, Kind.LDAP, Kind.SIP2];
const ROLES = [Role.PATRON, Role.LIBRARIAN, Role.ADMIN, Role.AUDITOR, Role.KIOSK];
/** The time limit of the test. The node itself waits some time for a provider that does not answer. */
const CHECK_WITHIN_MS = 30_000;

export function ProviderCard(props: {
  provider: SignInProvider;
  isOpen: boolean;
  onOpen: (isOpen: boolean) => void;
  /** Undefined removes the provider. */
  onWant: (wanted: SignInProvider | undefined) => void;
}) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [found, setFound] = createSignal<CheckSignInProviderResponse>();
  const check = async () => {
    const provider = props.provider.name;
    setFound(await perform(() => signIn.checkSignInProvider({ provider }, { timeoutMs: CHECK_WITHIN_MS })));
  };
  return (
    <section class="card small-card" data-provider={props.provider.name} aria-label={props.provider.title}>
      <div>
        <h3>{props.provider.title}</h3>
        <p class="quiet">
          {w().kinds[props.provider.kind]}
          <Show when={props.provider.address}> · {props.provider.address}</Show>
        </p>
      </div>
      <div class="actions">
        <Show when={props.provider.kind === Kind.OPENID_CONNECT}>
          <button type="button" class="small plain" disabled={isBusy()} onClick={() => void check()}>
            {w().check}
          </button>
        </Show>
        <button
          type="button"
          class="small plain"
          aria-expanded={props.isOpen}
          onClick={() => props.onOpen(!props.isOpen)}
        >
          {t().change}
        </button>
        <button type="button" class="small plain" onClick={() => props.onWant(undefined)}>
          {w().remove}
        </button>
      </div>
      <Problem text={problem()} />
      <Show when={found()}>
        {(here) => (
          <>
            <div role="status">
              <ul class="facts-found">
                <For each={here().checks}>
                  {({ subject, outcome, detail }) => (
                    <li data-outcome={Outcome[outcome]}>
                      <b>{w().outcomes[outcome]}</b>: {subject}. <span class="quiet">{detail}</span>
                    </li>
                  )}
                </For>
              </ul>
            </div>
            <Show when={here().trialUrl}>
              <a class="button plain" href={here().trialUrl} target="_blank" rel="noopener">
                {w().trial}
              </a>
            </Show>
          </>
        )}
      </Show>
      <Show when={props.isOpen}>
        <ProviderForm provider={props.provider} onWant={(wanted) => props.onWant(wanted)} />
      </Show>
    </section>
  );
}

export function ProviderForm(props: { provider?: SignInProvider; onWant: (wanted: SignInProvider) => void }) {
  const before = untrack(() => props.provider) ?? create(SignInProviderSchema, { kind: Kind.OPENID_CONNECT });
  const [roles, setRoles] = createStore(before.roles.map(({ group, role, branches }) => ({ group, role, branches })));
  const id = (field: string) => `${before.name || "new"}-${field}`;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    const text = (field: string) => fieldOf(data, field).trim();
    const wanted = {
      name: before.name || text("name"),
      title: text("title"),
      kind: Number(text("kind")) as Kind,
      address: text("address"),
      clientId: text("client"),
      secretFile: text("secret"),
      claims: Object.fromEntries(pairsOf(text("claims"))),
      options: Object.fromEntries(pairsOf(text("options"))),
      // The names of groups in a directory contain "=", for example "cn=law,ou=groups".
      groups: pairsOf(text("groups"), true).map(([value, group]) => ({ value, group })),
      admittedGroups: listOf(text("admitted")),
      roles: roles.map((rule, index) => ({
        group: text(`group-${index}`),
        role: rule.role,
        branches: rule.role === Role.LIBRARIAN ? data.getAll(`branch-${index}`).map(String) : [],
      })),
      linksByEmail: data.has("links"),
    };
    // A node of a later release may have sent fields that this page does not know.
    props.onWant({ ...before, ...create(SignInProviderSchema, wanted) });
  };
  const Text = (field: { name: string; label: string; value: string; isNeeded?: boolean }) => (
    <div class="field">
      <label for={id(field.name)}>{field.label}</label>
      <input
        id={id(field.name)}
        name={field.name}
        value={field.value}
        required={field.isNeeded}
        autocapitalize="none"
        autocomplete="off"
        spellcheck={false}
      />
    </div>
  );
  const Lines = (field: { name: string; label: string; value: [string, string][] }) => (
    <div class="field">
      <label for={id(field.name)}>{field.label}</label>
      <textarea id={id(field.name)} name={field.name} rows="3" spellcheck={false} value={linesOf(field.value)} />
    </div>
  );
  return (
    <form class="stack particulars" onSubmit={submit}>
      <Show when={!before.name}>
        <Text name="name" label={w().shortName} value="" isNeeded />
      </Show>
      <Text name="title" label={w().buttonText} value={before.title} isNeeded />
      <div class="field">
        <label for={id("kind")}>{w().kind}</label>
        <select id={id("kind")} name="kind">
          <For each={KINDS}>
            {(kind) => (
              <option value={kind} selected={kind === before.kind}>
                {w().kinds[kind]}
              </option>
            )}
          </For>
        </select>
      </div>
      <Text name="address" label={w().address} value={before.address} />
      <Text name="client" label={w().clientId} value={before.clientId} />
      <Text name="secret" label={w().secretFile} value={before.secretFile} />
      <Text name="admitted" label={w().admittedGroups} value={before.admittedGroups.join(", ")} />
      <Lines name="groups" label={w().groupRules} value={before.groups.map(({ value, group }) => [value, group])} />
      <fieldset class="stack">
        <legend>{w().roles}</legend>
        <For each={roles} fallback={<p class="quiet">{w().noRoles}</p>}>
          {(rule, index) => (
            <div class="card small-card" data-role-rule={index()}>
              <div class="halves">
                <div class="field">
                  <label for={id(`group-${index()}`)}>{w().group}</label>
                  <input
                    id={id(`group-${index()}`)}
                    name={`group-${index()}`}
                    value={rule.group}
                    required
                    autocapitalize="none"
                    autocomplete="off"
                    onInput={(e) => setRoles(index(), "group", e.target.value)}
                  />
                </div>
                <div class="field">
                  <label for={id(`role-${index()}`)}>{t().role}</label>
                  <select id={id(`role-${index()}`)} onChange={(e) => setRoles(index(), "role", Number(e.target.value))}>
                    <For each={ROLES}>
                      {(role) => (
                        <option value={role} selected={role === rule.role}>
                          {t().roleNames[role]}
                        </option>
                      )}
                    </For>
                  </select>
                </div>
              </div>
              <Show when={rule.role === Role.LIBRARIAN}>
                <Branches name={`branch-${index()}`} chosen={rule.branches} />
              </Show>
              <div class="actions">
                <button
                  type="button"
                  class="small plain"
                  onClick={() => setRoles(produce((all) => void all.splice(index(), 1)))}
                >
                  {w().removeRole(rule.group)}
                </button>
              </div>
            </div>
          )}
        </For>
        <div class="actions">
          <button
            type="button"
            class="small plain"
            onClick={() => setRoles(roles.length, { group: "", role: Role.LIBRARIAN, branches: [] })}
          >
            {w().addRole}
          </button>
        </div>
      </fieldset>
      <label class="switch">
        <input type="checkbox" name="links" checked={before.linksByEmail} /> {w().linksByEmail}
      </label>
      <details>
        <summary>{w().more}</summary>
        <div class="stack">
          <Lines name="claims" label={w().claims} value={Object.entries(before.claims)} />
          <Lines name="options" label={w().options} value={Object.entries(before.options)} />
        </div>
      </details>
      <div class="actions">
        <button type="submit" class="primary">
          {w().review}
        </button>
      </div>
    </form>
  );
}
