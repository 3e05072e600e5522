# shellcheck shell=bash disable=SC2016,SC2154
# Measures scripts in `shell` beside zkCli.sh and zk_shell, and `history` beside kubectl.

shell_reads() { zk shell bench <"$scratch/reads"; }
zkcli_reads() { kube exec --stdin bench-server-1-0 -- zkCli.sh <"$scratch/reads"; }
zk_shell_reads() { "$scratch/venv/bin/zk-shell" --run-from-stdin "127.0.0.1:$kubectl_port" <"$scratch/reads"; }
many_shell_reads() { shell_reads; }
many_zkcli_reads() { zkcli_reads; }
many_zk_shell_reads() { zk_shell_reads; }

# write_reads COUNT: a script that reads the same ten znodes in turn.
write_reads() {
    local number
    for ((number = 0; number < $1; number++)); do echo "get /read$((number % 10))"; done >"$scratch/reads"
}

part_shell() {
    quietly python3 -m venv "$scratch/venv"
    quietly "$scratch/venv/bin/pip" install zk_shell==1.3.4
    recreate
    forward_with_kubectl
    printf 'create /read%s some-value\n' {0..9} >"$scratch/reads"
    quietly shell_reads
    write_reads 1000
    alternate shell_reads zkcli_reads zk_shell_reads
    row s shell_reads 'A script of 1,000 reads in `shell`' zkcli_reads '`zkCli.sh` in a pod'
    row s shell_reads 'The same' zk_shell_reads 'zk_shell through `kubectl port-forward`'
    write_reads 20000
    quick_rounds=$rounds alternate many_shell_reads many_zkcli_reads many_zk_shell_reads
    row s many_shell_reads 'The same with 20,000 reads' many_zkcli_reads '`zkCli.sh` in a pod'
    row s many_shell_reads 'The same' many_zk_shell_reads 'zk_shell through `kubectl port-forward`'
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
