# ./pika test, ./pika lint and ./pika soak.

# The share of their seeds and programs that the randomized unit tests run in the short tier.
readonly SHORT_SCALE=0.2

test_usage() {
  cat <<'EOF'
Usage: ./pika test [--quick | --changed | --all] [MODULE] [maven arguments]

  ./pika test                          the unit tests with fewer seeds, and three suites with real processes
  ./pika test --quick                  only the unit tests
  ./pika test --changed                the tests for the last four hours' changes, and a rotating shard of the long suites;
                                       --minutes=N caps the time (default 20)
  ./pika test --all                    the static checks, and every test that is not a soak test
  ./pika test pika-node/wal-server     only that module's tests; pika-node means all its sub-modules
  ./pika test pika-node/engine -Dtest=FooTest
  ./pika test -Dit.test=CrashIT        only these suites of tests/suites.txt
  ./pika lint                          only the static checks

The last line says how many tests passed, failed and were skipped; the exit code is 0 when none failed.
EOF
}

run_tests() {
  local tier=short goal=verify minutes=20 options=() selected=() module rc=0 apps_rc=0 started=$SECONDS installed
  while [ $# -gt 0 ]; do
    case "$1" in
      -h | --help) test_usage; exit 0 ;;
      --quick) goal=test ;;
      --all | --changed) tier=${1#--} ;;
      --minutes=*) minutes=${1#*=}; [[ $minutes =~ ^[1-9][0-9]*$ ]] || die "--minutes takes a whole number above 0" ;;
      -*) options+=("$1") ;;
      *)
        [ -f "$root/$1/pom.xml" ] || die "there is no module $1; modules: $(modules | paste -sd ' ' -)"
        for module in $(modules); do
          case "$module/" in "${1%/}"/*) selected+=("$module") ;; esac
        done ;;
    esac
    shift
  done
  [[ $tier != short || " ${options[*]-}" != *" -Dit.test="* ]] || tier=named
  install_for_unit_tests
  if [ "$tier" != short ] && [ "$goal" = verify ] && [[ " ${selected[*]-tests} " == *" tests "* ]]; then
    install_for_long_suites
    bash "$root/tests/apps/prepare.sh" || apps_rc=$?
  fi
  installed=$SECONDS
  add_tier_options
  [ "$goal" = test ] || drop_outdated_libraries
  delete_from_targets surefire-reports failsafe-reports selected
  # The root pom skips the tests of the modules that are built only as dependencies, which lack this file.
  for module in ${selected[@]+"${selected[@]}"}; do mkdir -p "$root/$module/target" && : > "$root/$module/target/selected"; done
  [ ${#selected[@]} -eq 0 ] || options=(-pl "$(IFS=,; echo "${selected[*]}")" -am -Dpika.selected "${options[@]}")
  [ -n "${soaking-}" ] || ! make_scratch || options=("-Dtest.tmpdir=$scratch" "${options[@]}")
  # Every module's tests run, also after a failure; the counts decide the exit code. Two modules at a time: many tests wait.
  maven -T 2 -Dmaven.test.failure.ignore=true "${options[@]}" "$goal" || rc=$?
  [ "$apps_rc" -eq 0 ] || say "tests/apps/prepare.sh failed (exit code $apps_rc); see the start of this output"
  [ "$tier" != all ] || { mkdir -p "$root/target" && table_with_measured_times > "$root/target/suites.txt"; }
  count_tests "$rc" $((installed - started)) $((SECONDS - installed)) && [ "$apps_rc" -eq 0 ]
}

# Puts the options of run_tests's tier before the user's, which therefore win.
add_tier_options() {
  local own=(-Dquick) selection
  case "$tier" in
    short)
      own+=("-Dit.test=$(awk '$2 == "short" { print $1 }' "$root/tests/suites.txt" | paste -sd , -)")
      [[ " ${options[*]-}" == *" -Dtest="* ]] || own+=("-Dpika.scale=$SHORT_SCALE") ;;
    named) [[ " ${options[*]}" == *" -Dtest="* ]] || own+=(-Dtest=none) ;;
    changed)
      # Three minutes are kept for Maven, the edited unit tests and the AOT caches.
      selection=$("$java_home/bin/java" "$root/testkit/src/main/java/io/pika/testkit/suites/SelectionMain.java" "$root" \
        $(((minutes - 3) * 60 - (SECONDS - started))) "$(slowness)") || die "the tests could not be selected"
      # shellcheck disable=SC2206 # two words
      own+=($selection -Dfailsafe.failIfNoSpecifiedTests=false) ;;
    all) own=() ;;
  esac
  [ "$goal" != test ] || own+=(-DexcludedGroups=jars) # --quick builds none
  if [ "$tier" = all ]; then discard_unchecked_classes; else note_unchecked; fi
  options=(-Dsurefire.failIfNoSpecifiedTests=false ${own[@]+"${own[@]}"} ${options[@]+"${options[@]}"})
}

# Formatting, Error Prone and NullAway for Java, tsc and oxlint for the console, and the linters of the test applications.
lint() {
  [ $# -eq 0 ] || die "lint takes no arguments"
  install_for_lint
  bash "$root/tests/apps/prepare.sh"
  discard_unchecked_classes
  drop_outdated_libraries
  maven -q -T 2 -DskipTests package
  say "the static checks passed"
}

discard_unchecked_classes() {
  [ -f "$root/target/unchecked" ] || return 0
  say "compiling everything anew: some of it was built without the checks"
  delete_from_targets classes test-classes maven-status
  rm -f "$root/target/unchecked"
}

# Sets $scratch to a new directory in memory, if there is room and programs can run from it. Syncs then cost nothing,
# and a killed process loses the same as on a disk. PowerLossIT tests the syncs on a file system of its own.
make_scratch() {
  local needed_kb=$((8 << 20))
  [ -w /dev/shm ] && ! grep -q ' /dev/shm .*noexec' /proc/mounts || return 1
  [ "$(df -Pk /dev/shm | awk 'NR == 2 { print $4 }')" -ge "$needed_kb" ] || return 1
  scratch=$(mktemp -d /dev/shm/pika.XXXXXX) || return 1
  chmod 711 "$scratch" # PackageIT runs the product as another user
  trap 'rm -rf "$scratch"' EXIT
}

delete_from_targets() {
  local module name
  for module in $(modules); do
    for name in "$@"; do rm -rf "${root:?}/$module/target/$name"; done
  done
}

soak_usage() {
  cat <<'EOF'
Usage: ./pika soak [SEEDS | scenarios | serverless | neighbours | operations | large | kubernetes | upgrade | full SUITE]

  ./pika soak              the scenarios and, if they pass, the simulations with 2000 seeds; several hours on two cores
  ./pika soak SEEDS        the simulations, each with that many seeds
  ./pika soak scenarios    the integration tests that ./pika test --all skips
  ./pika soak serverless   100 faults in an encrypted serverless cluster; takes -Dpika.faults=N and -Dpika.seed=N
  ./pika soak neighbours   heavy tenants beside a quiet one, on a standalone server and on a cluster; about 25 minutes;
                           takes -Dpika.cells=REGEX and -Dpika.cell-ms=N
  ./pika soak operations   30 minutes of stalled, full and unmounted disks and pauses; needs root; takes -Dpika.minutes=N
  ./pika soak large        one database of 30 GB on a standalone server, through kills; needs Linux and 70 GB of disk;
                           about 70 minutes; takes -Dpika.megabytes=N; follow it in tests/target/large-database.txt
  ./pika soak kubernetes   builds the image, and runs the chart on real pods in private namespaces; needs root, cgroup v1 and mmdebstrap;
                           -Dpika.jars=target/dist builds the image from those jars instead of the sources
  ./pika soak upgrade      rolling upgrades from the earlier releases under load, and a comparison of the public classes;
                           "upgrade classic", "upgrade serverless", "upgrade formats" or "upgrade api" runs one of them,
                           and "upgrade 0.3.0" the cases of that release; -Dpika.released=DIR (0.1.0),
                           -Dpika.released.serverless=DIR (0.2.0) and -Dpika.released.safeguards=DIR (0.3.0) name built copies
  ./pika soak full SUITE   integration suites at full size, such as CrashIT,ImportIT; one can take an hour

A seed that fails is named; docs/testing.md says what they check.
EOF
}

# Tests that take too long for every run. They use the disk, and run one suite at a time.
soak() {
  local soaking=yes
  local black_box=(tests -Dpika.test.processes=1 -Dfailsafe.failIfNoSpecifiedTests=false -Dpika.soak=true)
  local upgrades=ReleasedApiIT,UpgradeIT,ServerlessUpgradeIT,FormatUpgradeIT
  case "${1-}" in
    -h | --help) soak_usage; exit 0 ;;
    '') (soak scenarios) && soak 2000; return ;;
    scenarios) shift; run_tests "${black_box[@]}" '-Dit.test=*IT' -Dgroups=soak "$@"; return ;;
    serverless) shift; run_tests "${black_box[@]}" -Dit.test=ServerlessHistoryIT,SeparateRolesIT,ServerlessUpIT "$@"; return ;;
    neighbours) shift; soak full NeighbourLoadIT "$@"; return ;;
    operations) shift; soak full OperatingFaultsIT "$@"; return ;;
    large) shift; soak full LargeDatabaseIT "$@"; return ;;
    kubernetes) shift; install_for_pods; bash "$root/tests/pods/prepare.sh"; soak full PodsIT -Dpika.pods=true "$@"; return ;;
    full)
      [[ ${2-} == *IT* ]] || die "soak full takes the names of integration suites, such as CrashIT"
      run_tests "${black_box[@]}" -Dpika.full=true "-Dit.test=$2" "${@:3}"; return ;;
    upgrade)
      shift
      case "${1-}" in
        api) shift; upgrades=ReleasedApiIT ;;
        classic) shift; upgrades=UpgradeIT ;;
        formats) shift; upgrades=FormatUpgradeIT ;;
        serverless) shift; upgrades=ServerlessUpgradeIT ;;
        0.3.0) shift; upgrades='ReleasedApiIT#*Level3*,ServerlessUpgradeIT#*Level3*,FormatUpgradeIT' ;;
      esac
      run_tests "${black_box[@]}" "-Dit.test=$upgrades" "$@"; return ;;
  esac
  [[ $1 =~ ^[1-9][0-9]*$ ]] || die "soak takes scenarios, serverless, neighbours, operations, large, kubernetes, upgrade, full or a number of seeds, such as 100000"
  run_tests --quick -Dtest.compilers= "-Dtest=*SimTest,HandOverTest,RulesAgainstRedisTest,TableKeySpacePropertyTest" \
    -Dpika.rounds=100 -Dpika.acl.programs=3000 -Dpika.differential.programs=3000 \
    "-Dpika.seeds=$1" "-Dpika.storage.seeds=$1"
}
