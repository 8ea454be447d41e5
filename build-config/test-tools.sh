# Installs the programs that tests need and Maven does not bring. A test whose program is missing is skipped, and counted so.

# The short tier needs no more than these. Redis and Valkey both ship bin/redis-server, so each has its own prefix.
install_for_unit_tests() {
  apt_install redis-server redis-tools:redis-cli etcd-server:etcd
  install_minio "the S3 tests"
  install_redis_8 "the tests that compare with Redis 8"
  conda_install valkey-server=9.1 "$root/target/tools/valkey" valkey-server "the tests that compare with Valkey"
}

install_redis_8() {
  conda_install redis-server=8.8 "$root/target/tools/redis" redis-server "$1"
}

install_minio() {
  command -v minio >/dev/null || conda_install minio-server "$user_cache/tools" minio "$1"
}

install_kvrocks() {
  command -v kvrocks >/dev/null || conda_install kvrocks=2.14 "$user_cache/tools-kvrocks" kvrocks "$1"
}

# Takes the arguments of ./pika bench. Kvrocks is a download of 250 MB, so only a run that measures it installs it.
install_for_bench() {
  export PATH=$PATH:$user_cache/tools-kvrocks/bin
  [[ $# -gt 0 && ! " $* " =~ \ (-h|--help|-V|--version)\  ]] || return 0
  apt_install redis-server
  [[ $1 != search ]] || install_vector_rivals "$@"
  [[ $1 == beyond ]] || return 0
  install_minio "the cluster's cases"
  [[ $* != *--sides* || $* == *kvrocks* ]] || return 0
  install_kvrocks "the comparisons with Kvrocks"
}

# Takes the arguments of ./pika bench search.
install_vector_rivals() {
  [[ $* != *--parts* || $* =~ --parts[=\ ][a-z,]*vectors ]] || return 0
  [[ $* == *--rivals* && $* != *redis* ]] || install_redis_8 "the comparisons with vector sets"
  [[ $* == *--rivals* && $* != *hnswlib* ]] ||
    conda_install hnswlib=0.8 "$root/target/tools/hnswlib" python "the comparisons with hnswlib"
}

install_for_lint() {
  apt_install python3-flake8 ruby
}

install_for_long_suites() {
  local browser=(chromium)
  ! { command -v chromium-browser || command -v google-chrome; } >/dev/null || browser=()
  apt_install python3-{redis,pytest,celery,rq,django-redis,flake8} ruby-sidekiq:sidekiq prometheus-redis-exporter faketime haproxy ${browser[@]+"${browser[@]}"}
  # Debian's nginx would start a web server.
  conda_install nginx=1.31 "$user_cache/tools-nginx" nginx "the tests with nginx"
  install_kvrocks "the tests that move from and to Kvrocks"
  install_keycloak
  install_redis_py
  conda_install seaweedfs=4.18 "$user_cache/tools-stores" weed "the tests on SeaweedFS"
  conda_install garage=2.2 "$user_cache/tools-stores" garage "the tests on Garage"
  conda_install kubernetes-server=1.34 "$user_cache/tools-kubernetes" kube-apiserver "the Kubernetes tests"
  conda_install kubernetes-helm=4 "$user_cache/tools-kubernetes" helm "the Kubernetes tests"
}

install_keycloak() {
  local version=26.7.3 home=$user_cache/tools-keycloak
  [ ! -d "$home" ] || return 0
  say "installing Keycloak $version from Maven Central into $home"
  rm -rf "$home.new"
  { maven -q -N dependency:unpack "-Dartifact=org.keycloak:keycloak-quarkus-dist:$version:tar.gz" \
    "-DoutputDirectory=$home.new" "-DmarkersDirectory=$home.new" >&2 && mv "$home.new/keycloak-$version" "$home"; } ||
    say "the test with Keycloak is skipped: it could not be installed"
  rm -rf "$home.new"
}

# Debian's redis-py does not retry by default.
install_redis_py() {
  local version=8.1.0 home=$root/target/tools/redis-py
  [ ! -d "$home" ] || return 0
  say "installing redis-py $version from PyPI into $home"
  python3 -m pip install --quiet --disable-pip-version-check --target "$home" "redis==$version" >&2 < /dev/null ||
    say "the tests with redis-py $version are skipped: it could not be installed"
}

install_for_pods() {
  conda_install kubernetes-client=1.34 "$user_cache/tools-kubernetes" kubectl "the tests on pods"
  conda_install coredns "$user_cache/tools-kubernetes" coredns "the tests on pods"
  conda_install nodejs=26 "$user_cache/tools-nodejs" node "the tests on pods"
}

is_installed() {
  local module=${1#python3-}
  case "$1" in
    python3-*) { python3 -c "import ${module//-/_}" || /usr/bin/python3 -c "import ${module//-/_}"; } 2>/dev/null ;;
    *) PATH=$PATH:/usr/sbin command -v "${1#*:}" >/dev/null ;;
  esac
}

# Takes Debian packages, as PACKAGE or PACKAGE:PROGRAM if the program has another name.
apt_install() {
  local as_root=() missing=() wanted
  for wanted in "$@"; do is_installed "$wanted" || missing+=("${wanted%:*}"); done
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

conda_install() {
  local package=$1 prefix=$2 program=$3 tests=$4 installer action=create
  [ ! -x "$prefix/bin/$program" ] || return 0
  if ! installer=$(conda_program); then
    say "$tests are skipped: installing $package from conda-forge needs micromamba, mamba or conda"
    return 0
  fi
  [ ! -d "$prefix/conda-meta" ] || action=install
  say "installing $package from conda-forge into $prefix"
  "$installer" "$action" --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$package" >&2 < /dev/null ||
    say "$tests are skipped: $package could not be installed"
}
