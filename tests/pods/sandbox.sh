#!/usr/bin/env bash
# sandbox.sh WORK JDK: runs a one-node Kubernetes until its input closes. It has namespaces of its own with no route out, stays below
# the caller's cgroups, and changes no setting of the machine. WORK/shared is its /work, where the file pid names a process for nsenter.
set -euo pipefail

checkout=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd -P)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/pika

# Prints each cgroup hierarchy's directory in /sys/fs/cgroup, its mount options, and this process's path in it.
hierarchies() {
  local controllers path
  while IFS=: read -r _ controllers path; do
    [ -z "$controllers" ] || [ ! -d "/sys/fs/cgroup/${controllers#name=}" ] || echo "${controllers#name=} $controllers ${path%/}"
  done < /proc/self/cgroup
}

outside() {
  local name path file child
  groups=()
  while read -r name _ path; do
    groups+=("/sys/fs/cgroup/$name$path/pika-pods-$$")
    mkdir "${groups[-1]}"
    [ "$name" != cpuset ] || for file in cpus mems; do cat "${groups[-1]}/../cpuset.$file" > "${groups[-1]}/cpuset.$file"; done
  done < <(hierarchies)
  trap 'find "${groups[@]}" -depth -type d -exec rmdir {} +' EXIT
  (
    for path in "${groups[@]}"; do echo "$BASHPID" > "$path/cgroup.procs"; done
    exec unshare --net --mount --pid --cgroup --uts --ipc --fork --kill-child bash "$0" inside "$@"
  ) <&0 &
  child=$!
  wait "$child"
}

bind() {
  mkdir -p "$root$2"
  mount --bind "$1" "$root$2"
  [ "${3-}" != read-only ] || mount -o remount,bind,ro "$root$2"
}

mount_cgroups() {
  local name options
  mount -t tmpfs tmpfs "$root/sys/fs/cgroup"
  while read -r name options _; do
    mkdir "$root/sys/fs/cgroup/$name"
    mount -t cgroup -o "${options/name=/none,name=}" cgroup "$root/sys/fs/cgroup/$name"
  done < <(hierarchies)
}

# Only net/ is private to a namespace. The kubelet insists on values for the others, and reads them from plain files here.
protect_sysctls() {
  local setting
  mount --bind "$root/proc/sys" "$root/proc/sys"
  mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
  mount -o remount,bind,ro "$root/proc/sys"
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    echo "${setting#*=}" > "$root/run/sysctl-${setting//[\/=]/-}"
    mount --bind "$root/run/sysctl-${setting//[\/=]/-}" "$root/proc/sys/${setting%=*}"
  done
}

mount_devices() {
  local device
  mount -t tmpfs -o mode=755 tmpfs "$root/dev"
  for device in null zero full random urandom tty; do cp -a "/dev/$device" "$root/dev/"; done
  mkdir "$root/dev/pts" "$root/dev/shm"
  mount -t devpts -o newinstance devpts "$root/dev/pts"
  ln -s pts/ptmx "$root/dev/ptmx"
  ln -s /proc/self/fd "$root/dev/fd"
  ln -s null "$root/dev/kmsg"
}

inside() {
  local work=$1 jdk=$2 pid root=$1/root
  read -r pid _ < /proc/self/stat # /proc is still the machine's
  mkdir -p "$root" "$work"/{upper,overlay,shared,var}
  mount -t overlay -o "lowerdir=$cache/pods/node,upperdir=$work/upper,workdir=$work/overlay" overlay "$root"
  bind "$work/shared" /work
  bind "$work/var" /var/lib # containerd cannot put overlays on an overlay
  bind "$checkout" /src read-only
  bind "$cache" /cache read-only
  # A distribution's JDK has links into /etc, and some that lead nowhere.
  cp -RL "$jdk" "$work/shared/jdk" 2> /dev/null || [ -x "$work/shared/jdk/bin/jlink" ]
  [ ! -d "$HOME/.m2" ] || bind "$HOME/.m2" /m2 read-only
  [ ! -d "$HOME/.npm" ] || bind "$HOME/.npm" /npm read-only
  mount -t tmpfs tmpfs "$root/run"
  mount -t proc proc "$root/proc"
  mount -t sysfs -o ro sysfs "$root/sys"
  mount_cgroups
  mount_devices
  protect_sysctls
  cd "$root"
  mkdir -p old
  pivot_root . old
  hash -r
  umount -l /old
  mount --make-rshared /
  echo "$pid" > /work/pid
  exec env -i HOME=/root PATH=/cache/tools-kubernetes/bin:/cache/tools/bin:/usr/sbin:/usr/bin tini -- bash /src/tests/pods/node.sh
}

if [ "$1" = inside ]; then inside "${@:2}"; else outside "$@"; fi
