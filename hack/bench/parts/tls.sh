# shellcheck shell=bash disable=SC2154
# Sourced by bench: the write stalls of a TLS migration beside those of a plain `restart`, and `status` with and without TLS.
# TLS_ROUNDS sets the number of migrations, over which each pass's median is taken.

set_tls() { "$plugin" update bench --namespace "$space" --tls="$1" --yes; }
status_plain() { "$plugin" status plain --namespace "$space"; }

# await_writes JOURNAL: waits for 100 more acknowledged writes.
await_writes() {
    local i goal=$(($(grep -c ' wrote ' "$1" || :) + 100))
    for ((i = 0; i < 600; i++)); do
        (($(grep -c ' wrote ' "$1" || :) < goal)) || return 0
        sleep 0.1
    done
    die "no writes are acknowledged"
}

# mark_passes: reads the plugin's stderr, and prints "pass STAGE" as each pass begins.
mark_passes() { sed --unbuffered --quiet 's/^TLS stage \([a-z]*\):.*/pass \1/p'; }

# pass_stalls FROM TLS_DIR COMMAND...: runs a command under a kazoo writer, which uses TLS unless TLS_DIR is empty. FROM is the
# current stage. Prints "FROM→TO MILLISECONDS" with the longest stall of each pass, or "FROM MILLISECONDS" if the stage stays.
pass_stalls() {
    local from=$1 files=$2 journal=$scratch/journal servers commands writer
    shift 2
    servers=$(of_peers)
    [[ -z $files ]] || servers=${servers//:2181/:2182}
    : >"$journal"
    # kazoo parses the system's CA bundle before every attempt to connect, which would add about 50 ms of CPU time to each.
    exec {commands}> >(testbed/testbed in env ${files:+"SSL_CERT_FILE=$files/ca.crt"} \
        "$clients/kazoo-writer" write "$servers" 10 ${files:+"$files"} >>"$journal" 2>"$scratch/writer")
    writer=$!
    await_writes "$journal"
    "$@" 2>&1 </dev/null | tee "$scratch/output" | mark_passes >>"$journal" || die "failed: $* $(<"$scratch/output")"
    await_writes "$journal"
    echo stop >&"$commands"
    exec {commands}>&-
    wait "$writer" || die "the writer failed: $(tail "$scratch/writer")"
    # A stall belongs to the pass in which it began.
    awk -v stage="$from" '
        BEGIN { passes = 0; name[0] = stage }
        $1 == "pass" { name[++passes] = stage "→" $2; stage = $2 }
        $2 == "wrote" { if (last && $4 - last > most[began]) most[began] = $4 - last; last = $4; began = passes }
        END { for (i = (passes > 0); i <= passes; i++) print name[i], most[i] + 0 }' "$journal"
}

# median_stall NAME: the median of the stalls that pass_stalls printed under this name.
median_stall() {
    local all
    mapfile -t all < <(awk -v name="$1" '$1 == name { print $2 }' "$scratch/stalls")
    median "${all[@]}"
}

# The servers of both ensembles have just started, so neither JVM is warmer. Only the pods with TLS are replacements, for
# which `status` sends one more request to find evictions.
bench_tls_status() {
    local i secure=() plain=() relation=() ratio
    took "$plugin" create plain --namespace "$space" --replicas 3 --storage 1Gi --memory 1Gi --jvm-flags "$classes" >/dev/null
    for ((i = 0; i < 3 * rounds; i++)); do
        secure+=("$(took status)")
        plain+=("$(took status_plain)")
        relation+=("$(scaled "${secure[i]}" "${plain[i]}" 3)")
    done
    took "$plugin" delete plain --namespace "$space" --delete-data --yes >/dev/null
    ratio=$(median "${relation[@]}")
    row "\`kubectl-zk status NAME\` with \`--tls=only\`" "$(scaled "$(median "${secure[@]}")" 1000 0) ms" \
        "without TLS: $(scaled "$(median "${plain[@]}")" 1000 0) ms" "$(scaled "$ratio" 1 2) times it" "≤ 1.3" "$ratio" "<=" 1.3
}

# stall_rows PASS...: compares the stall of each pass with that of a plain restart.
stall_rows() {
    local pass plain stall ratio
    say "stalls in ms, where off is a plain restart: $(paste --serial --delimiters , "$scratch/stalls")"
    plain=$(median_stall off)
    for pass; do
        stall=$(median_stall "$pass")
        [[ -n $stall ]] || die "the plugin announced no pass $pass"
        ratio=$(scaled "$stall" "$plain" 3)
        row "longest stall of writes, TLS pass ${pass/→/ → }" "$(scaled "$stall" 1000 2) s" \
            "\`restart\` without TLS: $(scaled "$plain" 1000 2) s" "$(scaled "$ratio" 1 2) times it" "≤ 1.5" "$ratio" "<=" 1.5
    done
}

bench_tls() {
    local round clients scratch
    clients=$(testbed/testbed clients)
    clients=${clients% *} scratch=$(mktemp --directory)
    took remove_plain >/dev/null
    pass_stalls off "" restart >"$scratch/stalls"
    for ((round = 1; round <= ${TLS_ROUNDS:-1}; round++)); do
        say "TLS on and off, $round of ${TLS_ROUNDS:-1}"
        {
            pass_stalls off "" restart
            pass_stalls off "" set_tls both
            took "$plugin" tls client bench writer --namespace "$space" --output "$scratch/files" >/dev/null
            pass_stalls both "$scratch/files" set_tls only
        } >>"$scratch/stalls"
        ((round > 1)) || bench_tls_status
        {
            pass_stalls only "$scratch/files" set_tls both
            pass_stalls both "" set_tls off
            pass_stalls off "" restart
        } >>"$scratch/stalls"
    done
    stall_rows off→accepting accepting→connecting connecting→both both→only only→both both→connecting connecting→accepting accepting→off
    rm -r "$scratch"
    # The other parts measure an ensemble that never had TLS.
    took remove >/dev/null
}

# The part of bench_tls that involves `--tls=only`. The ensemble is created with TLS, which saves six passes.
bench_tls_only() {
    local round clients scratch
    clients=$(testbed/testbed clients)
    clients=${clients% *} scratch=$(mktemp --directory)
    took remove_plain >/dev/null
    for ((round = 1; round <= 3; round++)); do
        pass_stalls off "" restart
    done >"$scratch/stalls"
    took remove >/dev/null
    took create --tls=both >/dev/null
    took "$plugin" tls client bench writer --namespace "$space" --output "$scratch/files" >/dev/null
    for ((round = 1; round <= ${TLS_ROUNDS:-1}; round++)); do
        say "to and from --tls=only, $round of ${TLS_ROUNDS:-1}"
        pass_stalls both "$scratch/files" set_tls only >>"$scratch/stalls"
        ((round > 1)) || bench_tls_status
        pass_stalls only "$scratch/files" set_tls both >>"$scratch/stalls"
    done
    stall_rows both→only only→both
    rm -r "$scratch"
    took remove >/dev/null
}
