// Starts a real cluster of three replicas. One address in front of them leads to a running node, like a Kubernetes
// service.

import { execFile, spawn } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import net from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const here = dirname(fileURLToPath(import.meta.url));
const target = process.env.CARGO_TARGET_DIR ?? join(here, "../../../target");
const program = process.env.CARREL_BIN ?? join(target, "debug/carrel");
/** The first of the forty ports for the replicas. No other test uses this range. */
const port = Number(process.env.CARREL_PAGE_PORT ?? 27400);
const READY_WITHIN_MS = 90_000;
/**
 * The local time in the library when the tests begin. It is fixed, so that the results do not depend on the time of
 * day.
 */
const hour = Number(process.env.CARREL_PAGE_HOUR ?? 10);

/** True if Postgres is installed where `carrel demo` looks for it. The reports then come from the database. */
const hasRecord = [15, 16, 17, 18].some((version) => existsSync(`/usr/lib/postgresql/${version}/bin/postgres`));

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Waits until `condition` returns a truthy value, and returns it. */
export async function until(what, condition, within = 45_000) {
  const end = Date.now() + within;
  for (;;) {
    const found = await condition();
    if (found) return found;
    if (Date.now() > end) throw new Error(`waited ${within} ms for ${what}`);
    await pause(50);
  }
}

/**
 * Returns a time zone in which it is `hour` o'clock now. The names of the `Etc` zones have the opposite sign of UTC.
 */
function zone() {
  const east = (((hour - new Date().getUTCHours()) % 24) + 36) % 24 - 12;
  return `Etc/GMT${east > 0 ? "-" : "+"}${Math.abs(east)}`;
}

/** Writes the catalogue of a library that never closes, in the time zone of the tests. */
function alwaysOpen(dir) {
  const path = join(dir, "library.yaml");
  const catalog = readFileSync(join(here, "library.yaml"), "utf8").replaceAll("Europe/Berlin", zone());
  writeFileSync(path, catalog + vast());
  return path;
}

/** Returns a branch with areas of 750 and of 3,000 seats. */
function vast() {
  const seats = (letter, count) =>
    Array.from({ length: count }, (_, index) => {
      const [x, y] = [1 + (index % 60) * 1.2, 1 + Math.floor(index / 60) * 1.4].map((metres) => metres.toFixed(2));
      return `          - { id: ${letter}-${index}, label: ${letter.toUpperCase()}${index}, amenities: [lamp], x: ${x}, y: ${y} }`;
    }).join("\n");
  return `
  - id: vast
    display_name: Vast Library
    time_zone: ${zone()}
    policy: open
    hours: { week: { mon-sun: "00:00-24:00" } }
    areas:
      - id: small
        display_name: Small Room
        seats: [{ id: s-1, label: S1, x: 1, y: 1 }]
      - id: medium
        display_name: Medium Room
        seats:
${seats("m", 750)}
      - id: great
        display_name: Great Room
        seats:
${seats("g", 3_000)}
`;
}

/** Starts the cluster. If `catalogIn` is null, it has the sample campus instead of the tests' catalogue. */
export async function openLibrary(catalogIn = alwaysOpen) {
  const dir = mkdtempSync(join(tmpdir(), "carrel-page-"));
  const catalog = catalogIn?.(dir);
  const run = ["demo", "--dir", join(dir, "demo"), "--port", String(port), "--exit-with-parent", String(process.pid)];
  if (hasRecord) run.push("--postgres");
  if (catalog) run.push("--catalog", catalog);
  const demo = spawn(program, run, { stdio: ["ignore", "pipe", "pipe"] });
  let said = "";
  demo.stdout.on("data", (text) => (said += text));
  demo.stderr.on("data", (text) => (said += text));
  const facts = () => JSON.parse(readFileSync(join(dir, "demo/demo.json"), "utf8"));
  await until(
    "the demo",
    () => {
      if (demo.exitCode !== null) throw new Error(`the demo has ended: ${said}`);
      try {
        return facts().ready;
      } catch {
        return false;
      }
    },
    READY_WITHIN_MS,
  );
  const ports = facts().endpoints.map((endpoint) => Number(new URL(endpoint).port));
  const front = await balance(ports);
  return {
    hasRecord,
    url: `http://127.0.0.1:${front.port}`,
    /** The addresses of the single replicas. */
    nodes: ports.map((one) => `http://127.0.0.1:${one}`),
    /** Calls the JSON API and returns the answer. With a body, the method is POST. A refusal is thrown. */
    call: async (token, path, body) => {
      const answer = await fetch(`http://127.0.0.1:${front.port}/v1/${path}`, {
        method: body ? "POST" : "GET",
        headers: { ...(body && { "content-type": "application/json" }), ...(token && { authorization: `Bearer ${token}` }) },
        body: JSON.stringify(body),
      });
      if (!answer.ok) throw new Error(`${path}: ${await answer.text()}`);
      return answer.json();
    },
    password: (user) => facts().accounts.find((account) => account.user === user).password,
    /** Sends new connections to this replica while it runs. */
    prefer: (replica) => front.prefer(ports[replica]),
    leader: () => leaderOf(ports),
    /** Returns a function that runs `carrel` as this person. It resolves to the output, or to null after an error. */
    terminal: (name) => (args, typed = "") =>
      new Promise((resolve) => {
        const env = { ...process.env, CARREL_ENDPOINTS: facts().endpoints.join(), CARREL_CONFIG: join(dir, `terminal-${name}`) };
        const told = execFile(program, args, { env }, (error, said) => resolve(error ? null : said));
        told.stdin.end(typed);
      }),
    /** Starts `carrel` and keeps it running. `says` waits until the output matches a pattern. */
    typing: (name, args) => {
      const env = { ...process.env, CARREL_ENDPOINTS: facts().endpoints.join(), CARREL_CONFIG: join(dir, `terminal-${name}`) };
      const running = spawn(program, args, { env, stdio: ["ignore", "pipe", "pipe"] });
      let said = "";
      for (const stream of [running.stdout, running.stderr]) stream.on("data", (text) => (said += text));
      return { says: (/** @type {RegExp} */ what) => until(String(what), () => what.exec(said)) };
    },
    /** Returns the session token that the command line has saved. */
    token: (name) => JSON.parse(readFileSync(join(dir, `terminal-${name}`, "session.json"), "utf8")).token,
    /** Kills a replica. The demo starts it again after a second. */
    kill: (replica) => process.kill(facts().pids[replica], "SIGKILL"),
    close: async () => {
      front.close();
      const ended = new Promise((resolve) => demo.once("exit", resolve));
      demo.kill("SIGINT");
      await ended;
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

/** Opens one address for several ports. If the preferred port does not answer, connections go to the next one. */
async function balance(ports) {
  let order = ports;
  const open = new Set();
  const server = net.createServer((client) => {
    open.add(client);
    client.on("close", () => open.delete(client));
    client.on("error", () => client.destroy());
    /** @param {number[]} ports */
    const connect = ([first, ...others]) => {
      if (!first) return client.destroy();
      const node = net.connect(first, "127.0.0.1");
      let isConnected = false;
      node.on("connect", () => {
        isConnected = true;
        client.pipe(node).pipe(client);
      });
      node.on("error", () => (isConnected ? client.destroy() : connect(others)));
      node.on("close", () => isConnected && client.destroy());
      client.on("close", () => node.destroy());
    };
    connect(order);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(undefined)));
  const { port } = /** @type {net.AddressInfo} */ (server.address());
  return {
    port,
    prefer: (first) => {
      order = [first, ...ports.filter((one) => one !== first)];
      for (const client of open) client.destroy();
    },
    close: () => {
      for (const client of open) client.destroy();
      server.close();
    },
  };
}

/** Returns the ordinal of the leader. It asks the replicas over gRPC-web, without the page's clients. */
async function leaderOf(ports) {
  return until("a leader", async () => {
    for (const port of ports) {
      try {
        const answer = await fetch(`http://127.0.0.1:${port}/carrel.admin.v1.ClusterService/GetStatus`, {
          method: "POST",
          headers: { "content-type": "application/grpc-web+proto", "x-grpc-web": "1" },
          body: new Uint8Array(5),
          signal: AbortSignal.timeout(2_000),
        });
        const bytes = Buffer.from(await answer.arrayBuffer());
        const status = fields(bytes.subarray(5, 5 + bytes.readUInt32BE(1)));
        const leader = status.find(([number]) => number === 2)?.[1];
        const nodes = status.filter(([number]) => number === 4).map(([, bytes]) => fields(bytes));
        const node = nodes.find((node) => node.some(([number, id]) => number === 1 && id === leader));
        if (leader && node) return { ordinal: node.find(([number]) => number === 2)?.[1] ?? 0 };
      } catch {
        continue;
      }
    }
    return undefined;
  }).then(({ ordinal }) => ordinal);
}

/** Decodes the fields of a message. Only numbers and bytes are supported. */
function fields(bytes) {
  const found = [];
  let at = 0;
  const number = () => {
    let [value, factor] = [0, 1];
    for (;;) {
      const byte = bytes[at++];
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
      factor *= 128;
    }
  };
  while (at < bytes.length) {
    const key = number();
    if (key % 8 === 0) found.push([key >> 3, number()]);
    else if (key % 8 === 2) {
      const length = number();
      found.push([key >> 3, bytes.subarray(at, (at += length))]);
    } else if (key % 8 === 1) at += 8;
    else at += 4;
  }
  return found;
}
