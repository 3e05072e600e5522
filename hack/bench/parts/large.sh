# shellcheck shell=bash disable=SC2016,SC2154
# Measures the verbs on large trees and with many sessions, while Curator writes through the client Service.

# The paths have about 14 characters, and each parent has 1,000 children.
znode_bytes=100

grouped() { sed -E ':a; s/([0-9])([0-9]{3})($|,)/\1,\2\3/; ta' <<<"$1"; }
calculate() { awk "BEGIN { print $1 }"; }
now_ms() { echo $((${EPOCHREALTIME/./} / 1000)); }
server_pid() { server_pids "statefulset.kubernetes.io/pod-name=bench-server-$1-0"; }
follower_id() { echo $(($(leader_id) % 3 + 1)); }

# await SECONDS DESCRIPTION COMMAND...: runs the command until it succeeds.
await() {
    local deadline=$((SECONDS + $1))
    until "${@:3}" >/dev/null 2>&1; do
        ((SECONDS < deadline)) || die "waited $1 s in vain until $2"
        sleep 1
    done
}
await_recovery() { await 900 'the ensemble is healthy' zk status bench --exit-code --no-logs; }

# metric ID NAME: prints a value of the server's `mntr`.
metric() { zk exec bench mntr --id "$1" | awk -v name="zk_$2" '$1 == name { print $2; found = 1 } END { exit !found }'; }

# timing ID NAME: prints the mean of a timing since the server started, in seconds.
timing() { calculate "$(metric "$1" "sum_$2") / $(metric "$1" "cnt_$2") / 1000"; }

# Every election that reaches a quorum raises the accepted epoch, even if its leader is abandoned.
epoch() { kube exec "bench-server-$(leader_id)-0" -- cat /data/version-2/acceptedEpoch; }

# write_tree ZNODES: writes the snapshot from which the ensembles are created.
write_tree() { hack/bench/data.py snapshot "$scratch/snapshot.1" "$1" "$znode_bytes"; }

# Starts Curator, which ends with the part, because its input closes then.
start_curator() {
    local clients
    clients=$(testbed/testbed clients)
    exec {curator_input}> >(exec timeout 7200 testbed/testbed in "${clients% *}/client" outlast "$(addresses bench-client)" 20 \
        >"$scratch/curator" 2>"$scratch/curator.log")
    await 120 'Curator writes' has_written_since 0
}

has_written_since() { awk -v since="$1" '$2 == "wrote" && $4 > since { found = 1 } END { exit !found }' "$scratch/curator"; }

# pause_since MILLISECONDS: waits for another write, and prints the longest time between two writes since then.
pause_since() {
    await 600 'Curator writes' has_written_since "$(now_ms)"
    awk -v since="$1" '$2 == "wrote" { if (last && $4 > since && $4 - last > longest) longest = $4 - last; last = $4 }
        END { print longest / 1000 }' "$scratch/curator"
}

# Stops Curator, and fails unless every server has every acknowledged write.
stop_curator() {
    local clients id lost
    echo stop >&"$curator_input"
    exec {curator_input}>&-
    clients=$(testbed/testbed clients)
    awk '$2 == "wrote" { print $3 }' "$scratch/curator" | sort >"$scratch/acknowledged"
    for id in 1 2 3; do
        lost=$(testbed/testbed in "${clients% *}/kazoo-writer" list "$(addresses "bench-peer-$id")" | sort | comm -13 - "$scratch/acknowledged" | wc --lines)
        ((lost == 0)) || die "DATA LOSS: server $id lacks $lost acknowledged writes"
    done
}

# verb_rows SERIES DESCRIPTION ARGUMENT...: prints the duration and peak memory of one run of the plugin on `subject`.
verb_rows() { profile_rows "$1" "$2 with $subject" "${@:3}"; }

# change_rows SERIES DESCRIPTION ARGUMENT...: also records the longest write pause in SERIES-pause.
change_rows() {
    local start
    start=$(now_ms)
    verb_rows "$@"
    await_recovery
    record "$1-pause" pause_since "$start"
    row s "$1-pause" "Write pause during $2 with $subject"
}

# forecast_row SERIES ACTIVITY: compares the series with what `check` forecast for "a snapshot", "a start" or "a full sync".
forecast_row() {
    local printed
    printed=$(grep --only-matching --max-count 1 --perl-regexp "$2( takes)? about \K[0-9]+ (s|min)" "$scratch/forecast") ||
        die "check printed no forecast of $2"
    printed=${printed% s}
    record "$1-forecast" calculate "${printed/ min/ * 60}"
    row s "$1-forecast" "Forecast of $2 with $subject" "$1" Measured
}

measure_inspection() {
    local verb round
    for verb in status check top; do
        for ((round = 0; round < rounds; round++)); do profile "$verb" "$verb" bench; done
        row s "$verb" "\`$verb\` with $subject"
        row MB "$verb-memory" "Peak memory of \`$verb\` with $subject"
    done
}

measure_restart() {
    local before leader
    before=$(epoch)
    zk check bench --output wide >"$scratch/forecast"
    change_rows restart '`restart`' restart bench --yes
    leader=$(leader_id)
    record elections calculate "$(epoch) - $before"
    record snapshot timing "$leader" snapshottime
    record start timing "$leader" dbinittime
    row '' elections "Elections during \`restart\` with $subject"
    row s restart-pause "Write pause during \`restart\` with $subject" snapshot "The new leader's snapshot"
    forecast_row snapshot 'a snapshot'
    forecast_row start 'a start'
}

measure_replace() {
    local id
    id=$(follower_id)
    change_rows replace '`replace`' replace bench --id "$id" --yes
    record sync timing "$id" follower_sync_time
    forecast_row sync 'a full sync'
}

# A fourth server shows the cost of joining. Five servers with the largest tree would not fit the machine.
measure_scale() {
    change_rows scale-up '`scale` from 3 to 4' scale bench --replicas 4 --yes
    change_rows scale-down '`scale` from 4 to 3' scale bench --replicas 3 --delete-data --yes
}

lose_leader() {
    local start
    start=$(now_ms)
    kill -KILL "$(server_pid "$(leader_id)")"
    sleep 1
    record lost-pause pause_since "$start"
    await_recovery
}

measure_lost_leader() {
    timed lost lose_leader
    row s lost-pause "Write pause after the leader is killed with $subject"
    row s lost "Time until healthy after the leader is killed with $subject"
}

# live_heap ZNODES: prints a follower's live heap for each million znodes. Counting it pauses the follower for a full collection.
live_heap() {
    jcmd "$(server_pid "$(follower_id)")" GC.class_histogram | awk -v znodes="$1" '$1 == "Total" { print $3 / 1024 * 1e6 / znodes }'
}

# snapshot_size ZNODES: prints the size of the leader's newest snapshot for each million znodes.
snapshot_size() {
    local bytes
    bytes=$(kube exec "bench-server-$(leader_id)-0" -- bash -c 'stat --format %s "$(ls -t /data/version-2/snapshot.* | head -1)"')
    calculate "$bytes / 1024 * 1e6 / $1"
}

# create_large ZNODES MEMORY FLAG...
create_large() {
    delete
    delete_plain
    write_tree "$1"
    profile create create bench --from "$scratch/snapshot.1" --memory "$2" --storage 20Gi --jvm-flags "$jvm_flags" "${@:3}"
    rm "$scratch/snapshot.1"
}

# The restore comes after the writes are verified, because it discards the later ones.
measure_large() {
    start_curator
    measure_inspection
    measure_restart
    measure_replace
    measure_scale
    measure_lost_leader
    change_rows backup '`backup`' backup bench --file "$scratch/zk.tar.zst"
    change_rows repair '`repair --data`' repair bench --data --save-to "$scratch"
    stop_curator
    record lost-sessions awk '$2 == "lost" { count++ } END { print count + 0 }' "$scratch/curator"
    row '' lost-sessions "Sessions that Curator gave up with $subject"
    verb_rows restore '`restore`' restore bench --from "$scratch/zk.tar.zst" --confirm bench --save-to "$scratch"
    await_recovery
}

# measure_tree ZNODES MEMORY
measure_tree() {
    local znodes=${ZNODES:-$1} subject
    subject="$(grouped "$znodes") znodes"
    create_large "$znodes" "$2"
    row s create "\`create --from\` with $subject"
    row MB create-memory "Peak memory of \`create --from\` with $subject"
    measure_large
    record disk snapshot_size "$znodes"
    record heap live_heap "$znodes"
    row MB disk "Size of a snapshot per million znodes with $subject"
    row MB heap "Live heap per million znodes with $subject"
    delete
}

part_znodes_400k() { measure_tree 400000 1Gi; }
part_znodes_4m() { measure_tree 4000000 6Gi; }

has_watchers() { (($(wc --lines <"$scratch/watchers") >= $1)); }

# Each session watches 100 znodes of its own. All sessions come from one address, so its connections must not be limited.
part_sessions() {
    local sessions=${SESSIONS:-2000} subject address watches
    subject="$(grouped "$sessions") sessions and $(grouped $((100 * sessions))) watches"
    create_large $((100 * sessions)) 1Gi --config maxClientCnxns=0
    address=$(addresses bench-client)
    ulimit -Sn hard
    timeout 3600 testbed/testbed in hack/bench/data.py hold "${address%:*}" 2181 "$sessions" 100 >"$scratch/watchers" &
    watchers_pid=$!
    trap 'kill "$watchers_pid"' EXIT
    await 300 'all sessions watch' has_watchers "$sessions"
    watches=$(calculate "$(metric 1 watch_count) + $(metric 2 watch_count) + $(metric 3 watch_count)")
    ((watches >= 100 * sessions)) || die "the servers have only $watches watches"
    measure_large
    delete
}
