// Lets people try the methods of the API on its page. The session is kept in memory only.
"use strict";

let token = "";
const session = document.getElementById("session");
session.hidden = false;

document.getElementById("log-in").addEventListener("click", async () => {
  const [user, password] = ["user", "password"].map((id) => document.getElementById(id));
  const answer = await fetch("./v1/sessions", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ userId: user.value, password: password.value }),
  });
  const account = await answer.json();
  token = account.sessionToken ?? "";
  password.value = "";
  document.getElementById("logged-in").textContent = token ? `Logged in as ${account.user.name}` : account.detail;
});

// Returns the address and the options of a request, as the fields of a method have them.
function request(method) {
  let path = method.dataset.path;
  const query = new URLSearchParams();
  const headers = token ? { authorization: `Bearer ${token}` } : {};
  for (const input of method.querySelectorAll("input[data-in]")) {
    if (input.dataset.in === "path") {
      path = path.replace(`{${input.name}}`, encodeURIComponent(input.value));
    } else if (input.value && input.dataset.in === "header") {
      headers[input.name] = input.value;
    } else if (input.value) {
      // A list has its values separated by commas.
      const values = input.dataset.type === "array" ? input.value.split(",") : [input.value];
      values.forEach((value) => query.append(input.name, value.trim()));
    }
  }
  const body = method.querySelector("textarea")?.value;
  if (body !== undefined) headers["content-type"] = "application/json";
  const address = query.size > 0 ? `${path}?${query}` : path;
  return [address, { method: method.dataset.verb, headers, body }];
}

// Shows an answer. A stream is shown as it arrives, until it is stopped.
async function show(answer, output) {
  output.textContent = `${answer.status} ${answer.statusText}\n\n`;
  if (answer.headers.get("content-type")?.includes("json")) {
    output.textContent += JSON.stringify(await answer.json(), null, 2);
    return;
  }
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    output.textContent = (output.textContent + part.value).slice(-50_000);
  }
}

for (const method of document.querySelectorAll(".method")) {
  const [send, output] = [document.createElement("button"), document.createElement("pre")];
  send.type = "button";
  send.textContent = "Send";
  output.setAttribute("role", "status");
  method.append(send, output);
  let running = null;
  send.addEventListener("click", async () => {
    if (running) {
      running.abort();
      return;
    }
    running = new AbortController();
    send.textContent = "Stop";
    try {
      const [address, options] = request(method);
      await show(await fetch(`.${address}`, { ...options, signal: running.signal }), output);
    } catch (error) {
      if (error.name !== "AbortError") output.textContent += String(error);
    }
    running = null;
    send.textContent = "Send";
  });
}

// An address such as /api#createReservation opens the method.
const opened = document.getElementById(location.hash.slice(1));
if (opened?.matches("details")) opened.open = true;
