# Finds the JDK of a checkout, or installs one.

readonly NEEDED_JDK=25

# Sets java_home and java_major to the first JDK that is new enough; the place that the user named goes first.
find_jdk() {
  local candidate on_path brew keg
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
  # Homebrew does not link its JDKs into the PATH.
  for brew in ${HOMEBREW_PREFIX:+"$HOMEBREW_PREFIX"} /opt/homebrew /usr/local; do
    for keg in "$brew/opt/openjdk@$NEEDED_JDK" "$brew/opt/openjdk"; do
      [ -n "$java_home" ] || consider "$keg/libexec/openjdk.jdk/Contents/Home"
      [ -n "$java_home" ] || consider "$keg/libexec"
    done
  done
  [ -n "$java_home" ] || use_conda_jdk
  [ -n "$java_home" ] || explain_missing_jdk
}

# Prints the path of micromamba, mamba or conda. Their shell setup defines a function and a variable, and may leave the PATH alone.
conda_program() {
  command -v micromamba || command -v mamba || command -v conda || command -v "${MAMBA_EXE:-${CONDA_EXE:-conda}}"
}

# A conda environment cannot be renamed, so a file marks a complete installation.
use_conda_jdk() {
  local prefix=$user_cache/jdk-$NEEDED_JDK installer
  if [ ! -f "$prefix/installed" ] && installer=$(conda_program) && mkdir -p "$user_cache"; then
    take_lock "$prefix.lock" "installing a JDK"
    if [ ! -f "$prefix/installed" ]; then
      say "no JDK $NEEDED_JDK was found; installing openjdk from conda-forge into $prefix"
      rm -rf "$prefix"
      if "$installer" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "openjdk=$NEEDED_JDK" >&2 < /dev/null; then
        : > "$prefix/installed"
      else
        say "pika: $installer could not install openjdk"
      fi
    fi
    rm -f "$prefix.lock"
    trap - INT TERM HUP
  fi
  [ ! -f "$prefix/installed" ] || consider "$prefix/lib/jvm"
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

  looked at: PIKA_JAVA_HOME, JAVA_HOME (${JAVA_HOME:-not set}), PATH, ${PIKA_JVM_DIR:-/usr/lib/jvm}, ~/.jdks, ~/.sdkman, Homebrew
  java on the PATH: $found

Install one, then try again:

  $(jdk_install_command)

Or set PIKA_JAVA_HOME to the directory of one. With micromamba or conda on the PATH, ./pika installs one itself.
EOF
  exit 1
}

# Older releases of Debian and Ubuntu have no package of this JDK.
jdk_install_command() {
  if command -v brew >/dev/null; then
    echo "brew install openjdk@$NEEDED_JDK"
  elif apt-cache show "openjdk-$NEEDED_JDK-jdk-headless" >/dev/null 2>&1; then
    echo "sudo apt-get install openjdk-$NEEDED_JDK-jdk-headless"
  elif command -v dnf >/dev/null; then
    echo "sudo dnf install java-$NEEDED_JDK-openjdk-devel"
  elif command -v zypper >/dev/null; then
    echo "sudo zypper install java-$NEEDED_JDK-openjdk-devel"
  elif command -v pacman >/dev/null; then
    echo "sudo pacman -S jdk-openjdk"
  else
    echo "curl -s https://get.sdkman.io | bash && source ~/.sdkman/bin/sdkman-init.sh && sdk install java $NEEDED_JDK-tem"
  fi
}
