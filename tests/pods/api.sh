#!/usr/bin/env bash
# Inside the sandbox: api.sh PATH prints the leading manager's reply to a GET, or nothing if none leads.
set -euo pipefail

token=$(cat /work/volumes/*/manager/admin.token)
for address in $(kubectl get pods -l app.kubernetes.io/component=manager -o 'jsonpath={.items[*].status.podIP}'); do
  reply=$(curl -s --max-time 10 -w ' %{http_code}' -H "Authorization: Bearer $token" "http://$address:9300/api/v1$1") || continue
  [ "${reply##* }" != 200 ] || exec echo "${reply% *}"
done
