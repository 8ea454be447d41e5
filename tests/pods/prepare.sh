#!/usr/bin/env bash
# Checks that this machine can run pods, and downloads what the sandbox needs into the cache. Only this step uses the network.
set -euo pipefail

cache=${XDG_CACHE_HOME:-$HOME/.cache}/pika
readonly NODE_PACKAGES=buildah,netavark,runc,containerd,containernetworking-plugins,iptables,iproute2,conntrack,etcd-server,tini,openssl,curl,procps,mount

refuse() {
  echo "this machine cannot run pods: $*" >&2
  exit 3
}

check() {
  local program
  [ "$(uname -s)" = Linux ] || refuse "it needs Linux"
  [ "$(id -u)" -eq 0 ] || refuse "it needs root"
  for program in unshare nsenter ip pivot_root git mmdebstrap; do
    command -v "$program" > /dev/null || refuse "$program is missing (Debian: apt-get install util-linux iproute2 git mmdebstrap)"
  done
  [ -d /sys/fs/cgroup/memory ] || refuse "it needs cgroup v1; boot with systemd.unified_cgroup_hierarchy=0"
  unshare --net --mount --pid --cgroup --fork true 2> /dev/null || refuse "it may not create namespaces; a container must be privileged"
  unshare --net sh -c 'ip link add name test0 type bridge && ip link add type veth && test -e /proc/sys/net/bridge' 2> /dev/null ||
    refuse "the kernel modules bridge, veth and br_netfilter are not loaded"
  grep -qw overlay /proc/filesystems || refuse "the kernel module overlay is not loaded"
  [ "$(awk '/^MemAvailable/ { print int($2 / 1048576) }' /proc/meminfo)" -ge 10 ] || refuse "it needs 10 GB of free memory"
  for program in tools-kubernetes/bin/{kubelet,kubectl,helm,coredns} tools-nodejs/bin/node tools/bin/minio; do
    [ -x "$cache/$program" ] || refuse "${program##*/} is missing; installing it from conda-forge needs micromamba, mamba or conda"
  done
}

# An interrupted download leaves only the .part name.
bootstrap() {
  local target=$cache/pods/$1
  shift
  [ ! -e "$target" ] || return 0
  echo "installing Debian 13 into $target" >&2
  mkdir -p "$cache/pods"
  rm -rf --one-file-system "$target.part"
  mmdebstrap --quiet --variant=minbase "$@" trixie "$target.part"
  mv "$target.part" "$target"
}

check
bootstrap base.tar --format=tar
bootstrap node --format=directory "--include=$NODE_PACKAGES"
