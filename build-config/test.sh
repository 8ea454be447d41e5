# ./pika test and ./pika soak.

test_usage() {
  cat <<'EOF'
Usage: ./pika test [--quick] [MODULE] [maven arguments]

  ./pika test                          checks, unit tests, black box tests with real processes
  ./pika test --quick                  unit tests only, without the checks
  ./pika test pika-node/wal-server     only that module's tests; pika-node means all its sub-modules
  ./pika test pika-node/engine -Dtest=FooTest

The last line says how many tests passed, failed and were skipped; the exit code is 0 when none failed.
EOF
}

run_tests() {
  local goal=verify options=() selected=() module rc=0 apps_rc=0 unchecked="$root/target/unchecked" started=$SECONDS installed
  while [ $# -gt 0 ]; do
    case "$1" in
      -h | --help) test_usage; exit 0 ;;
      --quick) goal=test; options+=(-Dquick) ;;
      -*) options+=("$1") ;;
      *)
        [ -f "$root/$1/pom.xml" ] || die "there is no module $1; modules: $(modules | paste -sd ' ' -)"
        for module in $(modules); do
          case "$module/" in "${1%/}"/*) selected+=("$module") ;; esac
        done ;;
    esac
    shift
  done
  install_for_tests
  install_from_conda
  if [ "$goal" = verify ] && [[ " ${selected[*]-tests} " == *" tests "* ]] && [ -f "$root/tests/apps/prepare.sh" ]; then
    bash "$root/tests/apps/prepare.sh" || apps_rc=$?
  fi
  installed=$SECONDS
  delete_from_targets surefire-reports failsafe-reports selected
  # The root pom skips the tests of the modules that are built only as dependencies, which lack this file.
  for module in ${selected[@]+"${selected[@]}"}; do mkdir -p "$root/$module/target" && : > "$root/$module/target/selected"; done
  [ ${#selected[@]} -eq 0 ] || options=(-pl "$(IFS=,; echo "${selected[*]}")" -am -Dpika.selected ${options[@]+"${options[@]}"})
  if [ "$goal" = test ]; then
    note_unchecked
  elif [ -f "$unchecked" ]; then
    say "compiling everything anew: some of it was built without the checks"
    delete_from_targets classes test-classes maven-status
    rm -f "$unchecked"
  fi
  [ -n "${soaking-}" ] || ! make_scratch || options=("-Dtest.tmpdir=$scratch" ${options[@]+"${options[@]}"})
  # Every module's tests run, also after a failure; the counts decide the exit code. Two modules at a time: many tests wait.
  maven -T 2 -Dmaven.test.failure.ignore=true ${options[@]+"${options[@]}"} "$goal" || rc=$?
  [ "$apps_rc" -eq 0 ] || say "tests/apps/prepare.sh failed (exit code $apps_rc); see the start of this output"
  count_tests "$rc" $((installed - started)) $((SECONDS - installed)) && [ "$apps_rc" -eq 0 ]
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
Usage: ./pika soak [SEEDS | scenarios | serverless | operations | tiering | kubernetes | upgrade | full SUITE]

  ./pika soak [SEEDS]      the simulations, each with that many seeds (default 2000: an hour or two on two cores)
  ./pika soak scenarios    the long integration tests that ./pika test skips
  ./pika soak serverless   100 faults in an encrypted serverless cluster; takes -Dpika.faults=N and -Dpika.seed=N
  ./pika soak operations   30 minutes of stalled, full and unmounted disks and pauses; needs root; takes -Dpika.minutes=N
  ./pika soak tiering      5 GB on MinIO through 500 MB of caches; needs 20 GB of disk; takes -Dpika.megabytes=N
  ./pika soak kubernetes   builds the image, and runs the chart on real pods in private namespaces; needs root, cgroup v1 and mmdebstrap;
                           -Dpika.jars=target/dist builds the image from those jars instead of the sources
  ./pika soak upgrade      rolling upgrades from both earlier releases under load, and a comparison of the public classes;
                           "upgrade classic", "upgrade serverless" or "upgrade api" runs one of them;
                           -Dpika.released=DIR and -Dpika.released.serverless=DIR name built copies
  ./pika soak full SUITE   integration suites at full size, such as CrashIT,ImportIT; one can take an hour

A seed that fails is named; docs/testing.md says what they check.
EOF
}

# Tests that take too long for every run. They use the disk, and run one suite at a time.
soak() {
  local soaking=yes
  local black_box=(tests -Dpika.test.processes=1 -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false -Dpika.soak=true)
  local upgrades=ReleasedApiIT,UpgradeIT,ServerlessUpgradeIT
  case "${1-}" in
    -h | --help) soak_usage; exit 0 ;;
    scenarios) shift; run_tests "${black_box[@]}" -Dgroups=soak "$@"; return ;;
    serverless) shift; run_tests "${black_box[@]}" -Dit.test=ServerlessHistoryIT,SeparateRolesIT,ServerlessUpIT "$@"; return ;;
    operations) shift; soak full OperatingFaultsIT "$@"; return ;;
    tiering) shift; soak full LargeTableIT "$@"; return ;;
    kubernetes) shift; install_for_pods; bash "$root/tests/pods/prepare.sh"; soak full PodsIT -Dpika.pods=true "$@"; return ;;
    full)
      [[ ${2-} == *IT* ]] || die "soak full takes the names of integration suites, such as CrashIT"
      run_tests "${black_box[@]}" -Dpika.full=true "-Dit.test=$2" "${@:3}"; return ;;
    upgrade)
      shift
      case "${1-}" in
        api) shift; upgrades=ReleasedApiIT ;;
        classic) shift; upgrades=UpgradeIT ;;
        serverless) shift; upgrades=ServerlessUpgradeIT ;;
      esac
      run_tests "${black_box[@]}" "-Dit.test=$upgrades" "$@"; return ;;
  esac
  [[ ${1-2000} =~ ^[1-9][0-9]*$ ]] || die "soak takes scenarios, serverless, operations, tiering, kubernetes, upgrade, full or a number of seeds, such as 100000"
  run_tests --quick -Dtest.compilers= "-Dtest=*SimTest,HandOverTest,RulesAgainstRedisTest,TableKeySpacePropertyTest" \
    -Dpika.rounds=100 -Dpika.acl.programs=3000 -Dpika.differential.programs=3000 -Dsurefire.failIfNoSpecifiedTests=false \
    "-Dpika.seeds=${1-2000}" "-Dpika.storage.seeds=${1-2000}"
}
