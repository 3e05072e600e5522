# shellcheck shell=bash disable=SC2016,SC2154
# Measures scripts in `shell` beside zkCli.sh, and `history` beside kubectl.

shell_reads() { zk shell bench <"$scratch/reads"; }
zkcli_reads() { kube exec --stdin bench-server-1-0 -- zkCli.sh <"$scratch/reads"; }
many_shell_reads() { shell_reads; }
many_zkcli_reads() { zkcli_reads; }

# write_reads COUNT: a script that reads the same ten znodes in turn.
write_reads() {
    local number
    for ((number = 0; number < $1; number++)); do echo "get /read$((number % 10))"; done >"$scratch/reads"
}

part_shell() {
    recreate
    printf 'create /read%s some-value\n' {0..9} >"$scratch/reads"
    quietly shell_reads
    write_reads 1000
    alternate shell_reads zkcli_reads
    row s shell_reads 'A script of 1,000 reads in `shell`' zkcli_reads '`zkCli.sh` in a pod'
    write_reads 20000
    alternate many_shell_reads many_zkcli_reads
    row s many_shell_reads 'The same with 20,000 reads' many_zkcli_reads '`zkCli.sh` in a pod'
    delete
}

short_history() { zk history bench; }
short_map() { kube get configmap bench.history --output yaml; }
full_history() { short_history; }
full_map() { short_map; }

part_change_history() {
    local number
    recreate --replicas 1
    alternate short_history short_map
    row ms short_history '`history` with one change' short_map '`kubectl get configmap`'
    for ((number = 0; number < 100; number++)); do quietly zk user create bench "user$number"; done
    alternate full_history full_map
    row ms full_history '`history` with 100 changes' full_map '`kubectl get configmap`'
    delete
}
