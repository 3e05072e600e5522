# shellcheck shell=bash disable=SC2016,SC2154
# Manages the two ensembles that the parts compare: `bench`, which the plugin creates, and the plain StatefulSet `zk`.
# A part reuses the ensembles that it finds, and deletes one that it has filled with data or given other settings.

# The test bed's image tunes the JVM for short tests. These flags restore the JVM's defaults in both ensembles.
jvm_flags='-XX:SharedArchiveFile=/opt/java/openjdk/lib/server/classes.jsa -XX:TieredStopAtLevel=4 -XX:CompileThresholdScaling=1 -XX:ArchiveRelocationMode=1'

zk() { "$plugin" "$@" --namespace "$namespace"; }
kube() { kubectl --namespace "$namespace" "$@"; }
exists() { kube get "$1" >/dev/null 2>&1; }

create_named() { zk create "$@" --jvm-flags "$jvm_flags"; }
delete_named() { quietly zk delete "$1" --delete-data --yes; }
create() { create_named bench "$@"; }
delete() { ! exists service/bench-client || delete_named bench; }
need_ensemble() { exists service/bench-client || quietly create; }
recreate() {
    delete
    quietly create "$@"
}

status() { zk status bench; }
scale() { zk scale bench --replicas "$1" --yes; }
restart() { zk restart bench "$@"; }
backup() { zk backup bench --file "$scratch/zk.tgz" --quiet; }
leader_id() { zk status bench --output 'jsonpath={.leader}'; }

await_healthy() {
    local deadline=$((SECONDS + 120))
    until zk status bench --exit-code >/dev/null 2>&1; do
        ((SECONDS < deadline)) || die "the ensemble did not become healthy"
        sleep 1
    done
}

# addresses SERVICE...: prints the Services' client addresses, separated by commas.
addresses() { kube get services "$@" --no-headers --output custom-columns=:.spec.clusterIP | sed 's/$/:2181/' | paste -sd ,; }
server_addresses() { addresses bench-peer-{1,2,3}; }
server_addresses_except() { server_addresses | cut --delimiter , --complement --fields "$1"; }

# client COMMAND ARGUMENT...: runs data.py against server 1, from the cluster's network.
client() {
    local address
    address=$(kube get pod bench-server-1-0 --output 'jsonpath={.status.podIP}')
    testbed/testbed in hack/bench/data.py "$1" "$address" 2181 "${@:2}"
}

# plain_manifest SERVERS: prints the test bed's example, with the plugin's default image, resources and anti-affinity.
plain_manifest() {
    sed "s/image: zookeeper:.*/image: $image/; s/cpu: 50m/cpu: 250m/; s/memory: [0-9]*Mi/memory: 1Gi/
        /ZK_SERVER_HEAP/s/128/614/; s|name: SERVER_JVMFLAGS, value: \"|&$jvm_flags |
        s/for i in 0 1 2;/for i in $(seq --separator ' ' 0 $(($1 - 1)));/; s/replicas: 3/replicas: $1/
        s/requiredDuringScheduling/preferredDuringScheduling/; s/topologyKey/  &/
        s/- labelSelector:/- weight: 100\n            podAffinityTerm:\n              labelSelector:/" testbed/examples/zookeeper.yaml
}

# await_plain SERVERS: waits until every server reports its role. It asks the pods directly, because readiness probes lag.
await_plain() {
    timeout 180 testbed/testbed in bash -c '
        hosts=()
        while ((${#hosts[@]} < $2)); do
            hosts=($(kubectl get pods --namespace "$1" --selector app=zk --output "jsonpath={.items[*].status.podIP}"))
        done
        for host in "${hosts[@]}"; do
            until exec 3<>"/dev/tcp/$host/2181" && echo srvr >&3 && [[ $(cat <&3) == *Mode:* ]]; do sleep 0.02; done
        done 2>/dev/null' - "$namespace" "$1"
}

# create_plain SERVERS [SED_SCRIPT]: the script edits the manifest.
create_plain() { plain_manifest "$1" | sed "${2:-}" | kube apply --filename - && await_plain "$1"; }
need_plain() { exists statefulset/zk || quietly create_plain 3; }
delete_plain() {
    exists statefulset/zk || return 0
    quietly kube delete statefulset/zk poddisruptionbudget/zk service/zk service/zk-hs
    quietly kube delete pods,persistentvolumeclaims --selector app=zk --ignore-not-found --timeout 2m
}
