#!/usr/bin/env bash
# Inside the sandbox: evict.sh POD evicts a pod as kubectl drain does. It retries while the disruption budget refuses, and waits until the pod is gone.
set -euo pipefail

pod=$1
uid() { kubectl get pod "$pod" --ignore-not-found -o 'jsonpath={.metadata.uid}'; }
before=$(uid)
echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$pod\"}}" > eviction.json
while [ -n "$before" ] && [ "$(uid)" = "$before" ]; do
  [ -n "${evicted-}" ] || ! kubectl create --raw "/api/v1/namespaces/db/pods/$pod/eviction" -f eviction.json || evicted=yes
  sleep 1
done
