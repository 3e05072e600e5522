# shellcheck shell=bash disable=SC2154
# Sourced by bench: an `apply` that changes nothing, beside `check`. It leaves no ensemble behind.

bench_apply() {
    local i file ours=() checks=() relation=() ratio
    say "apply and check, $rounds times"
    file=$(mktemp)
    "$plugin" export bench --namespace "$space" >"$file"
    took "$plugin" apply --filename "$file" --namespace "$space" >/dev/null
    for ((i = 0; i < rounds; i++)); do
        ours+=("$(took "$plugin" apply --filename "$file" --namespace "$space")")
        checks+=("$(took check)")
        relation+=("$(scaled "${ours[i]}" "${checks[i]}" 3)")
    done
    ratio=$(median "${relation[@]}")
    row "\`apply\` of an unchanged file" "$(scaled "$(median "${ours[@]}")" 1000 0) ms" \
        "\`check\`: $(scaled "$(median "${checks[@]}")" 1000 0) ms" "$(scaled "$ratio" 1 2) times it" "≤ 2" "$ratio" "<=" 2
    rm "$file"
    took remove >/dev/null
}
