# shellcheck shell=bash disable=SC2016,SC2154
# Compares the throughput and latency of the plugin's ensembles with those of a plain StatefulSet without metrics.
# PREVIOUS names an earlier build of the plugin, whose ensemble is then measured too.

# plain_tls_settings DIRECTORY: writes a self-signed certificate there and into a Secret, and prints the settings that use it.
plain_tls_settings() {
    local prefix
    mkdir "$1"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=plain -keyout "$1/tls-combined.pem" \
        -addext "subjectAltName=DNS:*.zk-hs.$namespace.svc.cluster.local" -out "$1/ca.crt" 2>/dev/null
    cat "$1/ca.crt" >>"$1/tls-combined.pem"
    quietly kube create secret generic plain-tls --from-file "$1/tls-combined.pem"
    for prefix in ssl ssl.quorum; do
        printf '%s ' "$prefix".{key,trust}Store.location=/tls/tls-combined.pem "$prefix.hostnameVerification=false"
    done
    echo "sslQuorum=true secureClientPort=2182 serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"
}

# throughput_argument NAME TLS HOST...: prints the argument that describes an ensemble to the Java client.
throughput_argument() {
    local port=2181 files=''
    [[ $2 == off ]] || port=2182 files="=$scratch/$1"
    echo "$1=$(printf "%s.$namespace.svc.cluster.local:$port\n" "${@:3}" | paste -sd ,)$files"
}

# create_for_throughput NAME TLS FLAG...: creates an ensemble, and prints its argument for the Java client.
create_for_throughput() {
    quietly create_named "$1" --tls="$2" "${@:3}"
    [[ $2 == off ]] || quietly zk tls client "$1" bench --output "$scratch/$1"
    throughput_argument "$1" "$2" "$1"-peer-{1,2,3}
}

# measure_serving TLS
measure_serving() {
    local clients settings='' suffix='' ensembles round name load rate latency
    local -A loads=([reads]=Reads [writes]=Writes [mixed]='Mixed requests')
    local -A variants=([default]='' [no-metrics]=', `--metrics=false`' [previous]=', previous build')
    clients=$(testbed/testbed clients)
    clients=${clients% *}
    delete
    delete_plain
    [[ $1 == off ]] || settings=$(plain_tls_settings "$scratch/plain") suffix=', with TLS'
    quietly create_plain 3 "s|\(name: ZOO_CFG_EXTRA, value: \)\".*\"|\1\"$settings\"|
        s|mountPath: /data}\]|mountPath: /data}, {name: tls, mountPath: /tls}]\n      volumes: [{name: tls, secret: {secretName: plain-tls, optional: true}}]|"
    ensembles=("$(create_for_throughput default "$1")")
    ensembles+=("$(create_for_throughput no-metrics "$1" --metrics=false)")
    [[ -z ${PREVIOUS:-} ]] || ensembles+=("$(plugin=$PREVIOUS create_for_throughput previous "$1")")
    testbed/testbed in java -XX:+UseSerialGC -Xmx1g -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$clients:$clients/lib/*" \
        Throughput "$rounds" 3 "$(throughput_argument plain "$1" zk-{0,1,2}.zk-hs)" "${ensembles[@]}" >"$scratch/rounds"
    while read -r round name load rate latency; do
        ((round > 0)) || continue # round 0 warms up the JVMs
        record "$name-$load" echo "$rate"
        record "$name-$load-p99" echo "${latency}e-3"
    done <"$scratch/rounds"
    for name in "${ensembles[@]%%=*}"; do
        for load in reads writes mixed; do
            row '' "$name-$load" "${loads[$load]} per second${variants[$name]}$suffix" "plain-$load" 'Plain StatefulSet'
            row ms "$name-$load-p99" "p99 latency of ${loads[$load],}${variants[$name]}$suffix" "plain-$load-p99" 'Plain StatefulSet'
        done
        delete_named "$name"
    done
    delete_plain
    quietly kube delete secret plain-tls --ignore-not-found
}

part_serving() { measure_serving off; }
part_serving_tls() { measure_serving only; }
