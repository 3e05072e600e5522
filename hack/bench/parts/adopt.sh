# shellcheck shell=bash disable=SC2016,SC2154
# Measures the write stalls while a Helm release is adopted, by a swap and seat by seat.

# adopt_under_writers RECONFIG FOLDER: adopts a new release of the tests' chart, in a namespace of its own. FOLDER gets the
# journals `service` and `names`, and `steps`, where each progress line follows the lengths of both journals at that moment.
adopt_under_writers() (
    namespace=$namespace-adopt folder=$2 writer=$(writer_path) pids=()
    declare -A servers
    servers[service]=bn-zookeeper.$namespace.svc.cluster.local:2181
    servers[names]=$(printf '%s\n' bn-zookeeper-{0,1,2}".bn-zookeeper-headless.$namespace.svc.cluster.local:2181" | paste -sd ,)
    trap 'kill "${pids[@]}" 2>/dev/null || :; kubectl delete namespace "$namespace" --timeout 5m >&2' EXIT
    "$(testbed/testbed helm)" install bn tests/live/adopt/chart --namespace "$namespace" --create-namespace --set "reconfig=$1" --wait >/dev/null
    for route in service names; do
        : >"$folder/$route"
        testbed/testbed in "$writer" run --servers "${servers[$route]}" --path "/$route" --journal "$folder/$route" --pause 20 >&2 &
        pids+=($!)
        for ((second = 0; $(wc -l <"$folder/$route") < 400; second++)); do
            ((second < 120)) || die "the release does not acknowledge writes"
            sleep 1
        done
    done
    "$plugin" adopt bn-zookeeper --namespace "$namespace" --yes --no-backup --dns-delay 7s \
        --jvm-flags='-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1' 2>&1 >/dev/null </dev/null |
        while IFS= read -r line; do
            echo "$(wc -l <"$folder/service") $(wc -l <"$folder/names") $line"
        done >"$folder/steps" || die "adopt failed: $(tail -n 5 "$folder/steps")"
    kill -TERM "${pids[@]}"
    wait "${pids[@]}"
    pids=()
    for route in service names; do
        testbed/testbed in "$writer" verify --servers "${servers[$route]}" --path "/$route" --journal "$folder/$route" >&2
    done
)

# stall_between FOLDER FIRST LAST: prints the longest stall of either writer, in seconds, that overlaps the time between the lines
# that begin with these words.
stall_between() {
    awk -v first="^[0-9]+ [0-9]+ $2" -v last="^[0-9]+ [0-9]+ $3" '
        FNR == 1 { journal = files++; previous = 0 }
        !journal && !from[1] && $0 ~ first { from[1] = $1; from[2] = $2 }
        !journal && $0 ~ last { to[1] = $1; to[2] = $2 }
        journal && !/unknown/ {
            split($0, field, /[:,]/)
            if (previous && FNR > from[journal] && previous <= to[journal] && field[2] - time > longest) longest = field[2] - time
            previous = FNR; time = field[2]
        }
        END {
            if (!from[1] || !to[1]) { print "bench: no steps match " first " and " last >"/dev/stderr"; exit 1 }
            print longest / 1000
        }' "$1/steps" "$1/service" "$1/names"
}

# The chart's server exits as soon as it gets SIGTERM, so nothing is subtracted for the old pod's shutdown.
part_adopt() {
    local round
    delete
    delete_plain
    for ((round = 0; round < rounds; round++)); do
        adopt_under_writers true "$scratch"
        record swap stall_between "$scratch" "reconfigure: the temporary" "stop old"
        record swap-overall stall_between "$scratch" found ensemble/
        adopt_under_writers false "$scratch"
        record seats stall_between "$scratch" "stop old" "remove the temporary"
        record seats-overall stall_between "$scratch" found ensemble/
    done
    row s swap 'Write stall while `adopt` swaps the voters'
    row s swap-overall 'Write stall during a whole adoption by a swap'
    row s seats 'Write stall while `adopt` replaces the three servers'
    row s seats-overall 'Write stall during a whole adoption seat by seat'
}
