// Export and import of the catalogue. Before an import, the page shows what it would change.

import { toJson } from "@bufbuild/protobuf";
import { createSignal, For, Show } from "solid-js";
import {
  type Catalog,
  CatalogSchema,
  CatalogService,
  type ImportCatalogResponse,
  type ReadCatalogFileResponse,
} from "../../gen/carrel/v1/catalog_pb";
import { clientOf } from "../../rpc/clients";
import { refreshPlaces } from "../../seats/places";
import { Problem } from "../../shell/Problem";
import { download } from "../../shell/download";
import { ownZone } from "../../time";
import { t } from "../../words";
import { deed } from "../../rpc/deed";
import { Effect, saveAsSeen } from "../Effect";
import { FileReading, FILES } from "../FileReading";

const catalog = clientOf(CatalogService);

/** The page lists at most this many differences, and gives only the number of the others. */
const SHOWN_MAX = 40;

interface Difference {
  kind: "added" | "removed" | "changed";
  what: string;
}

/** A line in the list of differences. New or removed seats of the same area share one line. */
interface Line extends Difference {
  seats: string[];
}

interface Preview {
  wanted: Catalog;
  revision: bigint;
  differences: Difference[];
  outcome: ImportCatalogResponse;
}

/** Returns the parts of a catalogue by name, each without the parts that it contains. */
function parts(whole: Catalog): Map<string, string> {
  const found = new Map<string, string>();
  const { policies = [], branches = [] } = toJson(CatalogSchema, whole) as { [key: string]: { id: string }[] };
  for (const policy of policies) found.set(`policies/${policy.id}`, JSON.stringify(policy));
  for (const branch of branches as { id: string; areas?: { id: string; seats?: { id: string }[] }[] }[]) {
    const { areas = [], ...alone } = branch;
    found.set(branch.id, JSON.stringify(alone));
    for (const { seats = [], ...area } of areas) {
      found.set(`${branch.id}/${area.id}`, JSON.stringify(area));
      for (const seat of seats) found.set(`${branch.id}/${area.id}/${seat.id}`, JSON.stringify(seat));
    }
  }
  return found;
}

export function differences(before: Catalog, after: Catalog): Difference[] {
  const [old, wanted] = [parts(before), parts(after)];
  const gone = [...old.keys()].filter((what) => !wanted.has(what));
  const news = [...wanted].filter(([what, said]) => old.get(what) !== said);
  return [
    ...gone.map((what): Difference => ({ kind: "removed", what })),
    ...news.map(([what]): Difference => ({ kind: old.has(what) ? "changed" : "added", what })),
  ];
}

/** Combines differences into lines. New and removed seats come first, so that nobody overlooks a lost seat. */
function lines(all: Difference[]): Line[] {
  const areas = new Map<string, Line>();
  const alone: Line[] = [];
  for (const { kind, what } of all) {
    const [branch, area, seat] = what.split("/");
    if (!seat || kind === "changed") {
      alone.push({ kind, what, seats: [] });
      continue;
    }
    const line = areas.get(`${kind} ${branch}/${area}`) ?? { kind, what: `${branch}/${area}`, seats: [] };
    line.seats.push(seat);
    areas.set(`${kind} ${branch}/${area}`, line);
  }
  const isChange = ({ kind }: Line) => kind === "changed";
  return [...areas.values(), ...alone.filter((line) => !isChange(line)), ...alone.filter(isChange)];
}

/**
 * Returns the request for an import. The page's catalogue always includes the rules for groups, so the import removes
 * rules that are missing in it.
 */
function replacement(catalog: Catalog, expectedRevision: bigint) {
  return { catalog, expectedRevision, withGroupRules: true };
}

export default function Catalogue() {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [file, setFile] = createSignal<ReadCatalogFileResponse>();
  const [preview, setPreview] = createSignal<Preview>();
  const take = async () => {
    const answer = await perform(() => catalog.exportCatalog({ withFile: true }));
    if (answer) download(`catalogue-${answer.revision}.yaml`, "application/yaml", [answer.file]);
  };
  const read = async (chosen: File | undefined) => {
    setPreview(undefined);
    setFile(undefined);
    if (!chosen) return;
    // The node reads the file, as it does for the command line. The page sends the bytes unchanged, in any encoding.
    const content = new Uint8Array(await chosen.arrayBuffer());
    const found = await perform(() => catalog.readCatalogFile({ fileName: chosen.name, content }));
    setFile(found);
    if (!found?.catalog) return;
    const { catalog: wanted, revision } = found;
    await perform(() => look(wanted, revision));
  };
  /** Shows what the import would change. The node refuses the import if the catalogue has changed since then. */
  const look = async (wanted: Catalog, revision: bigint) => {
    const { catalog: now } = await catalog.exportCatalog({});
    const outcome = await catalog.importCatalog({ ...replacement(wanted, revision), validateOnly: true });
    setPreview({ wanted, revision, differences: differences(now!, wanted), outcome });
  };
  const carryOut = async () => {
    const { wanted, revision: expectedRevision, outcome } = preview()!;
    const change = { ...replacement(wanted, expectedRevision), expectedEffect: outcome.effect?.digest };
    const save = (requestId: string) =>
      saveAsSeen(
        () => catalog.importCatalog({ requestId, ...change }),
        () => look(wanted, expectedRevision),
      );
    if (!(await perform(save, t().imported))) return;
    setPreview(undefined);
    void refreshPlaces();
  };
  const count = (kind: Difference["kind"]) => preview()!.differences.filter((one) => one.kind === kind).length;
  const shownMax = () => preview()!.differences.length - count("changed") + SHOWN_MAX;
  return (
    <section class="stack panel">
      <h2>{t().desk.catalogue}</h2>
      <div class="actions">
        <button type="button" class="plain" disabled={isBusy()} onClick={() => void take()}>
          {t().download}
        </button>
      </div>
      <div class="field">
        <label for="catalogue-file">{t().importFile}</label>
        <input
          id="catalogue-file"
          type="file"
          accept={FILES}
          onChange={(e) => void read(e.target.files?.[0])}
        />
      </div>
      <Problem text={problem()} />
      <FileReading file={file()} />
      <Show when={preview()}>
        {(here) => (
          <>
            <p class="verdict" role="status">
              {t().importMeans(count("added"), count("changed"), count("removed"))}{" "}
              {t().importTakes(here().outcome.displacedCount, here().outcome.movedCount)}
            </p>
            <Effect effect={here().outcome.effect} />
            <ul class="differences" tabindex="0">
              <For each={lines(here().differences).slice(0, shownMax())}>
                {(one) => (
                  <li class={one.kind}>
                    {t().differences[one.kind]} <code>{one.what}</code>
                    <Show when={one.seats.length}>: {one.seats.join(", ")}</Show>
                  </li>
                )}
              </For>
              <Show when={count("changed") > SHOWN_MAX}>
                <li>{t().andMore(count("changed") - SHOWN_MAX)}</li>
              </Show>
            </ul>
            <button type="button" class="danger" disabled={isBusy()} onClick={() => void carryOut()}>
              {t().doImport}
            </button>
          </>
        )}
      </Show>
    </section>
  );
}
