#!/usr/bin/env bash
# Inside the sandbox: secrets.sh NAMESPACE creates a restricted namespace with the Secrets of production.yaml, and makes it the current one.
set -euo pipefail

namespace=$1
kubectl create namespace "$namespace"
kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
kubectl config set-context --current --namespace "$namespace"

secret() { kubectl create secret generic "$@"; }

tls_secret() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj "/CN=$1" -CA ca.crt -CAkey ca.key \
    -addext "subjectAltName=$2" -addext basicConstraints=CA:FALSE -keyout tls.key -out tls.crt 2> /dev/null
  secret "$1" --from-file=tls.crt,tls.key,ca.crt
}

names=DNS:any-address.pika.invalid
tls_secret compute-tls "$names"
for role in manager wal storage data; do names+=",DNS:*.pika-$role.$namespace.svc.cluster.local"; done
tls_secret cluster-tls "$names"
tls_secret clients "DNS:pika.$namespace.svc"
secret pika-cluster "--from-literal=secret=$(openssl rand -base64 32)" "--from-literal=metrics-token=$(openssl rand -base64 32)"
secret keys "--from-literal=master-key=$(openssl rand -base64 32)"
secret compute-metrics --from-literal=metrics-token=token-for-compute-pods
secret s3 --from-literal=AWS_ACCESS_KEY_ID=testkey --from-literal=AWS_SECRET_ACCESS_KEY=testsecret --from-literal=AWS_EC2_METADATA_DISABLED=true
secret s3-ca --from-file=ca.crt
secret tenants --from-literal=password=a-long-tenant-secret
