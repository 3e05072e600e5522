# shellcheck shell=bash disable=SC2016,SC2154
# Measures `logs --follow` while five servers log 2,000 lines per second in total.

# write_log ID: writes 400 lines per second to a server's container log for 20 seconds.
write_log() {
    kube exec "bench-server-$1-0" -- bash -c 'due=${EPOCHREALTIME/./}
        for ((i = 0; i < 200; i++)); do
            printf "2026-01-01 00:00:00,000 [myid:] - INFO  [main:o.a.z.Bench@1] - chatter $i %050d\n" {1..40}
            ((due += 100000, left = due - ${EPOCHREALTIME/./}, left <= 0)) || sleep "${left}e-6"
        done >/proc/1/fd/1'
}

part_logs() {
    local id count out_of_order delay
    recreate --replicas 5
    /usr/bin/time --quiet --format %M --output "$scratch/memory.series" timeout 30 \
        "$plugin" logs bench --namespace "$namespace" --follow --grep chatter --output json | hack/bench/data.py logs >"$scratch/summary" &
    for id in 1 2 3 4 5; do write_log "$id" & done
    wait
    read -r count out_of_order delay <"$scratch/summary"
    record missed echo $((40000 - count))
    record out-of-order echo "$out_of_order"
    record delay echo "$delay"
    row '' missed 'Lines that `logs -f` misses, of 40,000'
    row '' out-of-order 'Lines that `logs -f` prints out of order'
    row s delay 'Longest delay of `logs -f` at 2,000 lines per second'
    row MB memory 'Peak memory of `logs -f`'
    delete
}
