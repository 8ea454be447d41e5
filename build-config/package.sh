# ./pika package: the archive that users install.

# jdk.incubator.vector,jdk.jcmd, jdk.jfr and jdk.management.agent are there for diagnosing a running server.
readonly RUNTIME_MODULES=java.se,jdk.charsets,jdk.httpserver,jdk.incubator.vector,jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.naming.dns,jdk.net,jdk.unsupported

package_usage() {
  cat <<'EOF'
Usage: ./pika package

Writes target/pika-VERSION.tar.gz and prints its path. The archive holds bin/pika, a Java runtime, the console, etc/ and docs/.
It runs on the operating system and CPU architecture on which it was built. Of the AOT caches it has only that of pika dev:
pika train makes the others after the installation. docs/deployment.md explains how to install it.
EOF
}

package() {
  local work="$root/target/package" jars name owner=(--uid 0 --gid 0)
  case "${1-}" in
    '') ;;
    -h | --help) package_usage; exit 0 ;;
    *) package_usage >&2; exit 2 ;;
  esac
  find_jdk
  build_if_stale
  [ ! -f "$without_console" ] || die "a package needs the console, but $(cat "$without_console")"
  lock_build
  jars=("$dist"/lib/admin-cli-*.jar)
  [ ${#jars[@]} -eq 1 ] || die "$dist/lib holds several versions; delete $dist and try again"
  name=$(basename -- "${jars[0]}" .jar)
  name=pika-${name#admin-cli-}
  say "packaging ${name}…"
  rm -rf "$work"
  stage_package "$work/$name"
  case "$(tar --version)" in *GNU*) owner=(--owner=0 --group=0) ;; esac
  tar -cf - "${owner[@]}" --numeric-owner -C "$work" "$name" | gzip > "$work/archive"
  mv -f "$work/archive" "$root/target/$name.tar.gz"
  rm -rf "$work"
  unlock_build
  printf '%s\n' "$root/target/$name.tar.gz"
}

stage_package() {
  local stage=$1
  mkdir -p "$stage/bin" "$stage/lib"
  cp "$root/pika" "$stage/bin/pika"
  chmod +x "$stage/bin/pika"
  ln -s bin/pika "$stage/pika" # the manual and the CLI's hints say ./pika
  cp -R "$root/etc" "$root/docs" "$root"/*.md "$root/LICENSE" "$stage"
  cp -p "$dist"/lib/*.jar "$stage/lib"
  drop_foreign_libraries "$stage"/lib/rocksdbjni-*.jar
  "$java_home/bin/jlink" --add-modules "$RUNTIME_MODULES" --no-header-files --no-man-pages --output "$stage/runtime" >&2 ||
    die "jlink failed; some distributions ship the JDK's jmods as a separate package"
  discard_caches "$stage" # leaves the name that etc/jvm/installed-node.options uses
  "$stage/bin/pika" --version > /dev/null || die "the packaged command line does not run"
  make_dev_cache "$stage"
  chmod -R u+w,go=rX "$stage"
}

# pika dev must start quickly right after unpacking, as on a CI runner. The options and the class path are those of run_cli.
make_dev_cache() {
  local stage=$1 log=$1.log
  "$stage/runtime/bin/java" "@$stage/etc/jvm/pika-node.options" "@$stage/etc/jvm/pika-dev.options" "-XX:AOTCacheOutput=$stage/lib/pika-dev.aot" \
    -cp "$(class_path "$stage")" io.pika.cli.PikaMain dev --port 0 -- /bin/sh -c : > "$log" 2>&1 < /dev/null &&
    [ -s "$stage/lib/pika-dev.aot" ] || die_with_log "the cache of pika dev could not be made" "$log"
}

# Most of RocksDB's jar is native code for platforms on which the bundled runtime cannot run.
drop_foreign_libraries() {
  local jar=$1 prefix
  case "$(uname -sm)" in
    'Linux x86_64') prefix=librocksdbjni-linux64 ;;
    'Linux aarch64') prefix=librocksdbjni-linux-aarch64 ;;
    *) return 0 ;;
  esac
  mkdir "$jar.d"
  (cd -- "$jar.d" && "$java_home/bin/jar" xf "$jar" META-INF org "$prefix") >&2
  # Uncompressed, it stays above the size up to which JoinedJar would copy it.
  "$java_home/bin/jar" c0Mf "$jar" -C "$jar.d" . >&2
  rm -rf "$jar.d"
}
