# shellcheck shell=bash disable=SC2154
# Sourced by bench: the throughput, latency and failover time of a default ensemble, beside those of a plain StatefulSet.
# SERVING_ROUNDS sets the number of rounds. PREVIOUS names an earlier build of the plugin, whose ensemble is measured too.

# plain_with SETTINGS: the plain StatefulSet with these zoo.cfg settings in place of its metrics, and with the Secret plain-tls.
plain_with() {
    plain | sed "s|\(name: ZOO_CFG_EXTRA, value: \)\".*\"|\1\"$1\"|
        s|mountPath: /data}\]|mountPath: /data}, {name: tls, mountPath: /tls}]\n      volumes: [{name: tls, secret: {secretName: plain-tls, optional: true}}]|"
}

# plain_tls_settings DIRECTORY: writes a self-signed certificate there and into the Secret, and prints the settings that use it.
plain_tls_settings() {
    local prefix
    mkdir "$1"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=plain -keyout "$1/tls-combined.pem" \
        -addext "subjectAltName=DNS:*.zk-hs.$space.svc.cluster.local" -out "$1/ca.crt" 2>/dev/null
    cat "$1/ca.crt" >>"$1/tls-combined.pem"
    kubectl create secret generic plain-tls --namespace "$space" --from-file "$1/tls-combined.pem" >/dev/null
    for prefix in ssl ssl.quorum; do
        printf '%s ' "$prefix".{key,trust}Store.location=/tls/tls-combined.pem "$prefix.hostnameVerification=false"
    done
    echo "sslQuorum=true secureClientPort=2182 serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"
}

# server_list PORT HOST...
server_list() { printf "%s.$space.svc.cluster.local:$1\n" "${@:2}" | paste --serial --delimiters ,; }

# serving_ensemble PLUGIN NAME TLS FLAG...: creates an ensemble, and prints its argument for the Java client.
serving_ensemble() {
    took "$1" create "$2" --namespace "$space" --tls="$3" --jvm-flags "$classes" "${@:4}" >/dev/null
    if [[ $3 == off ]]; then
        echo "$2=$(server_list 2181 "$2"-peer-{1,2,3})"
    else
        took "$1" tls client "$2" bench --namespace "$space" --output "$scratch/$2" >/dev/null
        echo "$2=$(server_list 2182 "$2"-peer-{1,2,3})=$scratch/$2"
    fi
}

# serving_median NAME LOAD COLUMN: the median over the rounds. Column 4 is the rate, 5 the latency, and 6 the ratio to plain.
serving_median() {
    local all
    mapfile -t all < <(awk -v name="$1" -v kind="$2" -v column="$3" '
        $2 == "plain" { plain[$3] = $4 }
        $1 > 0 && $2 == name && $3 == kind { $6 = $4 / plain[$3]; print $column }' "$scratch/rounds")
    median "${all[@]}"
}

# serving_rows TLS NAME
serving_rows() {
    local -A goals=(["default reads"]=2 ["default writes"]=1 ["no-metrics writes"]=1.4)
    local load ratio goal cells
    for load in reads writes mixed; do
        ratio=$(serving_median "$2" "$load" 6) goal=${goals[$2 $load]:-}
        cells=("$load, $2 ensemble, \`--tls=$1\`"
            "$(serving_median "$2" "$load" 4)/s, p99 $(serving_median "$2" "$load" 5) ms"
            "plain: $(serving_median plain "$load" 4)/s, p99 $(serving_median plain "$load" 5) ms"
            "$(scaled "$ratio" 1 2) times it")
        if [[ -n $goal ]]; then
            row "${cells[@]}" "≥ $goal" "$ratio" ">=" "$goal"
        else
            printf '| %s | %s | %s | %s | | |\n' "${cells[@]}"
        fi
    done
}

bench_serving() {
    local clients scratch tls settings ensembles ensemble
    clients=$(testbed/testbed clients)
    clients=${clients% *} scratch=$(mktemp --directory)
    took remove >/dev/null
    took remove_plain >/dev/null
    for tls in off only; do
        say "throughput with --tls=$tls"
        settings='' ensembles=("plain=$(server_list 2181 zk-{0,1,2}.zk-hs)")
        if [[ $tls == only ]]; then
            settings=$(plain_tls_settings "$scratch/plain")
            ensembles=("plain=$(server_list 2182 zk-{0,1,2}.zk-hs)=$scratch/plain")
        fi
        plain_with "$settings" | kubectl apply --namespace "$space" --filename - >/dev/null
        ensembles+=("$(serving_ensemble "$plugin" default "$tls")")
        ensembles+=("$(serving_ensemble "$plugin" no-metrics "$tls" --metrics=false)")
        [[ -z ${PREVIOUS:-} ]] || ensembles+=("$(serving_ensemble "$PREVIOUS" previous "$tls")")
        serving
        testbed/testbed in java -XX:+UseSerialGC -Xmx1g -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
            -cp "$clients:$clients/lib/*" Throughput "${SERVING_ROUNDS:-5}" 3 "${ensembles[@]}" >"$scratch/rounds"
        for ensemble in "${ensembles[@]:1}"; do
            serving_rows "$tls" "${ensemble%%=*}"
            took "$plugin" delete "${ensemble%%=*}" --namespace "$space" --delete-data --yes >/dev/null
        done
        took remove_plain >/dev/null
    done
    kubectl delete secret plain-tls --namespace "$space" >/dev/null
    rm -r "$scratch"
}

# cut_off NODE: disconnects the node for longer than a failover takes, but not until its pods are evicted.
cut_off() (
    trap 'testbed/testbed node heal "$1"' EXIT
    testbed/testbed node partition "$1"
    sleep 13
)

# failover_stall FLAG...: creates an ensemble, and prints the median stall of the followers' client when the leader is cut off.
failover_stall() {
    local i leader node all=()
    took remove >/dev/null
    took create --anti-affinity=required "$@" >/dev/null
    for ((i = 0; i < stalls; i++)); do
        leader=$(leader_of)
        node=$(kubectl get pod "bench-server-$leader-0" --namespace "$space" --output 'jsonpath={.spec.nodeName}')
        all+=("$(stall "$(of_peers | cut --delimiter , --complement --fields "$leader")" cut_off "$node")")
        kubectl wait node "$node" --for condition=Ready --timeout 2m >/dev/null
        whole
    done
    say "stalls with ${*:-the defaults}: ${all[*]}"
    median "${all[@]}"
}

bench_failover() {
    local ours limit other
    cargo build --quiet --locked --example writer
    ours=$(failover_stall)
    for limit in 2 5; do
        other=$(failover_stall --config "syncLimit=$limit")
        echo "| longest stall of writes, leader's node cut off | $ours s | \`syncLimit=$limit\`: $other s | $(scaled "$ours" "$other" 2) times it | | |"
    done
    took remove >/dev/null
}
