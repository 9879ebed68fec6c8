#!/bin/sh
# Tests the page in a real Chromium and with a real cluster. This needs the built program (`cargo build`), Node and
# Chromium. Without Chromium or npm, the script prints a message and succeeds, so that the other tests can continue.
set -eu
cd "$(dirname "$0")"
chromium=${CHROMIUM:-$(command -v chromium || command -v chromium-browser || true)}
if [ -z "$chromium" ] || ! command -v npm >/dev/null; then
  echo "SKIPPED: the page's tests need Chromium and npm (Debian: apt-get install chromium npm), and there is none here."
  exit 0
fi
../install.sh .
if [ -n "${PICTURES:-}" ]; then CHROMIUM=$chromium exec node pictures.js; fi
CHROMIUM=$chromium node --test-reporter=spec main.js
CHROMIUM=$chromium node --test-reporter=spec subjects/all.js
CHROMIUM=$chromium exec node --test-reporter=spec sign-in.js
