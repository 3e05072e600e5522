# shellcheck shell=bash disable=SC2016,SC2154
# Compares the plugin's ensemble with a plain StatefulSet that has the same metrics provider and TLS mode.
#   PREVIOUS  an earlier build of the plugin, whose ensemble is measured too
#   VARIANT   the zoo.cfg properties (-Dzookeeper.KEY=VALUE) and other JVM flags of a further ensemble
#   PROFILE   a directory for Java Flight Recorder's recordings of the plugin's servers, which are made after the measurement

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

# server_pids SELECTOR: prints the process ids of these pods' JVMs.
server_pids() {
    local uids pid
    uids=$(kube get pods --selector "$1" --no-headers --output custom-columns=:.metadata.uid)
    for pid in $(pgrep --exact java); do
        ! grep --quiet --no-messages --fixed-strings "$uids" "/proc/$pid/cgroup" || echo "$pid"
    done
}

# throughput_argument NAME TLS SELECTOR HOST...: prints the argument that describes an ensemble to the Java client.
throughput_argument() {
    local port=2181 files=''
    [[ $2 == off ]] || port=2182 files="=$scratch/$1"
    echo "$1=$(printf "%s.$namespace.svc.cluster.local:$port\n" "${@:4}" | paste -sd ,)=$(server_pids "$3" | paste -sd ,)$files"
}

# create_for_throughput NAME TLS METRICS: creates an ensemble, and prints its argument for the Java client.
create_for_throughput() {
    quietly create_named "$1" --tls="$2" --metrics="$3"
    [[ $2 == off ]] || quietly zk tls client "$1" bench --output "$scratch/$1"
    throughput_argument "$1" "$2" "app.kubernetes.io/instance=$1" "$1"-peer-{1,2,3}
}

# throughput ROUNDS ARGUMENT...: runs the Java client.
throughput() {
    local clients
    clients=$(testbed/testbed clients)
    testbed/testbed in java -XX:+UseSerialGC -Xmx1g -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \
        -cp "${clients% *}:${clients% *}/lib/*" Throughput "$1" 3 "${@:2}"
}

# record_flight ARGUMENT: profiles the default ensemble under all loads.
record_flight() {
    local pids pid
    pids=$(server_pids app.kubernetes.io/instance=default)
    for pid in $pids; do quietly jcmd "$pid" JFR.start name=bench settings=profile; done
    throughput 0 "$1"
    mkdir -p "$PROFILE"
    for pid in $pids; do
        quietly jcmd "$pid" JFR.stop name=bench filename=/tmp/bench.jfr
        cp "/proc/$pid/root/tmp/bench.jfr" "$PROFILE/$part-$pid.jfr"
    done
}

# serving_rows NAME SUFFIX
serving_rows() {
    local load
    local -A loads=([reads]=read [writes]=write [mixed]='mixed request')
    for load in reads writes mixed; do
        row '' "$1-$load" "${loads[$load]^}s per second$2" "plain-$load" 'Plain StatefulSet'
        row ms "$1-$load-p99" "p99 latency of ${loads[$load]}s$2" "plain-$load-p99" 'Plain StatefulSet'
        row µs "$1-$load-cpu" "CPU time per ${loads[$load]}$2" "plain-$load-cpu" 'Plain StatefulSet'
    done
    row µs "$1-serial-median" "Median latency of a single writer$2" plain-serial-median 'Plain StatefulSet'
    row ms "$1-serial-p99" "p99 latency of a single writer$2" plain-serial-p99 'Plain StatefulSet'
}

# measure_serving TLS METRICS
measure_serving() {
    local settings='' ensembles name load rate median p99 cpu
    local -A suffixes=([default]='' [variant]=', variant' [previous]=', previous build')
    delete
    delete_plain
    [[ $1 == off ]] || settings=$(plain_tls_settings "$scratch/plain")
    # The example's own settings are those of the Prometheus provider.
    [[ $2 == false ]] || settings+=' \2'
    quietly create_plain 3 "s|\(name: ZOO_CFG_EXTRA, value: \)\"\(.*\)\"|\1\"$settings\"|
        s|mountPath: /data}\]|mountPath: /data}, {name: tls, mountPath: /tls}]\n      volumes: [{name: tls, secret: {secretName: plain-tls, optional: true}}]|"
    ensembles=("$(create_for_throughput default "$@")")
    [[ -z ${VARIANT:-} ]] || ensembles+=("$(jvm_flags="$jvm_flags $VARIANT" create_for_throughput variant "$@")")
    [[ -z ${PREVIOUS:-} ]] || ensembles+=("$(plugin=$PREVIOUS create_for_throughput previous "$@")")
    throughput "$rounds" "$(throughput_argument plain "$1" app=zk zk-{0,1,2}.zk-hs)" "${ensembles[@]}" >"$scratch/rounds"
    while read -r name load rate median p99 cpu; do
        record "$name-$load" echo "$rate"
        record "$name-$load-median" echo "$median"
        record "$name-$load-p99" echo "$p99"
        record "$name-$load-cpu" echo "$cpu"
    done <"$scratch/rounds"
    for name in "${ensembles[@]%%=*}"; do serving_rows "$name" "${suffixes[$name]}"; done
    [[ -z ${PROFILE:-} ]] || record_flight "${ensembles[0]}"
    for name in "${ensembles[@]%%=*}"; do delete_named "$name"; done
    delete_plain
    quietly kube delete secret plain-tls --ignore-not-found
}

part_serving() { measure_serving off false; }
part_serving_metrics() { measure_serving off true; }
part_serving_tls() { measure_serving only true; }
