#!/bin/sh
# Generates clients in Python and TypeScript from the OpenAPI description of a node, and books a seat with each. Needs
# the program built, npm, and Python 3.11 or newer. Without the last two, the test is skipped.
set -eu
cd "$(dirname "$0")"
if ! command -v npm >/dev/null; then
  echo "SKIPPED: the tests of generated clients need npm (Debian: apt-get install npm)."
  exit 0
fi
if ! python3 -c 'import sys, ensurepip; sys.exit(sys.version_info < (3, 11))' 2>/dev/null; then
  echo "SKIPPED: the tests of generated clients need Python 3.11 or newer (Debian: apt-get install python3-venv)."
  exit 0
fi
PYTHON_TOOLS=${XDG_CACHE_HOME:-$HOME/.cache}/carrel/client-generators
if ! cmp -s python/requirements.txt "$PYTHON_TOOLS/installed.txt"; then
  python3 -m venv --clear "$PYTHON_TOOLS"
  "$PYTHON_TOOLS/bin/pip" install --quiet --disable-pip-version-check --requirement python/requirements.txt
  cp python/requirements.txt "$PYTHON_TOOLS/installed.txt"
fi
../web/install.sh .
PYTHON_TOOLS=$PYTHON_TOOLS node --test-reporter=spec main.js

# The lints are here and not in `make verify`, because they need the generated types.
../web/install.sh ../web
node_modules/.bin/tsc
../web/node_modules/.bin/eslint --config ../web/eslint.config.js --max-warnings 0 main.js typescript/book.ts
"$PYTHON_TOOLS/bin/ruff" check --quiet --line-length 120 python/book.py python/scim.py
"$PYTHON_TOOLS/bin/ruff" format --quiet --check --line-length 120 python/book.py python/scim.py
