# shellcheck shell=bash
# Asks the image's own Java and ZooKeeper whether they can serve with a key store. secure.sh sources
# it. The image has no compiler, so the test is an empty server whose only peer has its own loopback
# address. It loads the stores and completes a TLS handshake with itself, which takes about one
# second of CPU time and 45 MiB.

# Whether the container has 80 MiB to spare. If it exceeded its limit, the kernel would kill the
# server too.
has_memory_for_java() {
  local group=${ZK_CGROUP:-/sys/fs/cgroup} files=(max current) limit used name bytes
  # cgroup v1 has other file names.
  if [[ -d $group/memory ]]; then
    group+=/memory
    files=(limit_in_bytes usage_in_bytes)
  fi
  { read -r limit <"$group/memory.${files[0]}" && read -r used <"$group/memory.${files[1]}"; } 2>/dev/null || return 0
  [[ $limit != max ]] || return 0
  while read -r name bytes; do
    [[ $name != active_file && $name != inactive_file ]] || used=$((used - bytes))
  done <"$group/memory.stat"
  ((80 << 20 <= limit - used))
}

# Prints an unused port below the ephemeral range.
free_port() {
  local port
  while
    port=$((20000 + RANDOM % 10000))
    grep -qs "$(printf ':%04X ' "$port")" /proc/net/tcp{,6}
  do
    :
  done
  printf %s "$port"
}

# exec_test_server DIRECTORY: ZooKeeper's timeouts outlast the process, so that a slow machine
# causes no exception.
exec_test_server() {
  local launcher port
  launcher=$(readlink -f "$(command -v zkServer.sh)")
  port=$(free_port)
  printf 1 >"$1/myid"
  printf '%s\n' "dataDir=$1" {init,sync}Limit=100 server.{1,2}="127.0.0.1:1:$port" admin.enableServer=false \
    metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider sslQuorum=true \
    ssl.quorum.{clientAuth=none,hostnameVerification=false,handshakeDetectionTimeoutMillis=300000} \
    ssl.quorum.{keyStore.location="$1/key.pem",trustStore.location="$1/trust.pem"} >"$1/zoo.cfg"
  # These variables may add the server's agents and heap size.
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  exec timeout --foreground -s KILL 120 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx16m -Xmn2m -Xrs -XX:+UseSerialGC \
    -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp "${launcher%/*}/../lib/*" \
    org.apache.zookeeper.server.quorum.QuorumPeerMain "$1/zoo.cfg"
}

# Reads the test server's log up to its result. A network error only follows from the exception at
# the connection's other end.
await_handshake() {
  local line cause connecting='' exception='[a-z]+\.[A-Za-z0-9.$]*Exception(: .*)?$'
  while IFS= read -r line; do
    case $line in
      *'SSL handshake complete'*) return 0 ;;
      *QuorumCnxManager*) connecting=yes ;;
      java.net.* | java.io.*) ;;
      *)
        [[ -n $connecting && $line =~ ^$exception ]] || continue
        cause=$line
        while IFS= read -rt 1 line && [[ $line == $'\t'* || $line == 'Caused by: '* ]]; do
          [[ $line == $'\t'* ]] || cause=${line#*: }
        done
        printf %.200s "${cause//[^[:print:]]/}"
        return 1
        ;;
    esac
  done
  printf 'the test server gave no result'
  return 2
}

# try_handshake DIRECTORY KEY_STORE TRUST_STORE: prints why it fails, with 1 if Java rejects the
# stores and 2 if it was not asked.
try_handshake() {
  local log server code=0
  has_memory_for_java || {
    printf 'the container has too little free memory'
    return 2
  }
  rm -rf "$1"
  { mkdir "$1" && printf %s "$2" >"$1/key.pem" && printf %s "$3" >"$1/trust.pem"; } || {
    printf 'cannot write %s' "$1"
    return 2
  }
  exec {log}< <(exec_test_server "$1" 2>&1 9>&-)
  server=$!
  await_handshake <&"$log" || code=$?
  kill "$server" 2>/dev/null
  wait "$server"
  exec {log}<&-
  rm -rf "$1"
  return "$code"
}
