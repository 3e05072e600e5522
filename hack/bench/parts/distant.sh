# shellcheck shell=bash disable=SC2016,SC2154
# Measures commands as on a laptop that is 100 ms from its API server.

distant_pods() { kube get pods "$slow"; }
distant_status() { zk status bench "$slow"; }
distant_ls() { zk znode ls bench / "$slow"; }
distant_check() { zk check bench "$slow"; }
distant_apply() { zk apply --filename "$scratch/ensemble.yaml" "$slow"; }
distant_exec() { zk exec bench ruok "$slow"; }

part_distant() {
    need_ensemble
    slow_link 100
    zk export bench >"$scratch/ensemble.yaml"
    alternate distant_pods distant_status distant_ls distant_exec distant_check distant_apply
    row ms distant_status '`status` at 100 ms' distant_pods '`kubectl get pods`'
    row ms distant_ls '`znode ls` at 100 ms' distant_pods '`kubectl get pods`'
    row ms distant_exec '`exec ruok` at 100 ms' distant_pods '`kubectl get pods`'
    row ms distant_check '`check` at 100 ms' distant_pods '`kubectl get pods`'
    row ms distant_apply '`apply` of an unchanged file at 100 ms' distant_pods '`kubectl get pods`'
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

apply_users() { zk apply --filename "$scratch/ensemble.yaml" "$slow" -v 6 2>&1 | tee "$scratch/trace"; }

# This takes minutes, so it runs once.
part_distant_users() {
    local user
    recreate
    slow_link 100
    {
        zk export bench
        echo '  users:'
        for user in app-{1..50}; do echo "  - {name: $user, paths: [/$user]}"; done
    } >"$scratch/ensemble.yaml"
    timed users apply_users
    record requests grep --count ' milliseconds$' "$scratch/trace"
    row s users '`apply` of 50 new users at 100 ms'
    row '' requests 'Requests of that `apply`'
    delete
}
