# The commands of ./pika in a source checkout. The launcher loads this file and sets $root. Environment variables:
#   PIKA_JAVA_HOME  the JDK to use
#   PIKA_NO_BUILD   when set, runs what was built last, and makes no caches
#   PIKA_NO_CACHES  when set, only ./pika train makes the caches for fast starts
#   PIKA_MAVEN_OPTS more arguments for every Maven run, such as -Dmaven.repo.local=DIR or --offline

for part in jdk build package test test-tools test-report; do source "$root/build-config/$part.sh"; done

run_checkout() {
  dist="$root/target/dist"
  without_console="$root/dashboard-web/target/without-console" # says why the last build left the web console out
  case "${1-}" in
    test) shift; find_jdk; run_tests "$@" ;;
    soak) shift; find_jdk; soak "$@" ;;
    lint) shift; find_jdk; lint "$@" ;;
    fmt) find_jdk; maven -q spotless:apply ;;
    bench) shift; find_jdk; build_if_stale; build_bench_if_stale; make_caches_if_missing; install_for_bench "$@"; run_bench "$@" ;;
    build) find_jdk; build_if_stale; make_caches_if_missing; say "built: $dist/lib" ;;
    train) shift; find_jdk; [ $# -gt 0 ] || build_if_stale; train "$@" ;;
    package) shift; package "$@" ;;
    server) shift; find_jdk; build_if_stale; run_server "$@" ;;
    *) find_jdk; build_if_stale; run_command "$@" ;;
  esac
}

# The load is made in this JVM: its optimising compiler is needed, and its memory stays small.
run_bench() {
  exec "$java_home/bin/java" -Xms128m -Xmx512m -XX:MaxDirectMemorySize=1g -XX:+UseSerialGC -Dslf4j.internal.verbosity=ERROR \
    --enable-native-access=ALL-UNNAMED -Xlog:disable -Xlog:all=error:stderr "-Dpika.home=$root" \
    -cp "$root/tests/target/classes:$(cat "$dist/bench.classpath")" io.pika.tests.bench.BenchMain "$@"
}
