# shellcheck shell=bash disable=SC2016,SC2154
# Compares `znode` with zkCli.sh in a server's pod, and with `backup`.

zkcli() { kube exec bench-server-1-0 -- zkCli.sh "$@"; }
znode_get() { zk znode get bench /value; }
zkcli_get() { zkcli get /value; }

part_znode() {
    need_ensemble
    quietly zk znode create bench /value text
    alternate znode_get zkcli_get
    row ms znode_get '`znode get`' zkcli_get '`zkCli.sh get` in a pod'
}

# assert_deleted NAME: a deletion that gave up early must not count as a fast one.
assert_deleted() {
    local names
    names=$(zk znode ls bench /)
    ! grep --quiet --line-regexp "$1" <<<"$names" || die "/$1 was not deleted"
}

part_znode_rm() {
    local round
    need_ensemble
    for ((round = 0; round < rounds; round++)); do
        client fill /old 100000 50
        profile rm znode rm bench /old -r --yes
        assert_deleted old
        client fill /old 100000 50
        timed deleteall zkcli deleteall /old
        assert_deleted old
    done
    row s rm '`znode rm -r` of 100,000 znodes' deleteall '`zkCli.sh deleteall` in a pod'
    row MB rm-memory 'Peak memory of `znode rm -r`'
    delete
}

# Both sides reach the API server through delay.py. Listing one znode at a time would take over eight minutes, so the
# baseline is extrapolated from a sample.
part_znode_ls() {
    local round output port slow count microseconds sample=200
    need_ensemble
    client fill /listed 10000 50
    slow_link 50
    count=$(zk znode ls bench /listed -R "$slow" | wc --lines)
    ((count >= 10000)) || die "ls -R printed only $count znodes"
    for ((round = 0; round < rounds; round++)); do timed ls zk znode ls bench /listed -R "$slow"; done
    exec {output}< <(exec timeout 120 kubectl "$slow" port-forward bench-server-1-0 --namespace "$namespace" --address 127.0.0.1 :2181 2>/dev/null)
    pids+=($!)
    IFS=': ' read -r -u "$output" _ _ _ port _
    microseconds=$(hack/bench/data.py serial 127.0.0.1 "$port" /listed/0 "$sample")
    record serial echo "$((microseconds * count))e-6"
    row s ls '`znode ls -R` of 10,000 znodes, with 50 ms added to each round trip' serial "One request at a time, extrapolated from $sample"
    delete
}

part_znode_du() {
    local round
    recreate --replicas 1 --memory 4Gi
    client fill /small 1000000 50
    quietly backup
    for ((round = 0; round < rounds; round++)); do
        timed du zk znode du bench /
        timed backup backup
    done
    row s du '`znode du` of a million znodes' backup '`backup`'
    delete
}
