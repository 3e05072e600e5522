# shellcheck shell=bash disable=SC2016,SC2154
# Measures the price of a long initLimit: how long no server serves when a second server fails during an election.

# await_election COMMAND...: runs the command, which stops the leader, and sets `elected` and `start` as soon as a follower is
# elected.
await_election() {
    local id lines readers=()
    mkfifo "$scratch/logs"
    exec {lines}<>"$scratch/logs"
    rm "$scratch/logs"
    for id in 1 2 3; do
        ((id != leader)) || continue
        timeout 120 kubectl logs --namespace "$namespace" --follow --tail 0 --prefix "bench-server-$id-0" >&"$lines" &
        readers+=($!)
    done
    sleep 3
    quietly "$@"
    elected=$(timeout 100 grep --max-count 1 --only-matching --perl-regexp \
        '^\[pod/bench-server-\K[1-3](?=.* LEADING - LEADER ELECTION TOOK)' <&"$lines")
    start=$(now_ms)
    kill "${readers[@]}"
    exec {lines}<&-
}

# outage_at ID: waits until the server serves again, and prints the time since `start`. Curator's pause would be no measure,
# because it can wait for its whole session timeout on a connection to the silent server.
outage_at() {
    timeout 600 testbed/testbed in bash -c '
        until [[ $(exec 3<>"/dev/tcp/${1/:/\/}" && echo srvr >&3 && cat <&3) == *Mode:* ]]; do sleep 0.2; done 2>/dev/null
    ' - "$(addresses "bench-peer-$1")"
    calculate "($(now_ms) - $start) / 1000"
}

current_epoch() { cat "/proc/${jvms[$1]}/root/data/version-2/currentEpoch"; }

# suspend_in_election ID: fails if the server has already joined the new epoch.
suspend_in_election() {
    kill -STOP "${jvms[$1]}"
    (($(current_epoch "$1") == first_epoch)) || die "the election ended before the second failure; raise ZNODES"
}

# second_failure FUNCTION FLAG...: runs the function on a new ensemble, and verifies Curator's writes afterwards.
second_failure() {
    local leader elected id start first_epoch jvms=()
    recreate --from "$scratch/snapshot.1" "${@:2}"
    start_curator
    leader=$(leader_id)
    for id in 1 2 3; do jvms[id]=$(server_pid "$id"); done
    first_epoch=$(current_epoch "$leader")
    "$1"
    await_recovery
    stop_curator
}

# The old leader returns at once, so two servers could form a quorum. The new leader's port still accepts connections.
silent_leader() {
    await_election kill -KILL "${jvms[leader]}"
    suspend_in_election "$elected"
    record silent_leader outage_at $((6 - leader - elected))
    # The liveness probe may have restarted it.
    kill -KILL "${jvms[elected]}" 2>/dev/null || :
}

# The old leader stays away, so the new leader and its follower must find each other again.
restarting_follower() {
    await_election kube scale "statefulset/bench-server-$leader" --replicas 0
    suspend_in_election $((6 - leader - elected))
    kill -KILL "${jvms[6 - leader - elected]}"
    record restarting_follower outage_at $((6 - leader - elected))
    quietly kube scale "statefulset/bench-server-$leader" --replicas 1
}

# Each variant lists settings, separated by commas. A server with 6Gi of memory gets initLimit=56. The tree only has to make a
# snapshot last long enough for the second failure to fall into it.
part_init_limit() {
    local variant settings variants=(initLimit=10 initLimit=56 "initLimit=56,"{connectToLearnerMasterLimit=10,leader.maxTimeToWaitForEpoch=2000})
    [[ -z ${VARIANTS:-} ]] || read -r -a variants <<<"$VARIANTS"
    delete_plain
    write_tree "${ZNODES:-400000}"
    for variant in "${variants[@]}"; do
        IFS=, read -r -a settings <<<"$variant"
        rm -f "$scratch"/*.series
        second_failure silent_leader "${settings[@]/#/--config=}"
        row s silent_leader "Outage if the new leader goes silent, with \`$variant\`"
        second_failure restarting_follower "${settings[@]/#/--config=}"
        row s restarting_follower "Outage if its only follower restarts, with \`$variant\`"
    done
    delete
}
