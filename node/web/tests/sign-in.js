// Tests of log-ins through an identity provider, in a real browser and with a simple HTTP client.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, describe, test } from "node:test";
import { generateKeyPair } from "jose";
import { excess, openBrowser, closeVisitors, violations, visitor } from "./browser.js";
import { openLibrary, until } from "./library.js";
import { CLIENT, openProvider } from "./provider.js";
import { changeSettings } from "./settings.js";
import { Walker } from "./walker.js";

/** The claims of the campus provider about its users. */
const people = {
  maria: {
    preferred_username: "maria.garcia@uni.example",
    name: "María García",
    email: "maria.garcia@uni.example",
    email_verified: true,
    groups: ["Law Students"],
  },
  nameless: { name: "Nobody" },
  crowded: { preferred_username: "crowded", groups: [...Array.from({ length: 5_000 }, (_, index) => `group-${index}`), "Desk"] },
};
const claims = (login) => people[login] ?? { preferred_username: login, name: `Student ${login}` };

let library, campus, partner, browser, secrets;
/** Runs `carrel` as an admin. */
const admin = (args, typed) => library.terminal("admin")(args, typed);
before(async () => {
  secrets = mkdtempSync(join(tmpdir(), "carrel-secrets-"));
  writeFileSync(join(secrets, "campus"), `${CLIENT.secret}\n`);
  Object.assign(process.env, { CARREL_SIGN_IN_NETWORKS: "127.0.0.0/8", CARREL_SECRETS_DIR: secrets });
  [library, browser] = await Promise.all([openLibrary(), openBrowser()]);
  [campus, partner] = await Promise.all([
    openProvider({ name: "campus", library: library.url, claims }),
    openProvider({ name: "partner", library: library.url, claims, isBrief: false }),
  ]);
  await admin(["login", "admin", "--password-stdin"], library.password("admin"));
  const status = await changeSettings(library, library.token("admin"), [campus, partner]);
  assert.equal(status, "0", "the settings are taken");
});
afterEach(async () => {
  campus?.bend(undefined);
  campus?.setDown(false);
  await closeVisitors();
});
after(async () => {
  await browser?.close();
  campus?.close();
  partner?.close();
  await library?.close();
  if (secrets) rmSync(secrets, { recursive: true, force: true });
});

/** Returns the address that starts a log-in at a provider. */
const way = (provider, to = "/seats/main/hall") => `${library.url}/sign-in/${provider}?to=${to}`;
/** Returns the reason for a failed log-in from the last address. */
const reason = ({ url }) => /\/login\/([a-z-]+)/.exec(url)?.[1];

describe("through the campus", () => {
  test("the provider's form and two taps to a booking, and out again", async () => {
    const one = await visitor(browser, library);
    const { page } = one;
    await one.open("/seats/main/hall");
    await page.getByRole("button", { name: "Log in" }).first().click();
    await page.getByRole("link", { name: "campus" }).click();
    await page.getByLabel("Campus login").fill("maria");
    await page.getByRole("button", { name: "Continue" }).click();
    await page.locator(".account").waitFor();
    assert.equal(new URL(page.url()).pathname, "/seats/main/hall", "back where the log-in began");
    await one.book("h-040");
    const cookies = await one.context.cookies(library.url);
    const session = cookies.find(({ name }) => name === "carrel-session");
    assert.ok(session.httpOnly && session.sameSite === "Strict", JSON.stringify(session));
    assert.ok(!cookies.some(({ name }) => name.startsWith("carrel-sign-in-")), "the ticket is used up");

    await page.getByRole("button", { name: "Done" }).click();
    await page.locator(".account button").first().click();
    await page.getByRole("button", { name: "Log out" }).click();
    await page.getByRole("button", { name: "Log out of the campus" }).click();
    await page.getByRole("button", { name: "Log in" }).first().waitFor();
    assert.equal(new URL(page.url()).origin, library.url);
    // The provider's session has ended, too. So the next person must fill in the form.
    await page.goto(way("campus"));
    await page.getByLabel("Campus login").waitFor();
  });

  test("the node that began is killed in the middle", async () => {
    const one = await visitor(browser, library);
    const leader = await library.leader();
    library.prefer(leader);
    await one.page.goto(way("campus"));
    await one.page.getByLabel("Campus login").fill("kira");
    library.kill(leader);
    await one.page.getByRole("button", { name: "Continue" }).click();
    await one.page.locator(".account").waitFor();
    await until("another leader", async () => (await library.leader()) !== leader);
    await one.seat("h-041").and(one.page.locator(".free")).waitFor();
    await one.book("h-041");
  });

  test("the provider's clock may be a minute ahead", async () => {
    campus.bend((claims, sign) => sign({ ...claims, iat: claims.iat + 60 }));
    const one = new Walker();
    const ended = await one.walk(way("campus"), "early");
    assert.ok(one.session(library.url), ended.url);
  });

  test("two providers with the same subject know two people", async () => {
    const [here, there] = [new Walker(), new Walker()];
    await here.walk(way("campus"), "sam");
    const refused = await there.walk(way("partner"), "sam");
    assert.ok(here.session(library.url));
    assert.equal(reason(refused), "belongs-to-another", "the login is taken, and the accounts are not the same");
    assert.equal(there.session(library.url), undefined);
  });

  test("an address that belongs to somebody else is no way into their account", async () => {
    const [maria, other] = [new Walker(), new Walker()];
    await maria.walk(way("campus"), "maria");
    people.thief = { preferred_username: "thief", email: people.maria.email, email_verified: true };
    assert.equal(reason(await other.walk(way("campus"), "thief")), "belongs-to-another");
    assert.equal(other.session(library.url), undefined);
  });

  test("5,000 groups, and the one that counts", async () => {
    const one = new Walker();
    await one.walk(way("campus"), "crowded");
    const shown = await one.walk(`${way("campus")}&trial=1`, "crowded");
    assert.match(shown.text, /librarian of main/);
    assert.match(shown.text, /5001 values/);
  });

  test("what the campus releases is shown, and nothing else happens", async () => {
    const one = new Walker();
    const shown = await one.walk(`${way("campus")}&trial=1`, "trying");
    assert.match(shown.text, /What campus says about you/);
    assert.match(shown.text, /Student trying/);
    assert.match(shown.text, /Rules that you would meet/);
    assert.equal(one.session(library.url), undefined);
    assert.doesNotMatch(await admin(["users", "list", "trying"]), /Student trying/);
  });
});

describe("what is not let in", () => {
  /** @type {[string, (claims: any, sign: any) => any, string][]} */
  const bent = [
    ["a wrong issuer", (claims, sign) => sign({ ...claims, iss: partner.issuer }), "not-set-up"],
    ["a wrong audience", (claims, sign) => sign({ ...claims, aud: "another-service" }), "not-set-up"],
    ["another log-in's nonce", (claims, sign) => sign({ ...claims, nonce: "another" }), "not-set-up"],
    ["a token that has ended", (claims, sign) => sign({ ...claims, exp: claims.iat - 600 }), "not-set-up"],
    ["a token from the future", (claims, sign) => sign({ ...claims, iat: claims.iat + 3_600 }), "not-set-up"],
    ["no signature", (claims) => unsigned(claims), "not-set-up"],
  ];
  for (const [what, bend, expected] of bent) {
    test(what, async () => {
      campus.bend(bend);
      const one = new Walker();
      assert.equal(reason(await one.walk(way("campus"), "eve")), expected);
      assert.equal(one.session(library.url), undefined);
    });
  }

  const unsigned = (claims) =>
    [{ alg: "none" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".") + ".";

  test("a key that the provider does not have", async () => {
    const { privateKey } = await generateKeyPair("RS256");
    campus.bend((claims, sign) => sign(claims, { key: privateKey, id: "unknown" }));
    assert.equal(reason(await new Walker().walk(way("campus"), "eve")), "not-set-up");
  });

  test("a person without a name", async () => {
    assert.equal(reason(await new Walker().walk(way("campus"), "nameless")), "claim-missing");
  });

  test("a code that was used, or that another browser brings", async () => {
    const [one, other] = [new Walker(), new Walker()];
    const isCallback = (url) => url.includes("/sign-in/callback");
    const { next } = await one.walk(way("campus"), "rita", isCallback);
    assert.equal(reason(await other.walk(next, "eve")), "expired", "it has not begun this log-in");
    const ticket = new Map(one.jar.get(library.url));
    await one.walk(next, "rita");
    assert.ok(one.session(library.url));
    other.jar.set(library.url, ticket);
    const again = await other.step(next);
    assert.ok(again.next?.startsWith(campus.issuer), "the code is worth nothing, and the person must log in anew");
    assert.equal(other.session(library.url), undefined);
  });

  test("a link that leads elsewhere", async () => {
    const ended = await new Walker().walk(way("campus", `//${new URL(partner.issuer).host}/`), "rita");
    assert.equal(new URL(ended.url).origin, library.url);
  });
});

describe("a provider has its days", () => {
  test("new keys count at once", async () => {
    await new Walker().walk(way("partner"), "kay");
    // A node reads the keys of a provider at most every five seconds.
    await new Promise((resolve) => setTimeout(resolve, 5_500));
    await partner.rotate();
    const one = new Walker();
    await one.walk(way("partner"), "kay");
    assert.ok(one.session(library.url));
  });

  test("while it is down, sessions go on and the page says so", async () => {
    const one = await visitor(browser, library);
    await one.page.goto(way("campus"));
    await one.page.getByLabel("Campus login").fill("maria");
    await one.page.getByRole("button", { name: "Continue" }).click();
    await one.page.locator(".account").waitFor();
    const late = new Walker();
    const { next } = await late.walk(way("campus"), "late", (url) => url.includes("/sign-in/callback"));
    campus.setDown(true);
    const { next: explained } = await late.step(next);
    assert.equal(reason({ url: explained }), "provider-down");
    await one.page.reload();
    await one.page.locator(".account").waitFor();
    const other = await visitor(browser, library);
    await other.page.goto(explained);
    await other.page.getByText("does not answer at the moment").waitFor();
    campus.setDown(false);
    await other.page.getByRole("link", { name: "Try again" }).click();
    await other.page.getByLabel("Campus login").waitFor();
  });

  test("a log-out there is one here", async () => {
    const one = new Walker();
    await one.walk(way("campus"), "lena");
    const session = one.session(library.url);
    const report = async (token, provider = "campus") => {
      const body = new URLSearchParams({ logout_token: token }).toString();
      const headers = { "content-type": "application/x-www-form-urlencoded" };
      return (await fetch(`${library.url}/sign-in/logged-out/${provider}`, { method: "POST", body, headers })).status;
    };
    const token = await campus.logoutReport("lena");
    assert.equal(await report(await partner.logoutReport("lena")), 400, "another provider cannot say so");
    assert.equal(await report(token, "partner"), 400);
    assert.equal(await report(`${token.slice(0, -8)}AAAAAAAA`), 400, "nor can anybody without the key");
    assert.ok(await isOpen(session));
    assert.equal(await report(token), 200);
    assert.ok(!(await isOpen(session)));
  });
});

/** Asks a node whether a session is open, like the page does. */
async function isOpen(session) {
  const answer = await fetch(`${library.url}/carrel.v1.AuthService/GetSession`, {
    method: "POST",
    headers: { "content-type": "application/grpc-web+proto", "x-grpc-web": "1", cookie: `carrel-session=${session}` },
    body: new Uint8Array(5),
  });
  // After a refusal, the status is in the headers.
  return answer.headers.get("grpc-status") === null;
}

test("500 log-ins in a minute from one address", { skip: !process.env.CARREL_PAGE_LONG }, async () => {
  // The settings of these tests have replaced the limit of the demo.
  assert.ok(await admin(["settings", "set", "limits.log_ins_per_second", "1000"]));
  const names = Array.from({ length: 500 }, (_, index) => `crowd-${index}`);
  const refused = [];
  const begun = Date.now();
  const next = async () => {
    for (let name = names.pop(); name; name = names.pop()) {
      const one = new Walker();
      const ended = await one.walk(way("campus"), name);
      if (!one.session(library.url)) refused.push(`${name}: ${ended.url}`);
      // The pauses aim at less than the minute, so that they cannot make the test fail.
      const left = 50_000 * ((500 - names.length) / 500) - (Date.now() - begun);
      if (left > 0) await new Promise((resolve) => setTimeout(resolve, Math.min(left, 200)));
    }
  };
  await Promise.all(Array.from({ length: 8 }, next));
  const took = Date.now() - begun;
  console.log(`500 log-ins took ${(took / 1_000).toFixed(1)} s`);
  assert.deepEqual(refused, []);
  assert.ok(took <= 60_000, `${took} ms`);
});

test("carrel sso check tests the provider and prints the address of a trial", async () => {
  const said = await admin(["sso", "check", "campus"]);
  assert.ok(said, "no check fails");
  assert.match(said, /keys\s+ok/);
  assert.match(said, /clock\s+ok/);
  const trial = said.trim().split(/\s/).at(-1);
  assert.equal(new URL(trial).origin, library.url);
  assert.match((await new Walker().walk(trial, "maria")).text, /What campus says about you/);
});

/** The key of the examples in RFC 6238. */
const APP_KEY = { bytes: "12345678901234567890", base32: "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ" };

/** Returns the code that an authenticator app shows now, or some half minutes later. */
function oneTimeCode(stepsAhead = 0) {
  const step = Buffer.alloc(8);
  step.writeUInt32BE(Math.floor(Date.now() / 30_000) + stepsAhead, 4);
  const hash = createHmac("sha1", APP_KEY.bytes).update(step).digest();
  return String((hash.readUInt32BE(hash[19] & 0x0f) & 0x7fff_ffff) % 1_000_000).padStart(6, "0");
}

test("a password with a one-time code as second factor", async () => {
  const who = { userId: "otto", password: "a good long password" };
  await library.call("", "users", who);
  const { sessionToken } = await library.call("", "sessions", who);
  const used = oneTimeCode();
  await library.call(sessionToken, "secondFactor:set", { password: who.password, key: APP_KEY.base32, code: used });
  const { page, open, trouble } = await visitor(browser, library);
  await open("/day");
  await page.getByRole("button", { name: "Log in" }).first().click();
  await page.getByRole("button", { name: "With name and password" }).click();
  await page.getByLabel("Name", { exact: true }).fill(who.userId);
  const send = async (label, text) => {
    await page.getByLabel(label).fill(text);
    await page.locator("dialog button[type=submit]").click();
  };
  await send("Password", who.password);
  await send("Code from your app", used);
  await page.getByText("This code is wrong or was used.").waitFor();
  assert.deepEqual(await violations(page), []);
  // Nodes accept the next code, too, so the test need not wait for it.
  await send("Code from your app", oneTimeCode(1));
  await page.locator(".account").getByText("otto").waitFor();
  assert.deepEqual(trouble, []);
});

test("a terminal without a browser", async () => {
  const terminal = library.typing("far-away", ["login", "--sso"]);
  const address = await terminal.says(/http\S+\/device\/([0-9A-Z]{26})/);
  const one = await visitor(browser, library);
  await one.page.goto(address[0]);
  await one.page.getByRole("button", { name: "Log in" }).last().click();
  await one.page.getByRole("link", { name: "campus" }).click();
  await one.page.getByLabel("Campus login").fill("maria");
  await one.page.getByRole("button", { name: "Continue" }).click();
  await one.page.getByText(`${address[1].slice(0, 4)}-${address[1].slice(4, 8)}`).waitFor();
  await one.page.getByRole("button", { name: "Yes, log it in" }).click();
  await terminal.says(/Logged in as maria\.garcia@uni\.example/);
});

test("an admin names a group on the page, tests the connection, and takes the change back", async () => {
  const one = await visitor(browser, library);
  const { page } = one;
  await one.open("/staff/settings");
  await page.getByRole("button", { name: "Log in" }).first().click();
  await page.getByRole("button", { name: "With name and password" }).click();
  await page.getByLabel("Name", { exact: true }).fill("admin");
  await page.getByLabel("Password").fill(library.password("admin"));
  await page.locator("dialog button[type=submit]").click();
  const card = page.locator('[data-provider="campus"]');
  await card.getByRole("button", { name: "Check the connection" }).click();
  await card.locator('[data-outcome="OK"]', { hasText: "keys" }).waitFor();
  const trial = card.getByRole("link", { name: "See what it says about you" });
  const shown = await new Walker().walk(await trial.getAttribute("href"), "maria");
  assert.match(shown.text, /Rules that you would meet/);

  await card.getByRole("button", { name: "Change" }).click();
  await card.getByLabel("Names of groups").fill("Law Students = law");
  assert.deepEqual(await violations(page), []);
  const dialog = page.locator("dialog");
  const save = async () => {
    await dialog.getByText("providers.campus.groups").waitFor();
    assert.deepEqual(await violations(page), []);
    await dialog.getByRole("button", { name: "Save" }).click();
    await dialog.waitFor({ state: "detached" });
  };
  await card.getByRole("button", { name: "What would change?" }).click();
  await save();
  const groups = async () => {
    await new Walker().walk(way("campus"), "maria");
    return admin(["users", "show", "maria.garcia@uni.example"]);
  };
  assert.match(await groups(), /\blaw\b(?!-)/);
  await page.locator("[data-revision]").nth(1).getByRole("button", { name: "Return to this" }).click();
  await save();
  assert.doesNotMatch(await groups(), /\blaw\b(?!-)/);

  await page.getByLabel("Name of the library").fill("University Library");
  await page.getByRole("button", { name: "What would change?" }).first().click();
  await dialog.getByText("library_name").waitFor();
  await dialog.getByRole("button", { name: "Save" }).click();
  await page.locator(".brand").getByText("University Library").waitFor();
  const other = await visitor(browser, library, "phone");
  await other.open("/seats");
  await other.page.locator(".brand").getByText("University Library").waitFor();
  assert.equal(await other.page.title(), "Seats · University Library");
  assert.equal(await excess(other.page), 0);
  assert.deepEqual(one.trouble, []);
  await one.close();
});
