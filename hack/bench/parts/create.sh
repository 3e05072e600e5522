# shellcheck shell=bash disable=SC2016,SC2154
# Measures `create`, and counts the API requests of `create` and `restart`.

part_create() {
    local round
    for ((round = 0; round < rounds; round++)); do
        delete_plain
        delete
        timed plain create_plain 3
        delete_plain
        timed create create
    done
    row s create '`create`' plain 'Starting a plain StatefulSet'
}

part_requests() {
    local verb
    delete
    for verb in create restart; do
        "$verb" -v 6 2>&1 >/dev/null | grep ' DEBUG .*request_retry: ' >"$scratch/requests"
        record "$verb" wc --lines <"$scratch/requests"
        record "$verb-forwards" grep --count /portforward "$scratch/requests"
        row '' "$verb" "API requests of \`$verb\`"
        row '' "$verb-forwards" "Port-forwards of \`$verb\`"
    done
}
