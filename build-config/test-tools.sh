# Installs the programs that tests need.

# What tests need that Maven does not bring: a real Redis to compare with, a client in another language, etcd, a browser. Without them
# those tests are skipped and counted so.
install_for_tests() {
  local as_root=() missing=() module
  if ! { command -v redis-server && command -v redis-cli; } >/dev/null; then missing+=(redis-server redis-tools); fi
  for module in redis celery rq django_redis flake8; do
    if ! { python3 -c "import $module" || /usr/bin/python3 -c "import $module"; } 2>/dev/null; then missing+=("python3-${module//_/-}"); fi
  done
  command -v sidekiq >/dev/null || missing+=(ruby-sidekiq)
  command -v prometheus-redis-exporter >/dev/null || missing+=(prometheus-redis-exporter)
  command -v faketime >/dev/null || missing+=(faketime)
  command -v etcd >/dev/null || missing+=(etcd-server)
  command -v chromium >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null || missing+=(chromium)
  [ ${#missing[@]} -gt 0 ] || return 0
  if ! command -v apt-get >/dev/null; then
    say "missing: ${missing[*]}; tests that need them are skipped. Install them with your package manager."
    return 0
  fi
  if [ "$(id -u)" -ne 0 ]; then
    if ! command -v sudo >/dev/null || ! sudo -n true 2>/dev/null; then
      say "tests that need ${missing[*]} are skipped. Install them with: sudo apt-get install ${missing[*]}"
      return 0
    fi
    as_root=(sudo -n)
  fi
  say "installing ${missing[*]}, which tests need"
  # RUNLEVEL=1 keeps the package from starting a server on port 6379.
  if ! { ${as_root[@]+"${as_root[@]}"} env DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get -qq update &&
    ${as_root[@]+"${as_root[@]}"} env DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get -qq -y install "${missing[@]}"; } >&2; then
    say "that did not work: tests that need ${missing[*]} are skipped"
  fi
}

# Servers that Debian does not package, or not in these versions. Redis and Valkey both ship bin/redis-server, so each has its own prefix.
install_from_conda() {
  local tools=${XDG_CACHE_HOME:-${HOME-}/.cache}/pika/tools
  command -v minio >/dev/null || conda_install minio-server "$tools" minio "the S3 tests"
  conda_install redis-server=8.8 "$root/target/tools/redis" redis-server "the tests that import from Redis 8"
  conda_install valkey-server=9.1 "$root/target/tools/valkey" valkey-server "the tests that import from Valkey"
  conda_install kubernetes-server=1.34 "$tools-kubernetes" kube-apiserver "the Kubernetes tests"
  conda_install kubernetes-helm=4 "$tools-kubernetes" helm "the Kubernetes tests"
}

install_for_pods() {
  local tools=${XDG_CACHE_HOME:-${HOME-}/.cache}/pika/tools
  install_from_conda
  conda_install minio-server "$tools" minio "the tests on pods"
  conda_install kubernetes-client=1.34 "$tools-kubernetes" kubectl "the tests on pods"
  conda_install coredns "$tools-kubernetes" coredns "the tests on pods"
  conda_install nodejs=22 "$tools-nodejs" node "the tests on pods"
}

conda_install() {
  local package=$1 prefix=$2 program=$3 tests=$4 installer action=create
  [ ! -x "$prefix/bin/$program" ] || return 0
  if ! installer=$(command -v micromamba || command -v mamba || command -v conda); then
    say "$tests are skipped: installing $package from conda-forge needs micromamba, mamba or conda"
    return 0
  fi
  [ ! -d "$prefix/conda-meta" ] || action=install
  say "installing $package from conda-forge into $prefix"
  "$installer" "$action" --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$package" >&2 < /dev/null ||
    say "$tests are skipped: $package could not be installed"
}
