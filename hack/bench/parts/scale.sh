# shellcheck shell=bash disable=SC2016,SC2154
# Measures how long scaling takes, and how long it stalls a client of servers 1 to 3.

# A writer competes with the new servers for the CPU, so the duration is measured without one.
part_scale() {
    local round
    need_ensemble
    delete_plain
    for ((round = 0; round < rounds; round++)); do
        timed plain create_plain 2
        delete_plain
        timed up scale 5
        record down-stall write_stall "$(server_addresses)" quietly scale 3
    done
    row s up '`scale` from 3 to 5' plain 'Starting two plain pods'
    row s down-stall 'Write stall when `scale` removes two followers'
}

# Deletes the leader's pod until server 4 or 5 leads.
elect_added_server() {
    local attempt leader
    for ((attempt = 0; attempt < 10; attempt++)); do
        leader=$(leader_id)
        ((leader < 4)) || return 0
        delete_leader_pod
    done
    die "neither server 4 nor server 5 became the leader"
}

part_scale_leader() {
    local round
    need_ensemble
    for ((round = 0; round < rounds; round++)); do
        record up write_stall "$(server_addresses)" quietly scale 5
        elect_added_server
        record down write_stall "$(server_addresses)" quietly scale 3
        await_healthy
    done
    row s up 'Write stall when `scale` adds two servers'
    row s down 'Write stall when `scale` removes the leader'
}

# Scales as Helm charts do, with a new list of servers and a rolling restart. The two new servers and the first restarted
# one are a majority of the new list, while the other two are a majority of the old list. Writes can therefore be lost.
scale_plain() { plain_manifest 5 | kube apply --filename - && kube rollout status statefulset/zk --timeout 3m; }

part_scale_plain() {
    need_plain
    record stall write_stall "$(addresses zk)" timed duration scale_plain
    row s duration 'Scaling a plain StatefulSet from 3 to 5'
    row s stall 'Write stall while scaling a plain StatefulSet'
    delete_plain
}
