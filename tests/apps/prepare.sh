#!/usr/bin/env bash
# Installs the npm packages of the test applications and lints their JavaScript, Ruby and Python.
# A missing tool is reported and its step is skipped. A failed install or a lint error fails the script.
set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")"

has_node() {
  command -v npm >/dev/null &&
    node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'
}

if has_node; then
  wanted=$(cksum < package-lock.json)
  if [ "$(cat node_modules/.installed 2>/dev/null)" != "$wanted" ]; then
    npm ci --no-progress >&2
    printf '%s\n' "$wanted" > node_modules/.installed
  fi
  npm run --silent lint
else
  echo "Node.js 26 or newer is missing: skipping ESLint and the Node.js applications" >&2
fi

if command -v ruby >/dev/null; then
  report=$(ruby -wc sidekiq_app.rb 2>&1) || true
  [ "$report" = "Syntax OK" ] || { echo "$report" >&2; exit 1; }
else
  echo "ruby is missing (Debian, Ubuntu: ruby-sidekiq): skipping the Ruby check" >&2
fi

for python in /usr/bin/python3 python3; do
  if "$python" -c 'import flake8' 2>/dev/null; then
    exec "$python" -m flake8 ./*.py
  fi
done
echo "flake8 is missing (Debian, Ubuntu: python3-flake8): skipping the Python lint" >&2
