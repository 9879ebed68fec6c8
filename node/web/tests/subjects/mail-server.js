// The mail server of the tests. It takes every mail, except those to unknown@example.org.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { SMTPServer } from "smtp-server";
import { until } from "../library.js";

/** @type {string[]} */
const mails = [];

/** Starts the server, and sets the variables with which new nodes find it. Returns a function that stops it. */
export async function openMailServer() {
  const smtp = new SMTPServer({
    disabledCommands: ["AUTH", "STARTTLS"],
    disableReverseLookup: true,
    onRcptTo: ({ address }, _session, done) => done(address === "unknown@example.org" ? new Error("5.1.1 no such user") : null),
    onData: (stream, _session, done) => void text(stream).then((mail) => (mails.push(mail.replaceAll("=\r\n", "")), done())),
  });
  await new Promise((resolve) => smtp.listen(0, "127.0.0.1", () => resolve(undefined)));
  const folder = mkdtempSync(join(tmpdir(), "carrel-mail-"));
  const { port } = /** @type {import("node:net").AddressInfo} */ (smtp.server.address());
  writeFileSync(join(folder, "smtp"), `smtp://127.0.0.1:${port}`);
  Object.assign(process.env, { CARREL_SMTP_URL_FILE: join(folder, "smtp"), CARREL_MAIL_FROM: "library@example.org" });
  return () => {
    smtp.close();
    rmSync(folder, { recursive: true });
  };
}

/** Waits for a mail to an address that matches a pattern, and returns the match. */
export const mailTo = (address, /** @type {RegExp} */ pattern) =>
  until(`a mail with ${pattern}`, () => pattern.exec(mails.filter((mail) => mail.includes(address)).join()));
