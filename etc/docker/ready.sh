#!/usr/bin/env bash
# Readiness probe for images without curl: ready.sh PORT [TOKEN_FILE] succeeds if /ready on that local port answers 200.
set -eu

token=''
[ $# -lt 2 ] || token=$(< "$2")
exec 3<> "/dev/tcp/127.0.0.1/$1"
printf 'GET /ready HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' "${token//[[:space:]]/}" >&3
read -r -t 10 _ status _ <&3
[ "$status" = 200 ]
