// Clients that are generated from a node's OpenAPI description, and test programs by others, tried against a real cluster.

import { execFile } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { openLibrary } from "../web/tests/library.js";

const here = dirname(fileURLToPath(import.meta.url));
/** Folders with the generators and the compilers. */
const tools = [join(process.env.PYTHON_TOOLS, "bin"), join(here, "node_modules/.bin")];

let library;
/** The token of a program that may do everything. */
let token;
before(async () => {
  library = await openLibrary();
  const admin = await library.call(null, "sessions", { userId: "admin", password: library.password("admin") });
  const expireTime = new Date(Date.now() + 86_400_000).toISOString();
  const wanted = { userId: "judge", title: "Tests", role: "ROLE_ADMIN", scopes: ["SCOPE_BOOK", "SCOPE_STAFF", "SCOPE_ADMIN"], expireTime };
  ({ token } = await library.call(admin.sessionToken, "tokens", wanted));
});
after(() => library?.close());

/** Empties the folder for the client in a language, and returns a function that runs a command beside it. */
function workshop(language) {
  const folder = join(here, language);
  const generated = join(folder, "generated");
  rmSync(generated, { recursive: true, force: true });
  mkdirSync(generated);
  const env = {
    ...process.env,
    CARREL_URL: library.url,
    CARREL_PASSWORD: library.password("patron"),
    CARREL_TOKEN: token,
    MYPYPATH: generated,
    PYTHONPATH: generated,
    PATH: [...tools, process.env.PATH].join(delimiter),
  };
  return async (/** @type {string} */ command) => {
    const [program, ...args] = command.split(" ");
    try {
      return (await promisify(execFile)(program, args, { cwd: folder, env })).stdout;
    } catch ({ stdout, stderr }) {
      throw new Error(`${command}\n${stdout}${stderr}`);
    }
  };
}

describe("a generated client books a seat", { concurrency: true }, () => {
  test("in Python", async () => {
    const run = workshop("python");
    const description = `${library.url}/openapi.json`;
    await run(`openapi-python-client generate --url ${description} --meta none --output-path generated/carrel_client`);
    // The generator formats its code in a way that mypy does not accept, so only errors of the program count.
    await run("mypy --strict --follow-imports silent book.py");
    await run("python book.py");
  });

  test("in TypeScript", async () => {
    const run = workshop("typescript");
    await run(`openapi-typescript ${library.url}/openapi.json --output generated/carrel.ts`);
    await run("tsc");
    await run("node generated/book.js");
  });
});

test("scim2-tester finds no fault", async (context) => {
  context.diagnostic(await workshop("python")("python scim.py"));
});

test("schemathesis gets only documented answers, and no 500", { skip: !process.env.CARREL_CLIENTS_LONG }, async (context) => {
  context.diagnostic(await workshop("python")(`schemathesis run ${library.url}/openapi.json`));
});
