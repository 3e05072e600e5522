# shellcheck shell=bash disable=SC2016,SC2034,SC2154
# Takes samples and prints rows. A series is a named list of samples, which lasts until the end of its part.

log() { printf 'bench: %s\n' "$*" >&2; }
die() {
    log "$*"
    exit 1
}

# quietly COMMAND...: runs the command, and shows its output only if it fails.
quietly() {
    local output
    output=$("$@" 2>&1 </dev/null) || die "failed: $*"$'\n'"$output"
}

# record SERIES COMMAND...: adds the number that the command prints to the series. Times are in seconds, and sizes in KiB.
record() { "${@:2}" >>"$scratch/$1.series"; }

# timed SERIES COMMAND...: adds the command's duration to the series.
timed() {
    local start=${EPOCHREALTIME/./}
    quietly "${@:2}"
    record "$1" echo "$((${EPOCHREALTIME/./} - start))e-6"
}

# alternate FUNCTION...: runs each quick function once to warm up, and then times them in turns, in series of the same names.
alternate() {
    local round name
    for name; do quietly "$name"; done
    for ((round = 0; round < quick_rounds; round++)); do
        for name; do timed "$name" "$name"; done
    done
}

# profile SERIES ARGUMENT...: runs the plugin, and adds its duration to SERIES and its peak memory to SERIES-memory.
profile() {
    timed "$1" discard_stdout /usr/bin/time --format %M --append --output "$scratch/$1-memory.series" \
        "$plugin" "${@:2}" --namespace "$namespace"
}
discard_stdout() { "$@" >/dev/null; }

# median SERIES: also logs the samples, so that their spread can be seen.
median() {
    [[ -s $scratch/$1.series ]] || die "there are no samples of $1"
    log "samples of $1:$(awk '{ printf " %g", $1 }' "$scratch/$1.series")"
    sort --general-numeric-sort "$scratch/$1.series" |
        awk '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
}

# figure NUMBER UNIT: formats a sample in s, ms, µs or MB, or as a count if UNIT is empty.
figure() {
    awk -v value="$1" -v unit="$2" 'BEGIN {
        value *= unit == "µs" ? 1e6 : unit == "ms" ? 1000 : unit == "MB" ? 0.001024 : 1
        digits = unit == "s" ? 1 + (value < 2) : unit == "ms" ? value < 10 : unit == "MB"
        printf "%." digits "f%s", value, unit ? " " unit : ""
    }' | sed -E 's/^([0-9]+)([0-9]{3})/\1,\2/'
}

# row UNIT SERIES DESCRIPTION [BASELINE_SERIES BASELINE_DESCRIPTION]: prints the medians and their ratio.
row() {
    local result baseline='' ratio=''
    result=$(median "$2")
    if (($# > 3)); then
        baseline=$(median "$4")
        ratio=$(awk -v a="$result" -v b="$baseline" 'BEGIN { printf a / b < 0.1 ? "%.3f" : "%.2f", a / b }')
        baseline=$(figure "$baseline" "$1")
    fi
    echo "| $3 | $(figure "$result" "$1") | ${5:-} | $baseline | $ratio | \`${ROUNDS:+ROUNDS=$ROUNDS }hack/bench/run $part\` |" | tr -s ' '
}

# writer_path: prints the path of the `writer` example, after building it if necessary.
writer_path() {
    [[ -n ${WRITER:-} ]] || cargo build --quiet --locked --example writer
    echo "${WRITER:-$target/debug/examples/writer}"
}

# write_stall ADDRESSES COMMAND...: runs the command while a client writes, and prints the longest time between two
# acknowledged writes. It fails if an acknowledged write is missing afterwards.
write_stall() (
    writer=$(writer_path) journal=$scratch/journal
    flags=(--servers "$1" --path "/stall-$BASHPID" --journal "$journal")
    : >"$journal"
    testbed/testbed in "$writer" run "${flags[@]}" >/dev/null &
    pid=$!
    trap 'kill "$pid"' EXIT
    await_writes node "$journal"
    "${@:2}" >&2
    await_writes node "$journal"
    trap - EXIT
    kill "$pid"
    wait "$pid"
    testbed/testbed in "$writer" verify "${flags[@]}" >&2
    awk -F '[:,}]' '/"(node|counter|end)"/ { if (last && $2 - last > longest) longest = $2 - last; last = $2 }
        END { print longest / 1000 }' "$journal"
)

# await_writes PATTERN JOURNAL: waits until 100 more lines of a writer's journal match the pattern.
await_writes() {
    local deadline=$((SECONDS + 60)) wanted=$(($(grep -c "$1" "$2" || :) + 100))
    while (($(grep -c "$1" "$2" || :) < wanted)); do
        ((SECONDS < deadline)) || die "the ensemble does not acknowledge writes"
        sleep 0.1
    done
}

# slow_link MILLISECONDS: sets `slow` to the flag that adds this time to each round trip to the API server. The processes in
# `pids` end with the part.
slow_link() {
    local server output port
    server=$(kubectl config view --minify --output 'jsonpath={.clusters[0].cluster.server}')
    [[ $server == https://127.0.0.1:* ]] || die "$server is not the test bed's API server"
    exec {output}< <(exec timeout 3600 hack/bench/delay.py "${server##*:}" "$1")
    pids=($!)
    trap 'kill "${pids[@]}" 2>/dev/null || :' EXIT
    read -r -u "$output" port
    slow=--server=https://127.0.0.1:$port
}
