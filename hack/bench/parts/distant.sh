# shellcheck shell=bash disable=SC2016,SC2154
# Measures commands as on a laptop that is 100 ms from its API server.

distant_pods() { kube get pods "$slow"; }
distant_status() { zk status bench "$slow"; }
distant_ls() { zk znode ls bench / "$slow"; }
distant_exec() { zk exec bench ruok "$slow"; }

part_distant() {
    need_ensemble
    slow_link 100
    alternate distant_pods distant_status distant_ls distant_exec
    row ms distant_status '`status` at 100 ms' distant_pods '`kubectl get pods`'
    row ms distant_ls '`znode ls` at 100 ms' distant_pods '`kubectl get pods`'
    row ms distant_exec '`exec ruok` at 100 ms' distant_pods '`kubectl get pods`'
}

part_distant_changes() {
    local round
    slow_link 100
    for ((round = 0; round < rounds; round++)); do
        delete
        timed create create "$slow"
        timed scale zk scale bench --replicas 5 --yes "$slow"
    done
    row s create '`create` at 100 ms'
    row s scale '`scale` from 3 to 5 at 100 ms'
    delete
}
