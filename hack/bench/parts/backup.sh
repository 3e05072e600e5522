# shellcheck shell=bash disable=SC2016,SC2154
# Measures backups, restores and the reading of archives.

# Creates an ensemble with 100,000 znodes of 50 bytes, and forwards client_port and peer_port to its leader until the part ends.
prepare_backup() {
    local output pod
    recreate
    client fill /small 100000 50
    pod=bench-server-$(leader_id)-0
    exec {output}< <(exec timeout 900 kubectl port-forward "$pod" --namespace "$namespace" --address 127.0.0.1 :2181 :2888 2>/dev/null)
    forward_pid=$!
    trap 'kill "$forward_pid" 2>/dev/null || :' EXIT
    IFS=': ' read -r -u "$output" _ _ _ client_port _
    IFS=': ' read -r -u "$output" _ _ _ peer_port _
}

raw_transfer() { hack/bench/data.py raw 127.0.0.1 "$peer_port"; }

part_backup() {
    prepare_backup
    alternate backup raw_transfer
    row s backup '`backup` of 100,000 znodes' raw_transfer 'The same bytes through `kubectl port-forward`'
    delete
}

part_backup_walk() {
    prepare_backup
    alternate backup
    timed walk hack/bench/data.py walk 127.0.0.1 "$client_port"
    row s backup '`backup` of 100,000 znodes' walk 'Reading every znode, with 64 requests in flight'
    delete
}

# latency_during COMMAND: prints a writer's p99 latency over 10 seconds in which the command runs once.
latency_during() {
    client write 10 99 &
    sleep 3
    quietly "$1"
    wait $!
}

part_backup_latency() {
    local round
    prepare_backup
    quietly client write 10 99
    for ((round = 0; round < rounds; round++)); do
        record idle client write 10 99
        record backup latency_during backup
        record raw latency_during raw_transfer
    done
    record continuous client write 10 99 &
    while kill -0 $! 2>/dev/null; do quietly backup; done
    row ms backup 'p99 write latency over 10 s with one backup' idle 'No backup'
    row ms raw 'p99 write latency over 10 s with one raw transfer' idle 'No backup'
    row ms continuous 'p99 write latency during continuous backups' idle 'No backup'
    delete
}

megabytes() { echo "$(($(stat --format %s "$1") / 1000000)) MB"; }
create_and_upload() {
    create && kube exec --stdin bench-server-1-0 -- sh -c 'cat >/data/upload && sync /data/upload' <"$scratch/zk.tar"
}

part_restore() {
    local round size flags=(--confirm bench --save-to "$scratch")
    recreate
    client fill /small 100000 50
    client fill /large 43000 2000
    quietly backup
    gunzip --keep "$scratch/zk.tgz"
    size=$(megabytes "$scratch/zk.tar")
    for ((round = 0; round < rounds; round++)); do
        timed restore zk restore bench --from "$scratch/zk.tgz" "${flags[@]}"
        delete
        timed upload create_and_upload
        delete
        timed create create --from "$scratch/zk.tgz"
    done
    row s create "\`create --from\` with $size" upload '`create` and an upload'
    row s restore "\`restore\` of $size"
    quietly kube delete statefulset/bench-server-{2,3} persistentvolumeclaim/data-bench-server-{2,3}-0
    timed repair zk repair bench --quorum --lost 2,3 "${flags[@]}"
    row s repair "\`repair --quorum\` with $size, after losing two disks"
    delete
}

# profile_rows SERIES DESCRIPTION ARGUMENT...: runs the plugin once, and prints its duration and its peak memory.
profile_rows() {
    profile "$1" "${@:3}"
    row s "$1" "$2"
    row MB "$1-memory" "Peak memory of $2"
}

# Reads a znode with a million children, first from a transaction log and then from a backup.
part_reader() {
    local format data=$scratch/data
    mkdir "$data"
    hack/bench/data.py txnlog "$data/log.1" 1000000
    profile_rows verify "\`backup verify\` of a $(megabytes "$data/log.1") log" backup verify "$data"
    quietly zk backup bench --from "$data" --file "$scratch/zk.tgz"
    for format in wide json yaml; do
        profile_rows "$format" "\`backup show -o $format\` of a million children" backup show "$scratch/zk.tgz" /list --output "$format"
    done
}

# Reads the logs of 100,000 transactions, and then of a million.
part_history() {
    local added round
    recreate --replicas 1
    for added in 100000 900000; do
        client churn "/$added" "$added"
        for ((round = 0; round < rounds; round++)); do
            profile "history-$added" znode history bench /
            profile "recent-$added" znode history bench / --since 0s
            profile "before-$added" backup bench --before 0s --file /dev/null
        done
    done
    row s history-900000 '`znode history` of a million transactions' history-100000 '100,000 transactions'
    row s recent-900000 '`znode history --since 0s` with a million transactions' recent-100000 '100,000 transactions'
    row s before-900000 '`backup --before` with a million transactions' before-100000 '100,000 transactions'
    row MB history-900000-memory 'Peak memory of `znode history` with a million changes'
    row MB before-900000-memory 'Peak memory of `backup --before` with a million transactions'
    delete
}

# This part takes several minutes, so `make soak` runs it and `make bench` does not.
part_million() {
    local verb differences
    delete_plain
    recreate --replicas 1 --memory 4Gi
    client fill /small 1000000 50
    profile_rows small '`backup` of a million znodes' backup bench --file "$scratch/zk.tgz"
    for verb in verify show; do
        profile_rows "$verb" "\`backup $verb\` of a million znodes" backup "$verb" "$scratch/zk.tgz"
    done
    client fill /large 50000 17000
    profile_rows large '`backup` of 1 GB' backup bench --file "$scratch/large.tar.zst"
    delete
    timed create create --memory 4Gi --from "$scratch/zk.tgz"
    differences=$(zk backup diff "$scratch/zk.tgz" bench --quiet | wc --lines)
    ((differences == 0)) || die "$differences restored znodes differ from the backup"
    row s create '`create --from` with a million znodes'
    delete
}
