# shellcheck shell=bash disable=SC2016,SC2154
# Times every verb beside kubectl, zkCli.sh or the bare requests, on a small and on a large tree.

# compare DESCRIPTION BASELINE_DESCRIPTION ARGUMENT... -- BASELINE...: times the plugin and the baseline in turns, `turns` times.
compare() {
    local turn arguments=() baseline=("${@:3}")
    while [[ ${baseline[0]} != -- ]]; do
        arguments+=("${baseline[0]}")
        baseline=("${baseline[@]:1}")
    done
    for ((turn = 0; turn < turns; turn++)); do
        timed verb discard_stdout zk "${arguments[@]}"
        timed baseline discard_stdout "${baseline[@]:1}"
    done
    row ms verb "$1" baseline "$2"
    rm "$scratch"/{verb,baseline}.series
}

# once DESCRIPTION BASELINE_SERIES BASELINE_DESCRIPTION ARGUMENT...: times one change, beside a baseline that was measured before.
once() {
    timed verb zk "${@:4}"
    row s verb "$1" "$2" "$3"
    rm "$scratch/verb.series"
}

bench_objects=(--selector app.kubernetes.io/instance=bench)
mntr_in_pods() {
    local id
    for id in 1 2 3; do kube exec "bench-server-$id-0" -- bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; echo mntr >&3; cat <&3'; done
}
diff_objects() { kube diff --filename "$scratch/objects.yaml"; }
walk_tree() { hack/bench/data.py walk 127.0.0.1 "$kubectl_port"; }
copy_snapshots() { kube exec bench-server-1-0 -- tar --create --gzip /data 2>/dev/null; }

compare_inspection() {
    kube get services,statefulsets,poddisruptionbudgets "${bench_objects[@]}" --output yaml |
        sed '/resourceVersion:/d' >"$scratch/objects.yaml"
    zk export bench >"$scratch/ensemble.yaml"
    compare '`status`' '`kubectl get pods`' status bench -- kube get pods
    compare '`check`' '`kubectl describe pods`' check bench -- kube describe pods
    compare '`logs`' '`kubectl logs`' logs bench --tail 100000 -- kube logs "${bench_objects[@]}" --tail 100000 --prefix
    compare '`top`' '`mntr` in each pod' top bench -- mntr_in_pods
    compare '`exec mntr --all`' '`mntr` in each pod' exec bench mntr --all -- mntr_in_pods
    compare '`connection-string`' '`kubectl get service`' connection-string bench -- get_service
    compare '`history`' '`kubectl get configmap`' history bench -- short_map
    compare '`export`' '`kubectl get configmaps`' export bench -- kube get configmaps --output yaml
    compare '`diff`' '`kubectl diff`' diff bench -- diff_objects
    compare '`apply`, unchanged' '`kubectl diff`' apply --filename "$scratch/ensemble.yaml" -- diff_objects
    compare '`report`' '`kubectl cluster-info dump`' report bench -o /dev/null -- kubectl cluster-info dump --namespaces "$namespace"
    compare '`tls status`' '`kubectl get secrets`' tls status bench -- kube get secrets
    compare '`user list`' '`kubectl get secrets`' user list bench -- kube get secrets
    compare '`rbac`' '`kubectl create role`' rbac status -- kube create role viewer --verb get --resource pods --dry-run=client --output yaml
    compare '`version`' '`kubectl version`' version -- kubectl version
    compare '`options`' '`kubectl options`' options -- kubectl options
    compare '`completion`' '`kubectl completion`' completion bash -- kubectl completion bash
}

compare_data() {
    forward_with_kubectl
    compare '`znode get`' '`zkCli.sh get`' znode get bench /tree/0/0 -- zkcli get /tree/0/0
    compare '`znode set`' '`zkCli.sh set`' znode set bench /tree value -- zkcli set /tree value
    turns=1 compare '`znode ls -R`' '`zkCli.sh ls -R`' znode ls bench /tree -R -- zkcli ls -R /tree
    turns=1 compare '`znode find`' 'Reading every znode' znode find bench /tree --older-than 7d -- walk_tree
    turns=1 compare '`znode du`' 'Reading every znode' znode du bench /tree -- walk_tree
    compare '`backup`' '`tar` in a pod' backup bench --file "$scratch/zk.tgz" -- copy_snapshots
    compare '`backup verify`' '`tar --list`' backup verify "$scratch/zk.tgz" -- tar --list --file "$scratch/zk.tgz"
}

await_ready() { kube wait "pod/bench-server-$1-0" --for create && kube wait "pod/bench-server-$1-0" --for condition=Ready --timeout 5m; }
delete_pods() {
    local id
    for id in 1 2 3; do kube delete "pod/bench-server-$id-0" && await_ready "$id" || return; done
}
delete_disk() { kube delete persistentvolumeclaim/data-bench-server-"$1"-0 pod/bench-server-"$1"-0 && await_ready "$1"; }
upload_to_plain() { kube exec --stdin zk-0 -- sh -c 'cat >/data/upload && sync /data/upload' <"$scratch/zk.tgz"; }
create_plain_and_upload() { create_plain 3 && upload_to_plain; }

compare_changes() {
    local follower rolling='Deleting each pod' started='A plain StatefulSet and an upload'
    timed rolling delete_pods
    await_healthy
    once '`restart`' rolling "$rolling" restart bench --yes
    once '`tls rotate`' rolling "$rolling" tls rotate bench --yes
    # `replace` leaves a new disk alone, so the two take different servers.
    follower=$(follower_id)
    timed disk delete_disk "$follower"
    await_healthy
    once '`replace`' disk 'Deleting a pod and its claim' replace bench --id $((follower % 3 + 1)) --yes
    timed chroot zkcli create /chroot
    once '`user create --path`' chroot '`zkCli.sh create`' user create bench app --path /app
    timed two create_plain 2
    delete_plain
    once '`scale` from 3 to 5' two 'Starting two plain pods' scale bench --replicas 5 --yes
    quietly zk scale bench --replicas 3 --delete-data --yes
    timed copy discard_stdout copy_snapshots
    once '`repair --data`' copy '`tar` in a pod' repair bench --data --save-to "$scratch"
    timed plain create_plain_and_upload
    timed deletion delete_plain
    once '`restore`' plain "$started" restore bench --from "$scratch/zk.tgz" --confirm bench --save-to "$scratch"
    once '`clone`' plain "$started" clone bench copy
    once '`delete`' deletion '`kubectl delete`' delete copy --delete-data --yes
    once '`update`' rolling "$rolling" update bench --metrics --yes
    compare '`monitoring`' '`kubectl get service`' monitoring bench -- get_service
    delete
    once '`create --from`' plain "$started" create bench --from "$scratch/zk.tgz" --jvm-flags "$jvm_flags"
    delete
}

# compare_adoption ZNODES BYTES: the plain StatefulSet stays behind without pods, so it gets a namespace of its own.
compare_adoption() (
    namespace=$namespace-adopt
    trap 'kubectl delete namespace "$namespace" --timeout 5m >&2' EXIT
    quietly kubectl create namespace "$namespace"
    quietly create_plain 3
    testbed/testbed in hack/bench/data.py fill "$(kube get pod zk-0 --output 'jsonpath={.status.podIP}')" 2181 /tree "$1" "$2"
    timed rollout restart_plain
    once '`adopt`' rollout '`kubectl rollout restart`' adopt zk --yes --no-backup --dns-delay 7s
)

# compare_verbs ZNODES BYTES
compare_verbs() {
    local turns=$rounds
    delete_plain
    recreate
    client fill /tree "$1" "$2"
    compare_inspection
    compare_data
    compare_changes
    compare_adoption "$@"
}

part_verbs_small() { compare_verbs 3000 200; }
part_verbs_large() { compare_verbs 150000 400; }
