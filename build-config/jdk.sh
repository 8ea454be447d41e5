# Finds the JDK of a checkout.

readonly NEEDED_JDK=25

# Sets java_home and java_major to the first JDK that is new enough; the place that the user named goes first.
find_jdk() {
  local candidate on_path
  java_home='' java_major=0
  if [ -n "${PIKA_JAVA_HOME-}" ]; then
    consider "$PIKA_JAVA_HOME"
    [ -n "$java_home" ] || die "PIKA_JAVA_HOME=$PIKA_JAVA_HOME is no JDK $NEEDED_JDK or newer"
    return
  fi
  [ -z "${JAVA_HOME-}" ] || consider "$JAVA_HOME"
  if [ -z "$java_home" ] && on_path=$(command -v javac); then
    on_path=$(resolve_link "$on_path")
    consider "$(dirname -- "$(dirname -- "$on_path")")"
  fi
  for candidate in "${PIKA_JVM_DIR:-/usr/lib/jvm}"/* "${HOME:-/nonexistent}"/.jdks/* \
    "${HOME:-/nonexistent}"/.sdkman/candidates/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home /opt/jdk*; do
    [ -z "$java_home" ] || break
    [ ! -d "$candidate" ] || consider "$candidate"
  done
  [ -n "$java_home" ] || explain_missing_jdk
}

# A JDK says its version in a file, so that no JVM has to be started to learn it.
consider() {
  local line version major
  [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 0
  while IFS= read -r line || [ -n "$line" ]; do
    case "$line" in
      JAVA_VERSION=*)
        version=${line#JAVA_VERSION=}; version=${version//\"/}
        major=${version%%[!0-9]*}
        if [ -n "$major" ] && [ "$major" -ge "$NEEDED_JDK" ]; then
          java_home=$1 java_major=$major
        fi
        return 0 ;;
    esac
  done < "$1/release"
}

explain_missing_jdk() {
  local found='none'
  if command -v java >/dev/null; then
    found=$(java -version 2>&1 | head -n 1) || found='one that does not run'
  fi
  cat >&2 <<EOF
pika: a JDK $NEEDED_JDK or newer is needed and was not found.

  looked at: PIKA_JAVA_HOME, JAVA_HOME (${JAVA_HOME:-not set}), PATH, ${PIKA_JVM_DIR:-/usr/lib/jvm}, ~/.jdks, ~/.sdkman
  java on the PATH: $found

Install one, then try again:
  Debian, Ubuntu   sudo apt-get install openjdk-$NEEDED_JDK-jdk   (or temurin-$NEEDED_JDK-jdk, see https://adoptium.net/installation/linux)
  Fedora           sudo dnf install java-$NEEDED_JDK-openjdk-devel
  macOS            brew install openjdk@$NEEDED_JDK
  without root     curl -s https://get.sdkman.io | bash, then: sdk install java $NEEDED_JDK-tem
or set PIKA_JAVA_HOME to the directory of one.
EOF
  exit 1
}
