# shellcheck shell=bash disable=SC2154
# Sourced by bench: many lines of logs, and much data. Each part leaves no ensemble behind.

# chatter ID: 400 lines a second for 20 s, into the log of a server's container.
chatter() {
    # shellcheck disable=SC2016
    kubectl exec "bench-server-$1-0" --namespace "$space" -- bash -c 'due=${EPOCHREALTIME/./}
        for ((i = 0; i < 200; i++)); do
            printf "2026-01-01 00:00:00,000 [myid:] - INFO  [main:o.a.z.Bench@1] - chatter $i %050d\n" {1..40}
            ((due += 100000, left = due - ${EPOCHREALTIME/./}, left <= 0)) || sleep "${left}e-6"
        done >/proc/1/fd/1'
}

bench_logs() {
    local id work count disorder delay memory
    say "logs of five servers, 2,000 lines a second"
    took scale 5 >/dev/null
    work=$(mktemp -d)
    /usr/bin/time --quiet --format %M --output "$work/memory" timeout 30 \
        "$plugin" logs bench --namespace "$space" --follow --grep chatter --output json | hack/bench/data.py logs >"$work/seen" &
    for id in 1 2 3 4 5; do chatter "$id" & done
    wait
    read -r count disorder delay <"$work/seen"
    memory=$(scaled "$(<"$work/memory")" 976.5625 0)
    row "\`logs -f\` of five servers, 2,000 lines a second" "$count lines, at most $delay s late" "written: 40000" "" "all" "$count" ">=" 40000
    row "of these, older than a line before them" "$disorder" "" "" "0" "$disorder" "<=" 0
    row "its peak memory" "$memory MB" "" "" "≤ 32 MB" "$memory" "<=" 32
    rm -r "$work"
    took remove >/dev/null
}

# inside WHAT ARGUMENT...: bench/data.py at server 1, from the cluster's network.
inside() {
    local address
    address=$(kubectl get pod bench-server-1-0 --namespace "$space" --output "jsonpath={.status.podIP}")
    testbed/testbed in hack/bench/data.py "$1" "$address" 2181 "${@:2}"
}
backup() { "$plugin" backup bench --namespace "$space" --file "$1" --quiet; }
upload() { kubectl exec --stdin bench-server-1-0 --namespace "$space" -- sh -c 'cat >/data/upload && sync /data/upload' <"$1"; }
seconds() { echo "$(scaled "$1" 1000000 2) s"; }

# bench_copy FILE: 100,000 znodes of 50 bytes.
bench_copy() {
    local i forward said ports=() ours=() raws=() calms=() walk ratio calm during what="\`backup\` of 100,000 znodes"
    exec {said}< <(exec timeout 900 kubectl port-forward "bench-server-$(leader_of)-0" --namespace "$space" --address 127.0.0.1 :2181 :2888 2>/dev/null)
    forward=$!
    while ((${#ports[@]} < 2)) && IFS=': ' read -r -u "$said" _ _ _ i _; do ports+=("$i"); done
    walk=$(took hack/bench/data.py walk 127.0.0.1 "${ports[0]}")
    for ((i = 0; i < 5; i++)); do
        ours+=("$(took backup "$1")")
        raws+=("$(took hack/bench/data.py raw 127.0.0.1 "${ports[1]}")")
    done
    ours=("$(median "${ours[@]}")") raws=("$(median "${raws[@]}")")
    ratio=$(scaled "${ours[0]}" "${raws[0]}" 2)
    row "$what" "$(seconds "${ours[0]}")" "the same bytes, raw, by \`kubectl port-forward\`: $(seconds "${raws[0]}")" "$ratio times it" "≤ 2" "$ratio" "<=" 2
    ratio=$(scaled "$walk" "${ours[0]}" 1)
    row "$what" "$(seconds "${ours[0]}")" "a walk with 64 requests in flight: $(seconds "$walk")" "$ratio times faster" "≥ 20" "$ratio" ">=" 20
    inside write 10 >/dev/null
    ours=() raws=()
    for ((i = 0; i < rounds; i++)); do
        calms+=("$(inside write 10)")
        ours+=("$(inside write 10 & sleep 3 && backup "$1" && wait)")
        raws+=("$(inside write 10 & sleep 3 && hack/bench/data.py raw 127.0.0.1 "${ports[1]}" && wait)")
    done
    kill "$forward"
    say "99th percentiles without a backup: ${calms[*]}; with one: ${ours[*]}; with a raw read: ${raws[*]}"
    calm=$(median "${calms[@]}") during=$(median "${ours[@]}")
    ratio=$(scaled "$during" "$calm" 2)
    row "a writer's 99th percentile over 10 s, with a backup in them" "$during ms" "without: $calm ms" "$ratio times it" "≤ 1.1" "$ratio" "<=" 1.1
    during=$(median "${raws[@]}")
    echo "| the same with the raw read in them | $during ms | without: $calm ms | $(scaled "$during" "$calm" 2) times it | | |"
    inside write 10 >"$1.p99" &
    while kill -0 $! 2>/dev/null; do backup "$1"; done
    during=$(<"$1.p99")
    echo "| the same during one backup after another | $during ms | without: $calm ms | $(scaled "$during" "$calm" 2) times it | | |"
}

# bench_recovery FILE: the ensemble has this data, and afterwards again.
bench_recovery() {
    local time flags=(--namespace "$space" --confirm bench --save-to "${1%/*}")
    time=$(took "$plugin" restore bench --from "$1" "${flags[@]}")
    echo "| \`restore\` of it in place, with the backup before | $(seconds "$time") | | | | |"
    kubectl delete --namespace "$space" statefulset/bench-server-{2,3} persistentvolumeclaim/data-bench-server-{2,3}-0 >/dev/null
    time=$(took "$plugin" repair bench --quorum --lost 2,3 "${flags[@]}")
    echo "| \`repair --quorum\` with it, two of three disks lost | $(seconds "$time") | | | | |"
}

bench_backup() {
    local i work plain from ratio plains=() froms=()
    say "backups"
    work=$(mktemp -d)
    inside fill /small 100000 50
    bench_copy "$work/zk.tgz"
    inside fill /large 43000 2000
    backup "$work/zk.tgz"
    gunzip --keep "$work/zk.tgz"
    for ((i = 0; i < creations; i++)); do
        took remove >/dev/null
        plains+=($(($(took create) + $(took upload "$work/zk.tar"))))
        took remove >/dev/null
        froms+=("$(took create --from "$work/zk.tgz")")
    done
    say "microseconds of create and the upload: ${plains[*]}; of create --from: ${froms[*]}"
    plain=$(median "${plains[@]}") from=$(median "${froms[@]}")
    ratio=$(scaled "$from" "$plain" 2)
    row "\`create --from\` of $(scaled "$(stat --format %s "$work/zk.tar")" 1000000 0) MB" "$(seconds "$from")" \
        "\`create\`, and the upload by \`kubectl exec\`: $(seconds "$plain")" "$ratio times it" "≤ 2" "$ratio" "<=" 2
    bench_recovery "$work/zk.tgz"
    rm -r "$work"
    took remove >/dev/null
}

# peak ARGUMENT...: runs the plugin, and prints its seconds and its peak memory in MB.
peak() {
    /usr/bin/time --format '%e %M' "$plugin" "$@" --namespace "$space" 2>&1 >/dev/null | tail -n 1 | awk '{ printf "%.2f %.0f\n", $1, $2 / 976.5625 }'
    ((PIPESTATUS[0] == 0)) || die "failed: $*"
}

# The memory for a million children, first in a log and then in a backup.
bench_reader() {
    local work cost format
    work=$(mktemp -d)
    hack/bench/data.py txnlog "$work/log.1" 1000000
    cost=$(peak backup verify "$work")
    row "\`backup verify\` of a log of $(scaled "$(stat --format %s "$work/log.1")" 1000000 0) MB" "${cost% *} s, ${cost#* } MB" "" "" "≤ 400 MB" "${cost#* }" "<=" 400
    peak backup bench --from "$work" --file "$work/zk.tgz" >/dev/null
    for format in wide json yaml; do
        cost=$(peak backup show "$work/zk.tgz" /list --output $format)
        row "\`backup show -o $format\` of a million children" "${cost% *} s, ${cost#* } MB" "" "" "≤ 150 MB" "${cost#* }" "<=" 150
    done
    rm -r "$work"
    took remove >/dev/null
}

# A million znodes, small ones and then with 1 GB in all. It takes minutes: part of `make soak`, not of `make bench`.
bench_million() {
    local work verb cost large=("$plugin" create bench --namespace "$space" --storage 8Gi --memory 4Gi)
    say "a million znodes"
    work=$(mktemp -d)
    took remove_plain >/dev/null
    took remove >/dev/null
    took "${large[@]}" --replicas 1 >/dev/null
    inside fill /small 1000000 50
    cost=$(peak backup bench --file "$work/zk.tgz")
    row "\`backup\` of a million znodes" "${cost% *} s, ${cost#* } MB" "" "" "≤ 64 MB" "${cost#* }" "<=" 64
    for verb in verify show; do
        cost=$(peak backup "$verb" "$work/zk.tgz")
        row "\`backup $verb\` of it" "${cost% *} s, ${cost#* } MB" "" "" "≤ 3 s" "${cost% *}" "<=" 3
    done
    inside fill /large 50000 17000
    cost=$(peak backup bench --file "$work/large.tar.zst")
    row "\`backup\` of these and 850 MB more, 1 GB in all" "${cost% *} s, ${cost#* } MB" "" "" "≤ 64 MB" "${cost#* }" "<=" 64
    took remove >/dev/null
    cost=$(took "${large[@]}" --replicas 3 --from "$work/zk.tgz")
    verb=$("$plugin" backup diff "$work/zk.tgz" bench --namespace "$space" --quiet | wc --lines)
    row "\`create --from\` of a million znodes, three servers" "$(seconds "$cost")" "znodes that differ afterwards: $verb" "" "0" "$verb" "<=" 0
    rm -r "$work"
    took remove >/dev/null
}
