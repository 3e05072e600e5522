# shellcheck shell=bash disable=SC2016,SC2154
# Measures how long writes stall when servers restart or fail.

restart_plain() { kube rollout restart statefulset/zk && kube rollout status statefulset/zk --timeout 5m; }

# Both writers connect through their ensemble's client Service.
part_rolling() {
    local round
    need_ensemble
    need_plain
    for ((round = 0; round < rounds; round++)); do
        record stall write_stall "$(addresses bench-client)" timed restart restart
        record plain-stall write_stall "$(addresses zk)" timed plain restart_plain
    done
    row s restart '`restart`' plain '`kubectl rollout restart`'
    row s stall 'Write stall during `restart`' plain-stall '`kubectl rollout restart`'
    delete_plain
}

part_restart_one() {
    local round follower
    need_ensemble
    for ((round = 0; round < rounds; round++)); do
        record leader write_stall "$(server_addresses)" quietly restart --id "$(leader_id)"
        follower=$(($(leader_id) % 3 + 1))
        record follower write_stall "$(server_addresses_except "$follower")" quietly restart --id "$follower"
    done
    row s leader 'Write stall when the leader restarts'
    row s follower 'Write stall on the other servers when a follower restarts'
}

delete_leader_pod() {
    quietly kube delete pod "bench-server-$(leader_id)-0"
    await_healthy
}

part_stall() {
    local round
    need_ensemble
    for ((round = 0; round < rounds; round++)); do
        record stall write_stall "$(server_addresses)" delete_leader_pod
    done
    row s stall "Write stall when the leader's pod is deleted"
}

# partition NODE: disconnects the node for longer than a failover takes, but not until its pods are evicted.
partition() (
    trap 'testbed/testbed node heal "$1"' EXIT
    testbed/testbed node partition "$1"
    sleep 13
)

# measure_failover SERIES FLAG...: records the stall of the followers' client. No follower may share the leader's node.
measure_failover() {
    local round leader node
    recreate --anti-affinity=required "${@:2}"
    for ((round = 0; round < rounds; round++)); do
        leader=$(leader_id)
        node=$(kube get pod "bench-server-$leader-0" --output 'jsonpath={.spec.nodeName}')
        record "$1" write_stall "$(server_addresses_except "$leader")" partition "$node"
        quietly kubectl wait node "$node" --for condition=Ready --timeout 2m
        await_healthy
    done
}

part_failover() {
    measure_failover default
    measure_failover sample --config syncLimit=5
    row s default "Write stall when the leader's node is disconnected" sample '`syncLimit=5`'
    delete
}
