#!/usr/bin/env bash
# Inside the sandbox: starts Kubernetes, DNS, an etcd for the managers and MinIO, prints "ready", and waits until its input closes.
set -euo pipefail

readonly NODE=10.244.0.1
cd /work
mkdir -p logs

start() {
  local name=$1
  shift
  "$@" > "logs/$name.log" 2>&1 < /dev/null &
}

await() {
  local deadline=$((SECONDS + 180))
  until "$@" > logs/await.log 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { echo "timed out: $*"; tail -n 8 logs/*.log; exit 1; }
    sleep 1
  done
}

network() {
  hostname node-1
  echo "127.0.0.1 localhost node-1" > /etc/hosts
  : > /etc/resolv.conf
  ip link set lo up
  ip link add cni0 address 02:00:00:00:00:01 type bridge
  ip address add "$NODE/16" dev cni0
  ip link set cni0 up
  ip route add 10.96.0.0/16 dev cni0
  echo 1 | tee /proc/sys/net/ipv4/ip_forward /proc/sys/net/bridge/bridge-nf-call-iptables > /dev/null
  mkdir -p /etc/cni/net.d
  echo '{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
    "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.244.0.0/16"}}]}' > /etc/cni/net.d/pods.conflist
}

# certificate NAME NAMES: writes NAME.crt and NAME.key, signed by ca.crt.
certificate() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj "/CN=$1" -CA ca.crt -CAkey ca.key \
    -addext "subjectAltName=$2" -addext basicConstraints=CA:FALSE -keyout "$1.key" -out "$1.crt" 2> /dev/null
}

credentials() {
  local token
  token=$(openssl rand -hex 16)
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj /CN=ca -keyout ca.key -out ca.crt 2> /dev/null
  certificate api "IP:$NODE,IP:10.96.0.1,DNS:kubernetes.default.svc"
  mkdir -p minio-certs ~/.kube
  certificate minio "IP:$NODE"
  cp minio.crt minio-certs/public.crt
  cp minio.key minio-certs/private.key
  echo "$token,admin,1,system:masters" > tokens.csv
  cat > ~/.kube/config <<EOF
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: test}}]
clusters: [{name: test, cluster: {server: "https://$NODE:6443", certificate-authority: /work/ca.crt}}]
users: [{name: test, user: {token: "$token"}}]
EOF
}

control_plane() {
  local common=("--kubeconfig=$HOME/.kube/config" --secure-port=0 --leader-elect=false)
  start etcd etcd --data-dir=/run/etcd --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379
  start kube-apiserver kube-apiserver --etcd-servers=http://127.0.0.1:2379 "--advertise-address=$NODE" --tls-cert-file=api.crt \
    --tls-private-key-file=api.key --token-auth-file=tokens.csv --authorization-mode=RBAC --service-cluster-ip-range=10.96.0.0/16 \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=api.crt --service-account-signing-key-file=api.key \
    --kubelet-preferred-address-types=InternalIP
  await kubectl get --raw /readyz
  start kube-controller-manager kube-controller-manager "${common[@]}" --root-ca-file=ca.crt
  start kube-scheduler kube-scheduler "${common[@]}"
  start kube-proxy kube-proxy "--kubeconfig=$HOME/.kube/config" --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 \
    --conntrack-tcp-timeout-close-wait=0 --oom-score-adj=0
  cat > Corefile <<EOF
cluster.local {
  kubernetes cluster.local {
    kubeconfig $HOME/.kube/config
    ttl 30
  }
}
. {
  template ANY ANY {
    rcode NXDOMAIN
  }
}
EOF
  start coredns coredns -conf Corefile
}

worker() {
  cat > containerd.toml <<EOF
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  restrict_oom_score_adj = true
  disable_apparmor = true
  disable_hugetlb_controller = true
  sandbox_image = "docker.io/library/pause:local"
  cni.bin_dir = "/usr/lib/cni"
EOF
  cat > kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
protectKernelDefaults: true
oomScoreAdj: 0
failSwapOn: false
resolvConf: ""
clusterDNS: [$NODE]
clusterDomain: cluster.local
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
EOF
  start containerd containerd --config containerd.toml
  await ctr version
  bash /src/tests/pods/images.sh base
  start kubelet kubelet --config kubelet.yaml "--kubeconfig=$HOME/.kube/config" "--node-ip=$NODE"
  await kubectl wait --for=condition=Ready node/node-1
}

services() {
  mkdir -p minio/pika
  start minio env MINIO_ROOT_USER=testkey MINIO_ROOT_PASSWORD=testsecret MINIO_UPDATE=off MINIO_BROWSER=off \
    minio server minio --address "$NODE:9000" --certs-dir minio-certs --quiet
  start pika-etcd etcd --data-dir=pika-etcd "--listen-client-urls=http://$NODE:12379" "--advertise-client-urls=http://$NODE:12379" \
    --listen-peer-urls=http://127.0.0.1:12380
}

# Volumes for claims without a storage class.
volumes() {
  local number
  for number in $(seq 16); do
    mkdir -p "volumes/$number"
    cat <<EOF
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /work/volumes/$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
EOF
  done | kubectl create -f - > /dev/null
}

network
credentials
control_plane
worker
services
volumes
echo ready
cat > /dev/null
