#!/usr/bin/env bash
# What Maven does in this module, with the npm of this machine:
#   build.sh build   the console into target/classes/console, when something of it changed
#   build.sh test    its unit tests, with a report like those of Java's, and the linter
#   build.sh missed  is true when it was left out for want of Node.js, which is here now
# Without npm, or a registry that answers, the jar stays empty and everything else is built all the same. The file
# target/without-console then says why, for ./pika.
set -euo pipefail
cd -- "$(dirname -- "${BASH_SOURCE[0]}")"

readonly site=target/classes/console

main() {
  case "$1" in
    build) build ;;
    test) run_tests ;;
    missed) grep -q Node.js target/without-console && has_node ;;
    *) echo "usage: build.sh build | test | missed" >&2; exit 2 ;;
  esac
}

build() {
  local now
  now=$(inputs)
  if [ -f "$site/index.html" ] && [ "$(cat target/console.built 2>/dev/null)" = "$now" ]; then return 0; fi
  mkdir -p target/classes
  rm -f target/console.built target/without-console
  if ! has_node; then
    do_without "to get it, install Node.js 26 or newer with npm (https://nodejs.org/en/download), then run ./pika down and ./pika up"
  elif ! install_packages; then
    do_without "npm could not get its packages, see dashboard-web/target/npm.log"
  else
    npm run --silent build
    printf '%s\n' "$now" > target/console.built
  fi
}

# A checksum of all that the console is made from; by contents, as git gives files new times.
inputs() {
  find src/main package.json package-lock.json tsconfig.json vite.config.ts -type f | LC_ALL=C sort | tr '\n' '\0' |
    xargs -0 cksum | cksum
}

has_node() {
  command -v npm >/dev/null && command -v node >/dev/null &&
    node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'
}

# Into node_modules, unless just these are there.
install_packages() {
  local wanted
  wanted=$(cksum < package-lock.json)
  [ "$(cat node_modules/.installed 2>/dev/null)" != "$wanted" ] || return 0
  npm ci --no-progress > target/npm.log 2>&1 || return 1
  printf '%s\n' "$wanted" > node_modules/.installed
}

do_without() {
  echo "the web console is left out: $1" | tee target/without-console >&2
  rm -rf "$site"
}

# A run of other tests by name (-Dtest) does not mean these.
run_tests() {
  if [ -f target/without-console ] || [ -n "${ONLY_TEST-}" ]; then return 0; fi
  mkdir -p target/surefire-reports
  npm run --silent test || [ "${IGNORE_FAILURES-}" = true ]
  # Always fatal, like a compiler error: no test report would record it.
  npm run --silent lint
}

main "$@"
