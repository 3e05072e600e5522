# shellcheck shell=bash disable=SC2016,SC2154
# Measures the quick commands that change nothing.

status_json() { zk status bench --output json; }
check() { zk check bench; }
get_pods() { kube get pods --selector app.kubernetes.io/instance=bench --output json; }
zkserver_status() {
    local pod
    for pod in zk-{0,1,2}; do kube exec "$pod" -- zkServer.sh status || return; done
}

part_status() {
    local round
    need_ensemble
    need_plain
    alternate status get_pods status_json check
    for ((round = 0; round < rounds; round++)); do timed zkserver zkserver_status; done
    row ms status '`status`' zkserver '`zkServer.sh status` in each pod'
    row ms status_json '`status -o json`' get_pods '`kubectl get pods -o json`'
    row ms check '`check`' status '`status`'
}

connection_string() { zk connection-string bench; }
ruok() { zk exec bench ruok --id 1; }
get_service() { kube get service bench-client; }

part_lookups() {
    need_ensemble
    alternate connection_string get_service ruok
    row ms connection_string '`connection-string`' get_service '`kubectl get service`'
    row ms ruok '`exec ruok` on one server' get_service '`kubectl get service`'
}

complete_name() { "$plugin" __complete status --namespace "$namespace" ""; }
complete_verb() { "$plugin" __complete stat; }
kubectl_name() { kubectl __complete get statefulsets --namespace "$namespace" ""; }
kubectl_verb() { kubectl __complete desc; }

part_completion() {
    need_ensemble
    alternate complete_name kubectl_name complete_verb kubectl_verb
    row ms complete_name 'Completing a name' kubectl_name "kubectl's completion"
    row ms complete_verb 'Completing a verb' kubectl_verb "kubectl's completion"
}

plugin_help() { "$plugin" --help; }
kubectl_help() { kubectl --help; }

part_binary() {
    local round
    need_ensemble
    alternate plugin_help kubectl_help
    for ((round = 0; round < rounds; round++)); do profile status status bench; done
    record size echo $(($(stat --dereference --format %s "$plugin") / 1024))
    row ms plugin_help '`--help`' kubectl_help '`kubectl --help`'
    row MB size 'Binary size'
    row MB status-memory 'Peak memory of `status`'
}

apply() { zk apply --filename "$scratch/ensemble.yaml"; }

part_apply() {
    need_ensemble
    zk export bench >"$scratch/ensemble.yaml"
    alternate apply check
    row ms apply '`apply` of an unchanged file' check '`check`'
}

run_baseline() { "$target/release/examples/bench-baseline" "$namespace" name=zookeeper-pod,app.kubernetes.io/instance=bench "$@"; }
same_requests() { run_baseline "$leader_pod"; }

part_baseline() {
    cargo build --release --quiet --locked --example bench-baseline
    need_ensemble
    leader_pod=bench-server-$(leader_id)-0
    alternate status run_baseline same_requests
    row ms status '`status`' run_baseline 'Listing the pods and sending `srvr` to each'
    row ms status '`status`' same_requests 'A program that only sends the same requests'
}

# Prints the time, and the hundredths of a second for which the machine's CPUs have been busy.
cpu_counter() { awk -v now="$EPOCHREALTIME" '/^cpu / { print now, $2 + $3 + $4 + $7 + $8 }' /proc/stat; }

# machine_cpu COMMAND...: prints the CPU time that one run costs the whole machine, less the machine's idle load.
machine_cpu() {
    local run runs=60
    {
        cpu_counter
        sleep 5
        cpu_counter
        for ((run = 0; run < runs; run++)); do "$@" >/dev/null 2>&1; done
        cpu_counter
    } | xargs | awk -v runs="$runs" '{ idle_rate = ($4 - $2) / ($3 - $1); print ($6 - $4 - idle_rate * ($5 - $3)) / 100 / runs }'
}

part_cpu() {
    need_ensemble
    record status machine_cpu status
    record kubectl machine_cpu get_pods
    row ms status 'Machine-wide CPU time of `status`' kubectl '`kubectl get pods -o json`'
}

status_plain() { zk status zk; }

# If a third-party ensemble refuses `conf`, `status` opens a session on each follower to read the members. Both ensembles
# are created anew, so that neither has warmer JVMs.
part_others() {
    local policy
    local -A edits=([refuses]='' [allows]='s/srvr,mntr,ruok/&,conf/')
    delete_plain
    for policy in refuses allows; do
        quietly create_plain 3 "${edits[$policy]}"
        recreate
        alternate status status_plain
        row ms status_plain "\`status\` of a third-party ensemble that $policy \`conf\`" status 'A managed ensemble'
        rm "$scratch"/*.series
        delete_plain
    done
}

# The program in fleet/ simulates the API server and the ensembles in memory. Its peak memory includes the simulation.
part_fleet() {
    local count format time cpu memory command
    cargo run --release --locked --quiet --example bench-fleet >"$scratch/fleet"
    while read -r count format time cpu memory _; do
        record time echo "${time}e-3"
        record cpu echo "${cpu}e-3"
        record memory awk -v megabytes="$memory" 'BEGIN { print megabytes / 0.001024 }'
        command="\`status -A\` of $count simulated ensembles ($format)"
        row ms time "$command"
        row ms cpu "CPU time of $command"
        row MB memory "Peak memory of $command"
        rm "$scratch"/*.series
    done <"$scratch/fleet"
}
