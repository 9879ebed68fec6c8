// Creates accounts from a file. Before that, the page shows the names of the new accounts.

import { toBinary } from "@bufbuild/protobuf";
import { createSignal, Show } from "solid-js";
import {
  type ImportUsersRequest_User as NewUser,
  ImportUsersRequest_UserSchema as NewUserSchema,
  type ReadUserFileResponse,
  UserService,
} from "../../gen/carrel/v1/user_pb";
import { clientOf } from "../../rpc/clients";
import { deed } from "../../rpc/deed";
import { say } from "../../shell/announce";
import { Problem } from "../../shell/Problem";
import { ownZone } from "../../time";
import { t } from "../../words";
import { FileReading, FILES } from "../FileReading";

const users = clientOf(UserService);

/** The limits for the accounts in one request. A message can have 256 KiB. */
const BATCH_MAX = 1_000;
const BATCH_BYTES_MAX = 240 * 1024;
/** The bytes for the tag and the length of each account in a request. */
const FRAME_BYTES = 8;

/** Divides the accounts into as few requests as possible, in the order of the file. */
function batchesOf(people: NewUser[]): NewUser[][] {
  const batches: NewUser[][] = [];
  let bytes = Infinity;
  for (const person of people) {
    const more = toBinary(NewUserSchema, person).length + FRAME_BYTES;
    const last = batches.at(-1);
    if (last && last.length < BATCH_MAX && bytes + more <= BATCH_BYTES_MAX) {
      last.push(person);
      bytes += more;
    } else {
      batches.push([person]);
      bytes = more;
    }
  }
  return batches;
}

export default function PeopleImport(props: { onImport: () => void }) {
  const { isBusy, problem, perform } = deed(() => ownZone);
  const [file, setFile] = createSignal<ReadUserFileResponse>();
  /** The names of the new accounts, and the number of accounts that exist already. */
  const [preview, setPreview] = createSignal<{ created: string[]; existing: number }>();
  /** Sends all accounts. Returns the names that existed before, or undefined if a request was refused. */
  const send = async (validateOnly: boolean) => {
    const existing = new Set<string>();
    for (const batch of batchesOf(file()!.users)) {
      const done = await perform((requestId) => users.importUsers({ requestId, users: batch, validateOnly }));
      if (!done) return undefined;
      for (const name of done.existingUsers) existing.add(name.replace("users/", "").toLowerCase());
    }
    return existing;
  };
  const read = async (chosen: File | undefined) => {
    setPreview(undefined);
    setFile(undefined);
    if (!chosen) return;
    // The node reads the file, as it does for the command line. The page sends the bytes unchanged, in any encoding.
    const content = new Uint8Array(await chosen.arrayBuffer());
    const found = await perform(() => users.readUserFile({ fileName: chosen.name, content }));
    setFile(found);
    if (!found?.users.length) return;
    const existing = await send(true);
    if (!existing || file() !== found) return;
    const created = found.users.map((one) => one.userId).filter((id) => !existing.has(id.toLowerCase()));
    setPreview({ created, existing: existing.size });
  };
  const carryOut = async () => {
    // If a request is refused, the next attempt creates the missing accounts.
    if (!(await send(false))) return;
    say(t().imported, "shown");
    setPreview(undefined);
    props.onImport();
  };
  return (
    <section class="stack panel">
      <h2>{t().importPeople}</h2>
      <div class="field">
        <label for="people-file">{t().peopleFile}</label>
        <input id="people-file" type="file" accept={FILES} onChange={(e) => void read(e.target.files?.[0])} />
      </div>
      <Problem text={problem()} />
      <FileReading file={file()} />
      <Show when={preview()}>
        {(here) => (
          <>
            <p class="verdict" role="status">
              {t().peopleMeans(here().created.length, here().existing)}
            </p>
            <Show when={here().created.length}>
              <p class="differences">{here().created.join(", ")}</p>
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
