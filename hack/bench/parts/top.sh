# shellcheck shell=bash disable=SC2154
# Sourced by bench: what a running `top` costs a writer. It leaves no ensemble behind.

# write_median SECONDS: a writer's median latency in ms.
write_median() { inside write "$1" 50 3; }

# beside_top FOLDER: the same over two refreshes of `top`, which needs a terminal to keep running.
beside_top() {
    local i tmux=(tmux -f /dev/null -S "$1/tmux")
    "${tmux[@]}" new-session -d -x 120 -y 24 timeout --foreground 60 "$plugin" top bench --namespace "$space"
    for ((i = 0; i < 100; i++)); do
        [[ $("${tmux[@]}" capture-pane -p) != *leader* ]] || break
        sleep 0.1
    done
    write_median 4 || die "the writer failed"
    [[ $("${tmux[@]}" capture-pane -p) == *leader*ms* ]] || die "top did not see the writes"
    "${tmux[@]}" send-keys q
}

bench_top() {
    local i work calms=() ours=() relation=() ratio
    say "a writer with and without top, $rounds times"
    work=$(mktemp -d)
    inside fill /small 0 0
    write_median 10 >/dev/null
    for ((i = 0; i < rounds; i++)); do
        mkdir "$work/$i"
        # Who comes first changes from round to round, because the servers get faster.
        ((i % 2 == 0)) || calms+=("$(write_median 4)")
        ours+=("$(beside_top "$work/$i")")
        ((i % 2)) || calms+=("$(write_median 4)")
        relation+=("$(scaled "${ours[i]}" "${calms[i]}" 3)")
    done
    say "medians without top: ${calms[*]}; with it: ${ours[*]}"
    ratio=$(median "${relation[@]}")
    row "a writer's median latency beside \`top\`" "$(median "${ours[@]}") ms" "without: $(median "${calms[@]}") ms" \
        "$(scaled "$ratio" 1 2) times it" "< 1.05" "$ratio" "<" 1.05
    rm -r "$work"
    took remove >/dev/null
}
