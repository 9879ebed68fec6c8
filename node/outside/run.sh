#!/bin/sh
# Tests the built program from outside, with servers and libraries that others wrote. Arguments go to pytest.
set -eu
cd "$(dirname "$0")"
if ! python3 -c 'import sys, ensurepip; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
  echo "SKIPPED: the tests from outside need Python 3.11 or newer (Debian: apt-get install python3-venv)."
  exit 0
fi
tools=$HOME/.cache/carrel
if ! cmp -s requirements.txt "$tools/outside/installed.txt"; then
  python3 -m venv --clear "$tools/outside"
  "$tools/outside/bin/pip" install --quiet --disable-pip-version-check --requirement requirements.txt
  cp requirements.txt "$tools/outside/installed.txt"
fi
PATH=$tools/outside/bin:$PATH:/usr/sbin:$tools/minio/bin:$tools/azurite/node_modules/.bin
ruff check --quiet
ruff format --quiet --check
exec pytest "$@"
