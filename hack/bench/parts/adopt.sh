# shellcheck shell=bash disable=SC2154
# Sourced by bench: what clients notice of the adoption of a Helm release, by a swap and seat by seat.

# adopt_under_writers RECONFIG FOLDER: adopts a new release of the tests' chart, in a namespace of its own. Leaves the journals
# `service` and `names` in FOLDER, and in `steps` each line of the command, after the length of both journals at that moment.
adopt_under_writers() (
    namespace=$space-adopt folder=$2 writer=${CARGO_TARGET_DIR:-target}/debug/examples/writer running=()
    declare -A servers
    servers[service]=bn-zookeeper.$namespace.svc.cluster.local:2181
    servers[names]=$(printf '%s\n' bn-zookeeper-{0,1,2}".bn-zookeeper-headless.$namespace.svc.cluster.local:2181" | paste -sd ,)
    trap 'kill "${running[@]}" 2>/dev/null || :; kubectl delete namespace "$namespace" --timeout 5m >&2' EXIT
    "$(testbed/testbed helm)" install bn tests/live/adopt/chart --namespace "$namespace" --create-namespace --set "reconfig=$1" --wait >/dev/null
    for by in service names; do
        : >"$folder/$by"
        testbed/testbed in "$writer" run --servers "${servers[$by]}" --path "/$by" --journal "$folder/$by" --pause 20 >&2 &
        running+=($!)
        for ((second = 0; $(wc -l <"$folder/$by") < 400; second++)); do
            ((second < 120)) || die "the release takes no writes"
            sleep 1
        done
    done
    "$plugin" adopt bn-zookeeper --namespace "$namespace" --yes --no-backup --dns-delay 7s \
        --jvm-flags='-Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1' 2>&1 >/dev/null </dev/null |
        while IFS= read -r line; do
            echo "$(wc -l <"$folder/service") $(wc -l <"$folder/names") $line"
        done >"$folder/steps" || die "adopt failed: $(tail -n 5 "$folder/steps")"
    kill -TERM "${running[@]}"
    wait "${running[@]}"
    running=()
    for by in service names; do
        testbed/testbed in "$writer" verify --servers "${servers[$by]}" --path "/$by" --journal "$folder/$by" >&2
    done
)

# stall_between FOLDER FIRST LAST: the longest stall of either writer, in seconds, that overlaps the time between the lines
# that begin with these words.
stall_between() {
    awk -v first="^[0-9]+ [0-9]+ $2" -v last="^[0-9]+ [0-9]+ $3" '
        FNR == 1 { journal = files++; previous = 0 }
        !journal && !from[1] && $0 ~ first { from[1] = $1; from[2] = $2 }
        !journal && $0 ~ last { to[1] = $1; to[2] = $2 }
        journal && !/unknown/ {
            split($0, field, /[:,]/)
            if (previous && FNR > from[journal] && previous <= to[journal] && field[2] - time > most) most = field[2] - time
            previous = FNR; time = field[2]
        }
        END {
            if (!from[1] || !to[1]) { print "bench: no steps match " first " and " last >"/dev/stderr"; exit 1 }
            print most / 1000
        }' "$1/steps" "$1/service" "$1/names"
}

# The chart's server exits as soon as it gets SIGTERM, so nothing is subtracted for the old pod's shutdown.
bench_adopt() {
    local i folder swap=() seat=() whole_swap=() whole_seats=()
    cargo build --quiet --locked --example writer
    took remove >/dev/null
    took remove_plain >/dev/null
    folder=$(mktemp -d)
    for ((i = 0; i < stalls; i++)); do
        say "adoptions, $((i + 1)) of $stalls"
        adopt_under_writers true "$folder"
        swap+=("$(stall_between "$folder" "reconfigure: the temporary" "stop old")")
        whole_swap+=("$(stall_between "$folder" found ensemble/)")
        adopt_under_writers false "$folder"
        seat+=("$(stall_between "$folder" "stop old" "remove the temporary")")
        whole_seats+=("$(stall_between "$folder" found ensemble/)")
    done
    rm -r "$folder"
    say "stalls of the swaps: ${swap[*]}; of the worst seats: ${seat[*]}"
    swap=("$(median "${swap[@]}")") seat=("$(median "${seat[@]}")")
    row "longest stall of writes, \`adopt\` swaps the voters" "$(scaled "${swap[0]}" 1 2) s" \
        "in the whole adoption: $(scaled "$(median "${whole_swap[@]}")" 1 2) s" "" "≤ 2.5 s" "${swap[0]}" "<=" 2.5
    row "the same, \`adopt\` takes a seat, the worst of three" "$(scaled "${seat[0]}" 1 2) s" \
        "in the whole adoption: $(scaled "$(median "${whole_seats[@]}")" 1 2) s" "" "≤ 1.5 s" "${seat[0]}" "<=" 1.5
}
