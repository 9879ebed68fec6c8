// The settings of the institution. The page shows the effect of a change before it is saved. Changes can be undone.

import { createSignal, For, onMount, Show } from "solid-js";
import {
  type ListSettingsRevisionsResponse_Revision as Revision,
  type Settings,
  Settings_Circle as Circle,
  Settings_FirstWeekday as FirstWeekday,
  type SettingChange,
  SettingsService,
  type SignInProvider,
} from "../../gen/carrel/v1/settings_pb";
import { noteInstitution } from "../../institution";
import { clientOf } from "../../rpc/clients";
import { deed } from "../../rpc/deed";
import { Problem } from "../../shell/Problem";
import { Sheet } from "../../shell/Sheet";
import { fieldOf } from "../../shell/field";
import { moment, ms, ownZone } from "../../time";
import { t } from "../../words";
import { AppearanceFields, appearanceIn } from "./Appearance";
import { LimitFields, limitsIn } from "./Limits";
import { ProviderCard, ProviderForm } from "./Providers";
import { forgetsSooner, RetentionFields, retentionIn } from "./Retention";
import { listOf } from "./lists";
import { w } from "../words";

const service = clientOf(SettingsService);

const WEEKDAYS = [
  [FirstWeekday.MONDAY, "monday"],
  [FirstWeekday.SATURDAY, "saturday"],
  [FirstWeekday.SUNDAY, "sunday"],
] as const;

/** The wanted settings: new ones, or those of an earlier revision. */
type Wanted = { settings: Settings } | { restoreRevision: bigint };

export default function InstitutionSettings() {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [known, setKnown] = createSignal<{ settings: Settings; revision: bigint }>();
  const [revisions, setRevisions] = createSignal<Revision[]>([]);
  const [review, setReview] = createSignal<{ wanted: Wanted; changes: SettingChange[]; forgets: boolean }>();
  /** The short name of the provider whose form is open. A new one has none yet. */
  const [open, setOpen] = createSignal<string>();

  const load = async () => {
    const found = await perform(() => Promise.all([service.getSettings({}), service.listSettingsRevisions({})]));
    if (!found) return;
    const [{ settings, revision }, { revisions }] = found;
    if (settings) {
      setKnown({ settings, revision });
      noteInstitution(settings);
    }
    setRevisions(revisions);
  };
  const update = (wanted: Wanted, requestId: string, validateOnly: boolean) =>
    service.updateSettings({ ...wanted, requestId, expectedRevision: known()!.revision, validateOnly });
  const propose = async (wanted: Wanted) => {
    const outcome = await perform((requestId) => update(wanted, requestId, true));
    if (!outcome) return;
    // An earlier revision may have shorter periods, too.
    const next = "settings" in wanted ? wanted : await perform(() => service.getSettings({ revision: wanted.restoreRevision }));
    if (!next) return;
    const forgets = forgetsSooner(known()!.settings.retention, next.settings?.retention);
    setReview({ wanted, changes: outcome.changes, forgets });
  };
  const save = async () => {
    const { wanted } = review()!;
    const isBack = "restoreRevision" in wanted;
    if (!(await perform((requestId) => update(wanted, requestId, false), isBack ? w().restored : t().saved))) return;
    setReview(undefined);
    setOpen(undefined);
    await load();
  };
  const proposeGeneral = (event: SubmitEvent) => {
    event.preventDefault();
    const data = new FormData(event.currentTarget as HTMLFormElement);
    const general = {
      libraryName: fieldOf(data, "name").trim(),
      pageAddress: fieldOf(data, "address").trim(),
      idleMinutes: Number(fieldOf(data, "idle")),
      trustedDomains: listOf(fieldOf(data, "domains")),
      accountsShownTo: data.has("staff-see") ? Circle.STAFF : Circle.UNSPECIFIED,
      patronsWriteTo: data.has("staff-read") ? Circle.STAFF : Circle.UNSPECIFIED,
      closedRegistration: data.has("closed-registration"),
      allowedOrigins: listOf(fieldOf(data, "origins")),
      firstWeekday: Number(fieldOf(data, "weekday")),
      appearance: appearanceIn(data),
      limits: limitsIn(data),
      retention: retentionIn(data, known()!.settings.retention),
    };
    // The call replaces all settings. So it must repeat those that this form does not show.
    void propose({ settings: { ...known()!.settings, ...general } });
  };
  /** Proposes settings in which the provider of this name is replaced or removed. A new provider comes last. */
  const proposeProvider = (name: string, wanted: SignInProvider | undefined) => {
    const { settings } = known()!;
    const isKnown = settings.providers.some((one) => one.name === name);
    const kept = settings.providers.flatMap((one) => (one.name === name ? (wanted ?? []) : one));
    void propose({ settings: { ...settings, providers: isKnown || !wanted ? kept : [...kept, wanted] } });
  };
  onMount(() => void load());

  return (
    <div class="panels">
      {/* While the dialog is open, it shows the problem itself. */}
      <Problem text={review() ? "" : problem()} />
      <Show when={known()} keyed>
        {({ settings }) => (
          <>
            <form class="stack panel" onSubmit={proposeGeneral}>
              <h2>{w().institution}</h2>
              <div class="field">
                <label for="library-name">{w().libraryName}</label>
                <input id="library-name" name="name" value={settings.libraryName} autocomplete="off" />
              </div>
              <div class="field">
                <label for="page-address">{w().pageAddress}</label>
                <input id="page-address" name="address" type="url" value={settings.pageAddress} autocomplete="off" />
              </div>
              <div class="field">
                <label for="idle">{w().idleMinutes}</label>
                <input id="idle" name="idle" type="number" min="0" max="10080" value={settings.idleMinutes} required />
              </div>
              <div class="field">
                <label for="domains">{w().trustedDomains}</label>
                <input id="domains" name="domains" value={settings.trustedDomains.join(", ")} autocomplete="off" />
              </div>
              <label class="switch">
                <input type="checkbox" name="staff-see" checked={settings.accountsShownTo === Circle.STAFF} />{" "}
                {w().staffSeePeople}
              </label>
              <label class="switch">
                <input type="checkbox" name="staff-read" checked={settings.patronsWriteTo === Circle.STAFF} />{" "}
                {w().patronsWriteToStaff}
              </label>
              <label class="switch">
                <input type="checkbox" name="closed-registration" checked={settings.closedRegistration} />{" "}
                {w().closedRegistration}
              </label>
              <div class="field">
                <label for="origins">{w().allowedOrigins}</label>
                <textarea
                  id="origins"
                  name="origins"
                  rows="3"
                  placeholder="https://library.example.org"
                  value={settings.allowedOrigins.join("\n")}
                />
              </div>
              <div class="field">
                <label for="weekday">{w().firstWeekday}</label>
                <select id="weekday" name="weekday">
                  <For each={WEEKDAYS}>
                    {([day, name]) => (
                      <option value={day} selected={day === (settings.firstWeekday || FirstWeekday.MONDAY)}>
                        {w()[name]}
                      </option>
                    )}
                  </For>
                </select>
              </div>
              <AppearanceFields appearance={settings.appearance} />
              <LimitFields limits={settings.limits} />
              <RetentionFields retention={settings.retention} />
              <div class="actions">
                <button type="submit" class="primary" disabled={isBusy()}>
                  {w().review}
                </button>
              </div>
            </form>
            <section class="stack panel" aria-labelledby="providers">
              <h2 id="providers">{w().providers}</h2>
              <For each={settings.providers} fallback={<p class="quiet">{w().noProviders}</p>}>
                {(provider) => (
                  <ProviderCard
                    provider={provider}
                    isOpen={open() === provider.name}
                    onOpen={(isOpen) => setOpen(isOpen ? provider.name : undefined)}
                    onWant={(wanted) => proposeProvider(provider.name, wanted)}
                  />
                )}
              </For>
              <div class="actions">
                <button
                  type="button"
                  class="plain"
                  aria-expanded={open() === ""}
                  onClick={() => setOpen(open() === "" ? undefined : "")}
                >
                  {w().addProvider}
                </button>
              </div>
              <Show when={open() === ""}>
                <section class="card small-card" aria-labelledby="new-provider">
                  <h3 id="new-provider">{w().newProvider}</h3>
                  <ProviderForm onWant={(wanted) => proposeProvider("", wanted)} />
                </section>
              </Show>
            </section>
          </>
        )}
      </Show>
      <Show when={revisions().length}>
        <section class="stack panel" aria-labelledby="history">
          <h2 id="history">{w().history}</h2>
          <ol class="feed audit">
            <For each={revisions()}>
              {(one, index) => (
                <li data-revision={String(one.revision)}>
                  <time>{moment(ms(one.time), ownZone)}</time>
                  <div>
                    <p class="quiet">{authorOf(one)}</p>
                    <Changes changes={one.changes} />
                    <Show when={index() > 0}>
                      <button
                        type="button"
                        class="small plain"
                        disabled={isBusy()}
                        onClick={() => void propose({ restoreRevision: one.revision })}
                      >
                        {w().restore}
                      </button>
                    </Show>
                  </div>
                </li>
              )}
            </For>
          </ol>
        </section>
      </Show>
      <Show when={review()}>
        {(here) => (
          <Sheet title={w().reviewTitle} onClose={() => setReview(undefined)}>
            <Show when={here().changes.length} fallback={<p>{w().noChanges}</p>}>
              <Changes changes={here().changes} />
              <Show when={here().forgets}>
                <p class="verdict">{w().retentionWarning}</p>
              </Show>
              <Problem text={problem()} />
              <button type="button" class="primary" disabled={isBusy()} onClick={() => void save()}>
                {t().save}
              </button>
            </Show>
          </Sheet>
        )}
      </Show>
    </div>
  );
}

const authorOf = ({ author }: Revision) =>
  author === "configuration" ? w().configuration : author.replace("users/", "");

/** A list of changed settings with their old and new values. The names of the fields are those in a settings file. */
function Changes(props: { changes: SettingChange[] }) {
  return (
    <For each={props.changes}>
      {({ field, before, after }) => (
        <p class="change">
          <code>{field}</code>: {before || w().nothing} → {after || w().removed}
        </p>
      )}
    </For>
  );
}
