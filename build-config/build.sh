# Builds a checkout into target/dist when its sources have changed.

# Maven does not compile again what a quick build has compiled without Error Prone; a test of everything has to.
note_unchecked() { mkdir -p "$root/target" && : > "$root/target/unchecked"; }

# Runs Maven by the wrapper with the JDK found; a JDK newer than the build's own is named to it.
maven() {
  local toolchain=()
  [ "$java_major" -eq "$NEEDED_JDK" ] || toolchain=("-Dpika.jdk=[$java_major,$((java_major + 1)))")
  # shellcheck disable=SC2086 # PIKA_MAVEN_OPTS is a list of words
  (cd -- "$root" && JAVA_HOME=$java_home ./mvnw ${toolchain[@]+"${toolchain[@]}"} ${PIKA_MAVEN_OPTS-} "$@")
}

# Prints the directory of each module, relative to the root. pika-node has one level of sub-modules.
modules() {
  local pom
  for pom in "$root"/*/pom.xml "$root"/pika-node/*/pom.xml; do
    [ -f "$pom" ] || continue
    pom=${pom#"$root"/}
    printf '%s\n' "${pom%/pom.xml}"
  done
}

# Whether anything in these paths of any module has changed since the last build. A directory changes when a file in it is deleted.
changed_since_build() {
  local module name paths=("$root/pom.xml")
  for module in $(modules); do
    for name in "$@"; do paths+=("$root/$module/$name"); done
  done
  [ -n "$(find "${paths[@]}" -newer "$dist/built" 2>/dev/null | head -n 1)" ]
}

is_stale() {
  [ -f "$dist/built" ] || return 0
  changed_since_build pom.xml package.json package-lock.json src/main ||
    { [ -f "$without_console" ] && "$root/dashboard-web/build.sh" missed; }
}

build_if_stale() {
  if [ -n "${PIKA_NO_BUILD-}" ]; then
    [ -d "$dist/lib" ] || die "nothing was built yet, and PIKA_NO_BUILD forbids to build"
    return 0
  fi
  is_stale || return 0
  lock_build
  if is_stale; then # whoever held the lock may have built it
    build
  fi
  unlock_build
}

lock_build() {
  mkdir -p "$root/target"
  take_lock "$root/target/build.lock" building
  trap unlock_build EXIT
}

unlock_build() {
  rm -f "$root/target/build.lock"
  trap - EXIT INT TERM HUP
}

# Libraries that a changed pom no longer names must not stay on the class path. A test run fills lib/ too, but leaves no file "built".
drop_outdated_libraries() {
  if [ "$root/pom.xml" -nt "$dist/lib" ] || { [ -f "$dist/built" ] && changed_since_build pom.xml; }; then
    rm -rf "$dist/lib" "$dist/built"
  fi
}

build() {
  local log="$root/target/build.log" started=$SECONDS
  if [ -d "$dist/lib" ]; then say "building what has changed…"; else say "building (first time takes some minutes)…"; fi
  mkdir -p "$dist"
  stop_background_training
  drop_outdated_libraries
  : > "$dist/building" # the time of the start: what is edited meanwhile counts as newer
  note_unchecked
  if ! maven -q -T 2 -Dquick -Dmaven.test.skip=true -pl admin-cli -am package > "$log" 2>&1 < /dev/null; then
    die_with_log "the build failed" "$log"
  fi
  mv -f "$dist/building" "$dist/built"
  say "built in $((SECONDS - started)) s"
  [ ! -f "$without_console" ] || say "$(cat "$without_console")"
  find_caches || discard_caches "$dist"
}

# ./pika build and ./pika bench wait for the caches, so that nothing runs in the background afterwards.
make_caches_if_missing() {
  [ -n "${PIKA_NO_BUILD-}${PIKA_NO_CACHES-}" ] || make_caches ||
    say "no caches for fast starts could be made, see $caches/training.log; everything works without them"
}

is_bench_stale() {
  [ -f "$dist/bench.classpath" ] && [ ! "$dist/built" -nt "$dist/bench.classpath" ] || return 0
  [ -f "$root/tests/target/classes/io/pika/tests/bench/BenchMain.class" ] || return 0 # a test run that was cut off
  [ -n "$(find "$root"/tests/pom.xml "$root"/tests/src/main "$root"/testkit/src/main -newer "$dist/bench.classpath" | head -n 1)" ]
}

# The benchmarks are no part of what users run: built only for those who measure, with the rest as Maven left it.
build_bench_if_stale() {
  [ -z "${PIKA_NO_BUILD-}" ] || [ ! -f "$dist/bench.classpath" ] || return 0
  is_bench_stale || return 0
  lock_build
  say "building the benchmarks…"
  note_unchecked
  if ! maven -q -Dquick -Dmaven.test.skip=true -Pbench -pl tests -am package > "$root/target/build.log" 2>&1 < /dev/null; then
    die_with_log "the build failed" "$root/target/build.log"
  fi
  touch "$dist/bench.classpath"
  unlock_build
}
