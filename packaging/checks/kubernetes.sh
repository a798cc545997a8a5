# shellcheck shell=bash disable=SC2154
# A real Kubernetes of one machine, for the check of the chart. It must run in network, mount and process namespaces of
# its own: then it reaches nothing outside, and ends with the check.

# kubernetes_start FILE: starts everything, and loads the images that `docker save` has written to this file.
kubernetes_start() {
    keep_the_host_unchanged
    ip link set lo up
    ip link add cni0 type bridge
    ip address add 10.88.0.1/24 dev cni0
    ip link set cni0 up
    ip route add default dev cni0
    control_plane
    runtime "$1"
    soon kubectl get --raw /readyz
    daemon kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port=0 \
        --flex-volume-plugin-dir="$scratch/plugins"
    daemon kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port=0
    machine
    soon kubectl wait --for=condition=Ready node/machine --timeout=5s
    soon kubectl get serviceaccount default
}

daemon() {
    "$@" >"$scratch/$1.log" 2>&1 &
    disown
}

# The kubelet writes kernel settings and a few fixed directories. Here it gets copies.
keep_the_host_unchanged() {
    local setting directory
    for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
        cat "/proc/sys/$setting" >"$scratch/${setting//\//-}"
        mount --bind "$scratch/${setting//\//-}" "/proc/sys/$setting"
    done
    for directory in /run /var/lib /var/log; do mount -t tmpfs tmpfs $directory; done
    mount --make-rshared /
}

control_plane() {
    local token
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" >"$scratch/tokens.csv"
    localhost_certificate "$scratch/api"
    export KUBECONFIG=$scratch/kubeconfig HOME=$scratch
    {
        kubectl config set-cluster ci --server=https://127.0.0.1:6443 --certificate-authority="$scratch/api.pem"
        kubectl config set-credentials admin --token="$token"
        kubectl config set-context ci --cluster=ci --user=admin
        kubectl config use-context ci
    } >/dev/null
    daemon etcd --data-dir /var/lib/etcd
    daemon kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=10.88.0.1 \
        --tls-cert-file="$scratch/api.pem" --tls-private-key-file="$scratch/api.key" \
        --token-auth-file="$scratch/tokens.csv" --service-cluster-ip-range=10.96.0.0/24 \
        --service-account-issuer=https://localhost --service-account-key-file="$scratch/api.pem" \
        --service-account-signing-key-file="$scratch/api.key" --kubelet-preferred-address-types=InternalIP
}

# runtime FILE: containerd, with the images in this file.
runtime() {
    mkdir "$scratch/cni"
    cat >"$scratch/cni/pods.conflist" <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.88.0.0/24"}}]}
END
    cat >"$scratch/containerd.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/likewise-pause:ci"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$scratch/cni"}
END
    daemon containerd --config "$scratch/containerd.toml" --root "$scratch/containerd"
    soon ctr version
    ctr -n k8s.io images import "$1" >/dev/null
}

machine() {
    cat >"$scratch/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [10.88.0.1]
clusterDomain: cluster.local
resolvConf: /dev/null
volumePluginDir: $scratch/plugins
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
failCgroupV1: false
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
nodeStatusUpdateFrequency: 2s
# How soon a pod sees a changed Secret.
syncFrequency: 5s
END
    daemon kubelet --config "$scratch/kubelet.yaml" --kubeconfig "$KUBECONFIG" --hostname-override machine \
        --node-ip 10.88.0.1 --node-labels topology.kubernetes.io/zone=a --oom-score-adj 0
    daemon kube-proxy --kubeconfig "$KUBECONFIG" --hostname-override machine --conntrack-max-per-core 0 \
        --cluster-cidr 10.88.0.0/24 --oom-score-adj 0
    # The rewrite stands in for the DNS names and load balancers between two Kubernetes clusters.
    cat >"$scratch/Corefile" <<END
. {
    rewrite name regex ^(likewise-[0-9])\.(eu|us)\.internal\.example\.\$ {1}-gossip.likewise-{2}.svc.cluster.local. answer auto
    hosts /dev/null {
        $provider login.example
        $storage $bucket_host
        fallthrough
    }
    kubernetes cluster.local {
        kubeconfig $KUBECONFIG ci
    }
}
END
    daemon coredns -conf "$scratch/Corefile"
}

# kubernetes_volumes COUNT: this Kubernetes has no storage class, so the volumes are made beforehand.
kubernetes_volumes() {
    local i
    for i in $(seq "$1"); do
        mkdir "$scratch/volume-$i"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$i}
spec:
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $scratch/volume-$i}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
END
    done | kubectl create -f - >/dev/null
}
