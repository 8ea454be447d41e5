#!/usr/bin/env bash
# Inside the sandbox: builds images with buildah and hands them to containerd.
#   images.sh base           stand-ins for the Dockerfile's base images, and the pause image
#   images.sh pika [JARS]    pika:first from the checkout in /work/checkout, or from JARS/lib; and pika:second, which only adds a file
set -euo pipefail
export BUILDAH_ISOLATION=chroot

load() {
  buildah push --quiet "$1" "docker-archive:/work/image.tar:docker.io/library/$1"
  ctr -n k8s.io images import /work/image.tar > /dev/null
  rm /work/image.tar
}

# derive FROM TAG SOURCE DESTINATION [buildah config arguments]
derive() {
  local container
  container=$(buildah from --pull=never "$1")
  buildah add --quiet "$container" "$3" "$4"
  buildah config "${@:5}" "$container"
  buildah commit --quiet --rm "$container" "docker.io/library/$2" > /dev/null
}

base() {
  local path=/usr/local/bin:/usr/sbin:/usr/bin
  derive scratch debian:13-slim /cache/pods/base.tar / --env "PATH=$path"
  derive debian:13-slim pause:local /etc/hosts /pause --entrypoint '["sleep", "infinity"]'
  load pause:local
}

pika() {
  local options=(--pull=never --network=host --ulimit nofile=20000:20000 --ulimit nproc=4096:4096)
  derive debian:13-slim eclipse-temurin:25-jdk /work/jdk /opt/java/openjdk --env JAVA_HOME=/opt/java/openjdk
  if [ $# -gt 0 ]; then
    options+=(--build-context "jars=$1")
  else
    # There is no route out, so Maven and npm use what the machine has downloaded.
    derive debian:13-slim node:26-slim /cache/tools-nodejs /usr/local
    echo offline=true > /work/npmrc
    options+=(--volume "/m2:$HOME/.m2:O" --volume "/npm:$HOME/.npm:O" --volume "/work/npmrc:$HOME/.npmrc:ro" --build-arg PIKA_MAVEN_OPTS=--offline)
  fi
  cd /work/checkout
  buildah build "${options[@]}" -f etc/docker/Dockerfile -t docker.io/library/pika:first .
  derive pika:first pika:second /etc/hosts /second
  load pika:first
  load pika:second
}

"$@"
