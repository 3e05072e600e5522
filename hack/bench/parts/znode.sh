# shellcheck shell=bash disable=SC2154
# Sourced by bench: `znode` beside zkCli in a server's pod, and beside `backup`. It leaves no ensemble behind.

# znode VERB ARGUMENT...
znode() { "$plugin" znode "$1" bench "${@:2}" --namespace "$space"; }
zkcli() { kubectl exec bench-server-1-0 --namespace "$space" -- zkCli.sh "$@"; }

# assert_deleted NAME: a deletion that gave up early must not count as a fast one.
assert_deleted() {
    local names
    names=$(znode ls /)
    ! grep --quiet --line-regexp "$1" <<<"$names" || die "/$1 was not deleted"
}

bench_znode_get() {
    local i ours=() theirs=() ratio
    say "znode get, $rounds times"
    took znode create /value text >/dev/null
    took znode get /value >/dev/null
    took zkcli get /value >/dev/null
    for ((i = 0; i < rounds; i++)); do
        ours+=("$(took znode get /value)")
        theirs+=("$(took zkcli get /value)")
    done
    ours=("$(median "${ours[@]}")") theirs=("$(median "${theirs[@]}")")
    ratio=$(scaled "${theirs[0]}" "${ours[0]}" 1)
    row "\`znode get\`" "$(scaled "${ours[0]}" 1000 0) ms" "\`kubectl exec POD -- zkCli.sh get\`: $(scaled "${theirs[0]}" 1000 0) ms" \
        "$ratio times faster" "≥ 20" "$ratio" ">=" 20
}

bench_znode_rm() {
    local i cost ours=() theirs=() memory=0 ratio
    say "znode rm -r, 3 times"
    for ((i = 0; i < 3; i++)); do
        inside fill /old 100000 50
        cost=$(peak znode rm bench /old -r --yes)
        assert_deleted old
        ours+=("${cost% *}")
        memory=$((${cost#* } > memory ? ${cost#* } : memory))
        inside fill /old 100000 50
        cost=$(took zkcli deleteall /old)
        assert_deleted old
        theirs+=("$(scaled "$cost" 1000000 2)")
    done
    say "seconds of rm -r: ${ours[*]}; of deleteall: ${theirs[*]}"
    ours=("$(median "${ours[@]}")") theirs=("$(median "${theirs[@]}")")
    ratio=$(scaled "${ours[0]}" "${theirs[0]}" 2)
    row "\`znode rm -r\` of 100,000 znodes" "${ours[0]} s" "\`kubectl exec POD -- zkCli.sh deleteall\`: ${theirs[0]} s" \
        "$ratio times it" "≤ 1" "$ratio" "<=" 1
    row "its peak memory" "$memory MB" "" "" "≤ 50 MB" "$memory" "<=" 50
}

# Both sides reach the API server through bench/delay.py. Listing one znode at a time would take over eight minutes, so that
# side is extrapolated from a sample.
bench_znode_ls() {
    local i server output proxy forward port slow ours=() count serial ratio sample=200
    say "znode ls -R over a slow link"
    inside fill /listed 10000 50
    server=$(kubectl config view --minify --output 'jsonpath={.clusters[0].cluster.server}')
    [[ $server == https://127.0.0.1:* ]] || die "$server is not the test bed's API server"
    exec {output}< <(exec timeout 300 hack/bench/delay.py "${server##*:}" 50)
    proxy=$!
    read -r -u "$output" port
    slow=--server=https://127.0.0.1:$port
    count=$(znode ls /listed -R "$slow" | wc --lines)
    ((count >= 10000)) || die "ls -R printed only $count znodes"
    for ((i = 0; i < 3; i++)); do
        ours+=("$(took znode ls /listed -R "$slow")")
    done
    exec {output}< <(exec timeout 120 kubectl "$slow" port-forward bench-server-1-0 --namespace "$space" --address 127.0.0.1 :2181 2>/dev/null)
    forward=$!
    IFS=': ' read -r -u "$output" _ _ _ port _
    serial=$(hack/bench/data.py serial 127.0.0.1 "$port" /listed/0 "$sample")
    kill "$forward" "$proxy"
    ours=("$(median "${ours[@]}")") serial=$((serial * count))
    ratio=$(scaled "$serial" "${ours[0]}" 1)
    row "\`znode ls -R\` of 10,000 znodes, with 50 ms added to each round trip" "$(seconds "${ours[0]}")" \
        "one request at a time, extrapolated from $sample requests: $(scaled "$serial" 1000000 0) s" "$ratio times faster" "≥ 50" "$ratio" ">=" 50
}

bench_znode_du() {
    local i work ours=() backups=() ratio
    say "znode du of a million znodes"
    work=$(mktemp -d)
    took remove >/dev/null
    took "$plugin" create bench --namespace "$space" --replicas 1 --storage 8Gi --memory 4Gi --jvm-flags "$classes" >/dev/null
    inside fill /small 1000000 50
    took backup "$work/zk.tgz" >/dev/null
    for ((i = 0; i < 3; i++)); do
        ours+=("$(took znode du /)")
        backups+=("$(took backup "$work/zk.tgz")")
    done
    ours=("$(median "${ours[@]}")") backups=("$(median "${backups[@]}")")
    ratio=$(scaled "${ours[0]}" "${backups[0]}" 2)
    row "\`znode du\` of a million znodes" "$(seconds "${ours[0]}")" "\`backup\`: $(seconds "${backups[0]}")" "$ratio times it" "≤ 1.5" "$ratio" "<=" 1.5
    rm -r "$work"
}

bench_znode() {
    took remove_plain >/dev/null
    bench_znode_get
    bench_znode_rm
    bench_znode_ls
    bench_znode_du
    took remove >/dev/null
}
