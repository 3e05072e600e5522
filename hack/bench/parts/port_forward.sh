# shellcheck shell=bash disable=SC2016,SC2154
# Measures reads through `port-forward`, beside `kubectl port-forward`.

through_plugin() { hack/bench/data.py walk 127.0.0.1 "$plugin_port"; }
through_kubectl() { hack/bench/data.py walk 127.0.0.1 "$kubectl_port"; }
large_through_plugin() { through_plugin; }
large_through_kubectl() { through_kubectl; }

# Sets `kubectl_port` to a local port for the ensemble. The processes in `pids` end with the part.
forward_with_kubectl() {
    local output
    exec {output}< <(exec timeout 1800 kubectl port-forward service/bench-client --namespace "$namespace" --address 127.0.0.1 :2181 2>/dev/null)
    pids=($!)
    trap 'kill "${pids[@]}" 2>/dev/null || :' EXIT
    IFS=': ' read -r -u "$output" _ _ _ kubectl_port _
}

part_port_forward() {
    local output
    recreate
    forward_with_kubectl
    exec {output}< <(exec timeout 900 "$plugin" port-forward bench --quiet --namespace "$namespace")
    pids+=($!)
    IFS=: read -r -u "$output" _ plugin_port
    client fill /small 1000 50
    alternate through_plugin through_kubectl
    row s through_plugin 'Connecting and reading 1,000 znodes through `port-forward`' through_kubectl '`kubectl port-forward`'
    client fill /large 3000 30000
    alternate large_through_plugin large_through_kubectl
    row s large_through_plugin 'The same with another 3,000 znodes of 30 kB' large_through_kubectl '`kubectl port-forward`'
    delete
}
