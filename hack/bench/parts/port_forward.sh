# shellcheck shell=bash disable=SC2016,SC2154
# Measures reads through `port-forward`, beside `kubectl port-forward`.

through_plugin() { hack/bench/data.py walk 127.0.0.1 "$plugin_port"; }
through_kubectl() { hack/bench/data.py walk 127.0.0.1 "$kubectl_port"; }
large_through_plugin() { through_plugin; }
large_through_kubectl() { through_kubectl; }

part_port_forward() {
    local ours theirs
    recreate
    exec {ours}< <(exec timeout 900 "$plugin" port-forward bench --quiet --namespace "$namespace")
    ours_pid=$!
    exec {theirs}< <(exec timeout 900 kubectl port-forward service/bench-client --namespace "$namespace" --address 127.0.0.1 :2181 2>/dev/null)
    theirs_pid=$!
    trap 'kill "$ours_pid" "$theirs_pid" 2>/dev/null || :' EXIT
    IFS=: read -r -u "$ours" _ plugin_port
    IFS=': ' read -r -u "$theirs" _ _ _ kubectl_port _
    client fill /small 1000 50
    alternate through_plugin through_kubectl
    row s through_plugin 'Connecting and reading 1,000 znodes through `port-forward`' through_kubectl '`kubectl port-forward`'
    client fill /large 3000 30000
    alternate large_through_plugin large_through_kubectl
    row s large_through_plugin 'The same with another 3,000 znodes of 30 kB' large_through_kubectl '`kubectl port-forward`'
    delete
}
