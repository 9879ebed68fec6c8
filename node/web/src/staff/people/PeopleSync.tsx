// Makes the accounts follow a list of everybody who belongs to the institution now. Before that, the page shows who would
// come, change and go.

import { createSignal, For, Show } from "solid-js";
import { type SyncUsersResponse, SyncUsersResponse_Step as Step, UserService } from "../../gen/carrel/v1/user_pb";
import { clientOf } from "../../rpc/clients";
import { deed } from "../../rpc/deed";
import { lastPart } from "../../seats/places";
import { say } from "../../shell/announce";
import { Problem } from "../../shell/Problem";
import { ownZone } from "../../time";
import { t } from "../../words";
import { FileReading } from "../FileReading";
import { w } from "../words";

const users = clientOf(UserService);

/** The node reads only tables here. */
const TABLES = ".csv,.tsv,.txt,.xlsx,.ods";
const STEPS = [Step.ENDED, Step.CREATED, Step.CHANGED];

export default function PeopleSync(props: { onSync: () => void }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [file, setFile] = createSignal<{ fileName: string; content: Uint8Array<ArrayBuffer> }>();
  const [preview, setPreview] = createSignal<SyncUsersResponse>();
  const read = async (chosen: File | undefined) => {
    setPreview(undefined);
    setFile(undefined);
    if (!chosen) return;
    const next = { fileName: chosen.name, content: new Uint8Array(await chosen.arrayBuffer()) };
    const found = await perform(() => users.syncUsers({ ...next, validateOnly: true }));
    if (!found) return;
    setPreview(found);
    if (!found.faultCount) setFile(next);
  };
  const carryOut = async () => {
    if (!(await perform(() => users.syncUsers(file()!)))) return;
    say(t().imported, "shown");
    setPreview(undefined);
    props.onSync();
  };
  const count = (found: SyncUsersResponse, step: Step) =>
    ({ [Step.ENDED]: found.endedCount, [Step.CREATED]: found.createdCount, [Step.CHANGED]: found.changedCount })[
      step as Step.ENDED
    ];
  return (
    <section class="stack panel">
      <h2>{w().syncPeople}</h2>
      <p class="quiet">{w().syncMeans}</p>
      <div class="field">
        <label for="directory-file">{w().directoryFile}</label>
        <input id="directory-file" type="file" accept={TABLES} onChange={(e) => void read(e.target.files?.[0])} />
      </div>
      <Problem text={problem()} />
      <FileReading file={preview()} />
      <Show when={file() && preview()}>
        {(found) => (
          <>
            <For each={STEPS.filter((step) => count(found(), step))}>
              {(step) => (
                <div data-step={Step[step]}>
                  <h3>{w().syncSteps[step]?.(count(found(), step))}</h3>
                  <p class="differences">
                    {found()
                      .people.filter((one) => one.step === step)
                      .map((one) => lastPart(one.user) + (one.lostReservationCount ? w().loses(one.lostReservationCount) : ""))
                      .join(", ")}
                  </p>
                </div>
              )}
            </For>
            <For each={found().refused}>
              {(one) => (
                <p>
                  {lastPart(one.user)}: {one.message}
                </p>
              )}
            </For>
            <Show
              when={found().endedCount + found().createdCount + found().changedCount}
              fallback={<p role="status">{w().noChanges}</p>}
            >
              <button type="button" class="danger" disabled={isBusy()} onClick={() => void carryOut()}>
                {t().doImport}
              </button>
            </Show>
          </>
        )}
      </Show>
    </section>
  );
}
