# shellcheck shell=bash disable=SC2016,SC2154
# Measures how much a running `top` slows a writer.

# latency_with_top ROUND: prints a writer's median latency over two refreshes of `top`, which needs a terminal to keep running.
latency_with_top() {
    local attempt tmux=(tmux -f /dev/null -S "$scratch/tmux-$1")
    "${tmux[@]}" new-session -d -x 120 -y 24 timeout --foreground 60 "$plugin" top bench --namespace "$namespace"
    for ((attempt = 0; attempt < 100; attempt++)); do
        [[ $("${tmux[@]}" capture-pane -p) != *leader* ]] || break
        sleep 0.1
    done
    client write 4 50
    [[ $("${tmux[@]}" capture-pane -p) == *leader*ms* ]] || die "top did not see the writes"
    "${tmux[@]}" send-keys q
}

part_top() {
    local round
    recreate
    client fill /small 0 0
    quietly client write 10 50
    for ((round = 0; round < quick_rounds; round++)); do
        # The order changes from round to round, because the servers get faster.
        ((round % 2 == 0)) || record idle client write 4 50
        record top latency_with_top "$round"
        ((round % 2)) || record idle client write 4 50
    done
    row ms top 'Median write latency while `top` runs' idle 'Without `top`'
}
