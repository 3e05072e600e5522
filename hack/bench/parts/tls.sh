# shellcheck shell=bash disable=SC2016,SC2154
# Measures the write stalls of a TLS migration, and `status` with TLS.

set_tls() { zk update bench --tls="$1" --yes; }

# Reads the plugin's stderr, and prints "pass STAGE" as each pass begins.
mark_passes() { sed --unbuffered --quiet 's/^TLS stage \([a-z]*\):.*/pass \1/p'; }

# record_passes STAGE TLS_DIR COMMAND...: runs a command under a kazoo writer, which uses TLS unless TLS_DIR is empty. STAGE is
# the current stage. The longest stall of each pass goes into the series FROM-TO, or into STAGE if the stage does not change.
record_passes() {
    local stage=$1 files=$2 journal=$scratch/journal servers commands pid
    shift 2
    servers=$(server_addresses)
    [[ -z $files ]] || servers=${servers//:2181/:2182}
    : >"$journal"
    # kazoo parses the system's CA bundle before every attempt to connect, which would add about 50 ms of CPU time to each.
    exec {commands}> >(testbed/testbed in env ${files:+"SSL_CERT_FILE=$files/ca.crt"} \
        "$clients/kazoo-writer" write "$servers" 10 ${files:+"$files"} >>"$journal" 2>"$scratch/writer")
    pid=$!
    await_writes ' wrote ' "$journal"
    "$@" 2>&1 </dev/null | tee "$scratch/output" | mark_passes >>"$journal" || die "failed: $* $(<"$scratch/output")"
    await_writes ' wrote ' "$journal"
    echo stop >&"$commands"
    exec {commands}>&-
    wait "$pid" || die "the writer failed: $(tail "$scratch/writer")"
    # A stall belongs to the pass in which it began.
    awk -v stage="$stage" -v scratch="$scratch" '
        BEGIN { passes = 0; name[0] = stage }
        $1 == "pass" { name[++passes] = stage "-" $2; stage = $2 }
        $2 == "wrote" { if (last && $4 - last > longest[began]) longest[began] = $4 - last; last = $4; began = passes }
        END { for (i = (passes > 0); i <= passes; i++) print longest[i] / 1000 >>(scratch "/" name[i] ".series") }' "$journal"
}

part_tls() {
    local round clients pass
    clients=$(testbed/testbed clients)
    clients=${clients% *}
    need_ensemble
    delete_plain
    for ((round = 0; round < rounds; round++)); do
        record_passes off "" restart
        record_passes off "" set_tls both
        quietly zk tls client bench writer --output "$scratch/files"
        record_passes both "$scratch/files" set_tls only
        record_passes only "$scratch/files" set_tls both
        record_passes both "" set_tls off
    done
    for pass in off-accepting accepting-connecting connecting-both both-only only-both both-connecting connecting-accepting accepting-off; do
        row s "$pass" "Write stall from TLS stage \`${pass%-*}\` to \`${pass#*-}\`" off '`restart` without TLS'
    done
    delete
}

status_tls() { zk status secure; }

# Both ensembles are created anew, so that neither has warmer JVMs.
part_tls_status() {
    recreate
    quietly create_named secure --tls=only
    alternate status_tls status
    row ms status_tls '`status` with `--tls=only`' status 'Without TLS'
    delete_named secure
}
