# Printed by commit 2efd1db: create zk --memory 384Mi --storage 1Gi --jvm-flags=-XX:TieredStopAtLevel=1
# --config maxClientCnxns=200 --dry-run=client --with-identity -o yaml. The password is no ensemble's.
apiVersion: v1
kind: ConfigMap
data:
  ensemble.json: |
    {
      "name": "zk",
      "replicas": 3,
      "image": "zookeeper:3.9.5",
      "storage": {
        "claim": {
          "size": "1Gi"
        }
      },
      "memory": "384Mi",
      "jvmFlags": "-XX:TieredStopAtLevel=1",
      "config": {
        "maxClientCnxns": "200"
      },
      "service": {
        "type": "ClusterIP"
      },
      "placement": {
        "antiAffinity": "preferred",
        "topologyKeys": [
          "kubernetes.io/hostname",
          "topology.kubernetes.io/zone"
        ],
        "runAsUser": 1000
      }
    }
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
  name: zk
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
  name: zk
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/instance: zk
      name: zookeeper-pod
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "1"
  name: zk-peer-1
spec:
  ports:
  - appProtocol: tcp
    name: peer
    port: 2888
    protocol: TCP
    targetPort: peer
  - appProtocol: tcp
    name: election
    port: 3888
    protocol: TCP
    targetPort: election
  - appProtocol: tcp
    name: client
    port: 2181
    protocol: TCP
    targetPort: client
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
    server: "1"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "1"
  name: zk-election-1
spec:
  ports:
  - appProtocol: tcp
    name: election
    port: 3888
    protocol: TCP
    targetPort: election
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
    server: "1"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "2"
  name: zk-peer-2
spec:
  ports:
  - appProtocol: tcp
    name: peer
    port: 2888
    protocol: TCP
    targetPort: peer
  - appProtocol: tcp
    name: election
    port: 3888
    protocol: TCP
    targetPort: election
  - appProtocol: tcp
    name: client
    port: 2181
    protocol: TCP
    targetPort: client
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
    server: "2"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "2"
  name: zk-election-2
spec:
  ports:
  - appProtocol: tcp
    name: election
    port: 3888
    protocol: TCP
    targetPort: election
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
    server: "2"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "3"
  name: zk-peer-3
spec:
  ports:
  - appProtocol: tcp
    name: peer
    port: 2888
    protocol: TCP
    targetPort: peer
  - appProtocol: tcp
    name: election
    port: 3888
    protocol: TCP
    targetPort: election
  - appProtocol: tcp
    name: client
    port: 2181
    protocol: TCP
    targetPort: client
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
    server: "3"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "3"
  name: zk-election-3
spec:
  ports:
  - appProtocol: tcp
    name: election
    port: 3888
    protocol: TCP
    targetPort: election
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
    server: "3"
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
  name: zk-client
spec:
  ports:
  - appProtocol: tcp
    name: client
    port: 2181
    protocol: TCP
    targetPort: client
  selector:
    app.kubernetes.io/instance: zk
    name: zookeeper-pod
  type: ClusterIP
---
apiVersion: v1
kind: ConfigMap
data:
  logback.xml: |
    <!-- Everything goes to the console, as a container's log should; the questions of probes and of the start script do not. -->
    <configuration>
      <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
          <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n</pattern>
        </encoder>
      </appender>

      <!-- A server without a quorum tries each other one every 0.8 s: why it failed, without the stack. -->
      <appender name="BRIEF" class="ch.qos.logback.core.ConsoleAppender">
        <encoder>
          <pattern>%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n%ex{0}</pattern>
        </encoder>
      </appender>
      <logger name="org.apache.zookeeper.server.quorum.QuorumCnxManager" additivity="false">
        <appender-ref ref="BRIEF"/>
      </logger>

      <!-- "Processing srvr command from …", one line a question, by NIO and by Netty. -->
      <logger name="org.apache.zookeeper.server.NIOServerCnxn" level="WARN"/>
      <logger name="org.apache.zookeeper.server.NettyServerCnxn" level="WARN"/>
      <logger name="org.apache.zookeeper.server.command.FourLetterCommands" level="WARN"/>

      <root level="INFO">
        <appender-ref ref="CONSOLE"/>
      </root>
    </configuration>
  start: |
    #!/usr/bin/env bash
    # Prepares the disk of one ZooKeeper server, runs the server, forwards TERM to it and lingers.
    # Without arguments it runs the image's zkServer.sh; with some, that command, with the path of zoo.cfg added.
    # After a crash at any line: the newest member list that this server ever activated is the one it starts with;
    # a disk that has seen a quorum never founds another; an empty disk votes only before its ensemble is sealed.
    #
    # It also stands alone, as the entry point of an image (image/README.md). A variable that is not set is then not missed:
    # no ZK_SERVERS: every server that the environment defines is a founder; no ZK_ENSEMBLE: the claim names the id alone;
    # no ZK_SERVER_ID: one server, standalone. One that is set and empty was meant, and is refused. Without ZK_ADDRESSES, a file,
    # the servers' addresses are the environment's.

    # As process 1 a TERM without a trap is ignored: set it before anything else.
    server='' starting='' stopping=''
    # shellcheck disable=SC2317 # called by the trap
    stop() {
      stopping=yes
      if [[ -n $server ]]; then kill -TERM "$server" 2>/dev/null; elif [[ -z $starting ]]; then exit 143; fi
    }
    trap stop TERM INT

    set -euo pipefail
    alone=''
    [[ -v ZK_SERVER_ID || -v ZK_SERVERS || -v ZK_ENSEMBLE || -v ZK_FOUNDED ]] || alone=yes
    umask 077 # zoo.cfg holds the digest of the superuser's password, and the server writes copies of it
    : "${ZK_DATA:=/data}" "${ZK_BASE:=/zk}" "${ZK_SEAL:=/founded/founded}" "${ZK_TERMINATION_LOG:=/dev/termination-log}"
    : "${ZK_SERVER_ID:=}" "${ZK_SUPER_DIGEST:=}" "${ZK_ENV_PREFIX:=ZK}" "${ZK_DEFAULTS:=}" "${ZK_FOUNDED:=}"
    : "${ZK_ADDRESSES:=}" "${ZK_ENSEMBLE_NAME:=zk}" "${ZK_RESOLV_CONF:=/etc/resolv.conf}" "${ZK_DNS_WAIT:=2}"
    a_port='^[0-9]{1,5}$' an_address='^([0-9]+(\.[0-9]+){3}|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*)$'
    an_id='^([1-9][0-9]?|1[0-9]{2}|2[0-4][0-9]|25[0-5])$'
    conf=$ZK_DATA/conf id=$ZK_SERVER_ID prefix=${ZK_ENV_PREFIX^^} prefix=${prefix//-/_}

    refuse() { printf '%s\n' "$*" | tee "$ZK_TERMINATION_LOG" >&2 2>/dev/null || :; exit 78; }
    var() { local name="${prefix}_$1"; printf '%s' "${!name:-}"; }

    # Replaces a file: a power cut at any moment leaves the old text or the new one, never an empty or half a file.
    put() {
      if [[ -f $1 && $(<"$1") == "$2" ]]; then return; fi
      if ! { printf '%s\n' "$2" >"$1.new" && sync "$1.new" && mv "$1.new" "$1" && sync "${1%/*}"; }; then
        refuse "cannot write $1: is the disk full or read-only?"
      fi
    }

    # The convention's environment, one server line without its role; nothing where the server has no Service.
    address() {
      local host peer election
      host=$(var "PEER_$1_SERVICE_HOST") peer=$(var "PEER_$1_SERVICE_PORT") election=$(var "ELECTION_$1_SERVICE_PORT")
      [[ -n $host && $peer =~ $a_port && $election =~ $a_port ]] || return 0
      [[ $host == *:* ]] && host="[$host]"
      printf '%s:%s:%s' "$host" "$peer" "$election"
    }

    # The convention's variables of a server. The ports are always these: they are in every member list.
    known() {
      [[ $2 =~ $an_address ]] || return 0
      printf -v "${prefix}_PEER_$1_SERVICE_HOST" %s "$2"
      printf -v "${prefix}_PEER_$1_SERVICE_PORT" 2888
      printf -v "${prefix}_ELECTION_$1_SERVICE_PORT" 3888
    }

    # What DNS says of these servers' Services, a line each: the id, how getent ended, the addresses. All are asked at once, by
    # whole names, which no zone but the cluster's can answer. getent ends in the same way where a name does not exist and where
    # DNS is away; 0 is a name that always exists.
    resolved() {
      local zone number
      read -r zone < <(grep -o '[^[:space:]]*\.svc\.[^[:space:]]*' "$ZK_RESOLV_CONF" 2>/dev/null) || return 0
      asked 0 "kubernetes.default.${zone#*.}." &
      for number; do asked "$number" "$ZK_ENSEMBLE_NAME-peer-$number.$zone." & done
      wait
    }

    # A packet that is lost is sent again; what takes longer is cut off, and is no answer.
    asked() {
      local code=0 said host hosts=''
      said=$(RES_OPTIONS='timeout:1 attempts:5' timeout "$ZK_DNS_WAIT" getent ahosts "$2" 2>/dev/null) || code=$?
      while read -r host _; do hosts+=" $host"; done <<<"$said"
      printf '%s %s%s\n' "$1" "$code" "$hosts"
    }

    # The ids that any list on this disk names.
    listed() { sed -n 's/^server\.\([0-9]*\)=.*/\1/p' /dev/null "$conf"/zoo.cfg.dynamic* 2>/dev/null || :; }

    # Instead of the environment, in which every Service of the namespace would stand: the file, unless it was copied from another
    # namespace, whose ensemble has the same UUID; and over it DNS, which knows a Service that was made again, or is gone, before
    # the file does.
    addresses() {
      local name line number code hosts none='' alive='' of=''
      gone=' ' late=''
      for name in $(compgen -v "${prefix}_PEER_") $(compgen -v "${prefix}_ELECTION_"); do unset "$name"; done
      while read -r line; do
        [[ $line != ZK_NAMESPACE=* ]] || of=${line#*=}
        [[ $of == "${ZK_NAMESPACE:-}" && $line =~ ^ZK_PEER_([0-9]+)_SERVICE_HOST=(.*)$ ]] || continue
        known "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"; written=yes
      done < <(cat "$ZK_ADDRESSES" 2>/dev/null)
      # shellcheck disable=SC2046,SC2086 # ids
      while read -r number code hosts; do
        case $number:$code in
          0:0) alive=yes ;;
          *:0) [[ " $hosts " == *" $(var "PEER_${number}_SERVICE_HOST") "* ]] || known "$number" "${hosts%% *}" ;;
          *:2) none+=" $number" ;;
        esac
      done < <(resolved $(printf '%s\n' $id ${ZK_SERVERS:-} $(defined) $(listed) | sort -nu))
      [[ -z $alive ]] || for number in $none; do
        if [[ -n $(var "PEER_${number}_SERVICE_HOST") ]]; then late+="$number "; fi
        gone+="$number "; unset "${prefix}_PEER_${number}_SERVICE_HOST"
      done
    }

    # After the API server was away, DNS learns of a new Service late: it waits up to a minute before it connects again, and keeps
    # an answer for half a minute. So what the file names and DNS does not is waited for, if this server cannot start without: its
    # own address, and, before it has a list, those of the first list. Where DNS was late with one, it may be late with others.
    patiently() {
      local until=$((SECONDS + ${ZK_SERVICE_WAIT:-180})) told=''
      while addresses; [[ " $late" == *" $id "* || -n $late && ( -n $told || -z $(newest) ) ]] && ((SECONDS < until)); do
        [[ -n $told ]] || printf 'waiting: DNS does not know the Services of these servers yet: %s\n' "$late" >&2
        told=yes; sleep 1
      done
    }

    # The environment that Kubernetes makes of a Service zk-peer-1-service stands in place of that of zk-peer-1.
    ports() {
      local name
      [[ $1 =~ $an_id ]] || refuse "ZK_SERVERS is '$ZK_SERVERS': '$1' is not a server's id"
      for name in $(printf "${prefix}_%s_SERVICE_PORT\n" "PEER_$1" "ELECTION_$1"); do
        [[ -z ${!name:-} || ${!name} =~ $a_port ]] || refuse "$name is '${!name}', not a port: does another Service's name make the same variable?"
      done
    }

    # The ids that the environment names, whole or in part: of a part, founding says what is missing.
    defined() {
      local name number
      while read -r name; do
        [[ $name =~ ^${prefix}_(PEER|ELECTION)_([0-9]+)_SERVICE_(HOST|PORT)$ ]] || continue
        number=${BASH_REMATCH[2]}
        if [[ $number =~ $an_id ]]; then printf '%s\n' "$number"; fi
      done < <(compgen -v "${prefix}_") | sort -nu | paste -sd ' '
    }

    # A server line has one host for both ports, so the peer Service must carry the election port, too. Kubernetes tells which
    # ports a Service has; plain containers have nothing to tell.
    one_host() {
      local number peer election
      for number in $ZK_SERVERS; do
        peer=$(var "PEER_${number}_SERVICE_HOST") election=$(var "ELECTION_${number}_SERVICE_HOST")
        [[ -n $election && $election != "$peer" && -n $(var "PEER_${number}_PORT") ]] || continue
        [[ -z $(var "PEER_${number}_PORT_$(var "ELECTION_${number}_SERVICE_PORT")_TCP") ]] || continue
        printf "the Service of peer %s lacks the election's port %s: a server has one address for both, and cannot be elected\n" \
          "$number" "$(var "ELECTION_${number}_SERVICE_PORT")" >&2
      done
    }

    # A disk belongs to one server of one ensemble for ever. The claim is on the disk before the first byte of data.
    claim() {
      local file=$1 want=$2 have=''
      if [[ -f $file ]]; then have=$(<"$file"); fi
      [[ -n $have || ! -d $ZK_DATA/version-2 ]] || refuse "this disk holds data, but $file does not say whose"
      [[ -z $have || $have == "$want" ]] || refuse "this disk belongs to '$have', not to '$want'"
      put "$file" "$want"
    }

    # The newest list that the server activated. It writes zoo.cfg.dynamic.VERSION before it points zoo.cfg to it, so the
    # files decide, not the pointer; a list without a version was never active.
    newest() {
      local file version top=-1 best=''
      for file in "$conf"/zoo.cfg.dynamic.*; do
        version=${file##*.}
        [[ $version =~ ^[0-9a-f]{1,15}$ && -s $file ]] || continue
        if ((16#$version > top)); then top=$((16#$version)) best=$file; fi
      done
      printf '%s' "$best"
    }

    # The base without the keys that are ours, then those keys (the last line of a key wins). In a file of Java properties a
    # carriage return ends a line too, a key may hold escapes, and an empty line ends what a last backslash continues.
    static() {
      local line ours='standaloneEnabled|reconfigEnabled|quorumListenOnAllIPs|electionPortBindRetry|db\.autocreate'
      ours+='|dataDir|dataLogDir|dynamicConfigFile|clientPort|clientPortAddress|peerType|skipACL'
      ours+='|DigestAuthenticationProvider\.superDigest|server\.[^=:[:space:]]*|group[^=:[:space:]]*|weight[^=:[:space:]]*'
      while IFS= read -r line; do
        [[ $line =~ ^[[:space:]]*($ours)([=:[:space:]]|$) || $line =~ ^[[:space:]]*[^=:[:space:]]*\\ ]] || printf '%s\n' "$line"
      done <<<"${2//$'\r'/$'\n'}"
      printf '\n%s=%s' dataDir "$ZK_DATA" dataLogDir "$ZK_DATA"
      if [[ -n $1 ]]; then
        printf '\n%s=true' reconfigEnabled quorumListenOnAllIPs
        printf '\n%s=false' standaloneEnabled db.autocreate
        printf '\n%s=%s' electionPortBindRetry 0 dynamicConfigFile "$1"
      else
        printf '\n%s=%s' standaloneEnabled true clientPort 2181
      fi
      if [[ -n $ZK_SUPER_DIGEST ]]; then printf '\nDigestAuthenticationProvider.superDigest=%s' "$ZK_SUPER_DIGEST"; fi
    }

    # Whether any Service of this namespace has the address.
    taken() {
      local name
      while read -r name; do [[ ${!name} == "$1" ]] && return 0; done < <(compgen -v | grep '_SERVICE_HOST$')
      return 1
    }

    # The members as the server last knew them, at the addresses that their Services have today. A member without a Service
    # gets one that is nobody's (RFC 5737): its old one may be another Service's now, and another ensemble's peers would take us
    # for theirs. One of which that is not known keeps its own: DNS is away, and the file, or the environment, older than it.
    refresh() {
      local line number now host
      while IFS= read -r line || [[ -n $line ]]; do # the server writes no final newline
        if [[ $line =~ ^server\.([0-9]+)=(.*):([0-9]+):([0-9]+)((:[a-z]+)?(\;.*)?)$ ]]; then
          number=${BASH_REMATCH[1]} host=${BASH_REMATCH[2]} now=$(address "${BASH_REMATCH[1]}")
          if [[ -n $now ]]; then line="server.$number=$now${BASH_REMATCH[5]}"
          elif [[ $gone == *" $number "* || -n $ZK_ADDRESSES && -z $written ]] || taken "${host//[\[\]]/}"; then line="server.$number=192.0.2.$((number % 256)):2888:3888${BASH_REMATCH[5]}"; fi
        fi
        printf '%s\n' "$line"
      done <"$1"
    }

    # A list without a version: $1 is this server's role. An ensemble that was founded by this server alone has others today:
    # those that have a Service.
    first() {
      local number now others=0 known=$ZK_SERVERS
      [[ $1 == participant || $known != "$id" ]] || known=$(defined)
      for number in $known; do
        [[ $number == "$id" ]] && continue
        now=$(address "$number")
        if [[ -n $now ]]; then
          printf 'server.%s=%s:participant;2181\n' "$number" "$now"; others=$((others + 1))
        elif [[ $1 == participant ]]; then
          refuse "no Service address for server $number in $where"
        fi
      done
      ((others)) || [[ $1 == participant ]] || refuse "server $id has no membership on its disk and there is no other server to join (ZK_SERVERS: $ZK_SERVERS)"
      ((others)) || [[ -z $guessed ]] || refuse "the environment defines no server but $id: were the others' Services there before this container? (ZK_SERVERS=$id: it shall be alone)"
      printf 'server.%s=%s:%s;2181\n' "$id" "$(address "$id")" "$1"
    }

    # Nothing that a quorum could have relied on: a server that died before its first quorum may start empty once more.
    untouched() {
      local epoch=$ZK_DATA/version-2/currentEpoch
      [[ ! -s $epoch || $(<"$epoch") == 0 ]] && ! compgen -G "$ZK_DATA/version-2/log.*" >/dev/null
    }

    # 16 KiB of the disk for keep; less is left of them where it was killed.
    spare() {
      local file=$conf/spare
      { (($(wc -c <"$file") >= 16384)) || { head -c 16384 /dev/zero >"$file" && sync "$file"; } || { rm -f "$file"; return 1; }; } 2>/dev/null
    }

    # On a full disk the server takes over a new member list, acknowledges writes under it, and only logs that it could not
    # write it down: its next start would use the old list, and found a second quorum with it. So what it says it uses is
    # written here too, over blocks that were reserved while there was room. While all is well, it starts no process but sleep.
    keep() {
      local text list version file
      while sleep "${ZK_KEEP:-5}"; do
        [[ -s $conf/spare ]] || spare
        text=''; { printf conf >&3 && read -rd '' -t 5 text <&3; } 2>/dev/null 3<>"/dev/tcp/127.0.0.1/${ZK_KEEP_PORT:-2181}"
        version=${text##*$'\n'version=} version=${version%%$'\n'*} file=$conf/zoo.cfg.dynamic.$version
        [[ $version =~ ^[1-9a-f][0-9a-f]*$ && ! -s $file ]] || continue
        list=$(grep '^server\.' <<<"$text") || continue
        printf 'the server could not write %s: is the disk full?\n' "$file" >&2
        printf '%s\n' "$list" | dd of="$conf/spare" conv=notrunc,fsync 2>/dev/null && truncate -s "$((${#list} + 1))" "$conf/spare" &&
          mv "$conf/spare" "$file" && sync "$conf"
        spare
      done
    }

    # A server of an ensemble: whose it is, and the list that it starts with.
    member() {
      claim "$ZK_DATA/ensemble" "${ZK_ENSEMBLE:+$ZK_ENSEMBLE }$id"
      claim "$ZK_DATA/myid" "$id"
      rm -f "$ZK_DATA/initialize"
      dynamic=$(newest)
      if [[ -n $dynamic ]] && grep -q "^server\.$id=" "$dynamic"; then
        text=$(refresh "$dynamic"); put "$dynamic" "$text"
      elif [[ -z $dynamic && " $ZK_SERVERS " == *" $id "* && ! -e $ZK_SEAL && -z $ZK_FOUNDED ]]; then # a founder, before the seal
        dynamic=$conf/zoo.cfg.dynamic
        text=$(first participant); put "$dynamic" "$text"
        if untouched; then : >"$ZK_DATA/initialize" || refuse "cannot write $ZK_DATA: is the disk full?"; fi
      else
        dynamic=$conf/zoo.cfg.dynamic
        text=$(first observer); put "$dynamic" "$text"
      fi
      local next=$conf/zoo.cfg.dynamic.next # a list that was proposed when the server went down
      if [[ -s $next ]]; then text=$(refresh "$next"); put "$next" "$text"; fi
    }

    written='' # whether a file of this namespace was read
    gone=' ' late='' # the servers that DNS says have no Service, and those of them that the file has
    dynamic='' where='the environment' guessed='' # whether the founders are only those that the environment happens to define
    if [[ -z $alone ]]; then
      [[ $id =~ $an_id ]] || refuse "ZK_SERVER_ID is '$id', not a server's id"
      [[ ! ${HOSTNAME:-} =~ -server-$id-[1-9][0-9]{0,3}$ ]] || refuse "two servers of id $id: scale this StatefulSet back to 1"
      if [[ -n $ZK_ADDRESSES ]]; then patiently; where="ConfigMap $ZK_ENSEMBLE_NAME-addresses or in DNS"; fi
      # shellcheck disable=SC2086 # ids
      for number in $id ${ZK_SERVERS:-}; do ports "$number"; done
      [[ -n $(address "$id") ]] || refuse "no Service address for server $id in $where"
      if [[ ! -v ZK_SERVERS ]]; then ZK_SERVERS=$(defined) guessed=yes; fi
      [[ -n $ZK_SERVERS ]] || refuse "ZK_SERVERS is empty: which servers does the first configuration list?"
      [[ -n ${ZK_ENSEMBLE-none} || $ZK_SERVERS == "$id" ]] || refuse "ZK_ENSEMBLE is empty: is the Secret complete?"
      one_host
    elif [[ -n $(defined) ]]; then
      printf 'no ZK_SERVER_ID: standalone, with no part in the ensemble of servers %s\n' "$(defined)" >&2
    fi
    [[ -e $ZK_BASE || -z $ZK_DEFAULTS ]] || ZK_BASE=$ZK_DEFAULTS
    [[ -s $ZK_BASE/zoo.cfg ]] || refuse "no $ZK_BASE/zoo.cfg: is the ConfigMap complete?"
    if ! { mkdir -p "$conf" && : >>"$ZK_DATA/lock"; }; then refuse "cannot write $ZK_DATA: is the disk full or read-only?"; fi
    # One process per disk, also when a pod was deleted by force and its container still runs. The server inherits the lock.
    if command -v flock >/dev/null; then
      exec 9>"$ZK_DATA/lock"
      flock -w "${ZK_LOCK_WAIT:-30}" 9 & # so that TERM ends the wait
      wait $! || refuse "another process still uses this disk"
    fi
    if [[ -z $alone ]]; then member; else claim "$ZK_DATA/ensemble" standalone; fi
    text=$(static "$dynamic" "$(<"$ZK_BASE/zoo.cfg")"); put "$conf/zoo.cfg" "$text"
    if (($# == 0)); then
      logback=$ZK_BASE/logback.xml
      [[ -s $logback || -z $ZK_DEFAULTS ]] || logback=$ZK_DEFAULTS/logback.xml
      [[ -s $logback ]] || refuse "no $logback: is the ConfigMap complete?"
      text=$(<"$logback"); put "$conf/logback.xml" "$text"
      # Java's own first heap, a 64th of the memory, grows by one full collection after another while the data is loaded.
      export ZOOCFGDIR=$conf SERVER_JVMFLAGS="-XX:InitialRAMPercentage=25.0 ${SERVER_JVMFLAGS:-}"
      set -- zkServer.sh start-foreground
    fi

    spare || refuse "cannot write $conf/spare: is the disk full?"

    # Not exec: the server's address must refuse for a while after it is gone, so that its clients move on at once.
    set +e
    starting=yes
    "$@" "$conf/zoo.cfg" & server=$!
    [[ -z $stopping ]] || stop
    keep 9>&- & keeper=$!
    while wait "$server"; code=$?; kill -0 "$server" 2>/dev/null; do :; done # TERM interrupts a wait
    wait "$server"; last=$?; ((last == 127)) || code=$last # and may hide how the server ended
    kill "$keeper"; sleep "${ZK_LINGER:-1}"
    exit "$code"
  zoo.cfg: |
    4lw.commands.whitelist=srvr,mntr,ruok,conf,cons,stat,envi,dirs,wchs,isro,hash,dump
    admin.enableServer=true
    admin.serverAddress=127.0.0.1
    admin.serverPort=8080
    autopurge.purgeInterval=1
    autopurge.snapRetainCount=3
    fastleader.maxNotificationInterval=800
    initLimit=10
    maxClientCnxns=200
    metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
    metricsProvider.httpPort=7000
    syncLimit=5
    tickTime=2000
immutable: true
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
  name: zk-config-7f1d7a99ff
---
apiVersion: v1
kind: Secret
data:
  ensemble: OTM0YzU3ODItMzg5Ni00ZmU3LWJhZmItMWZlMTJlNWFmZjEz
  password: OG55WVg5NFVUOXpTV2YwQ1VsaWtoLXlMM2JpNE82UzQ=
  superDigest: c3VwZXI6M3VnYlljZ0R0YWhjWjZkR0luMU5QaWFIY3dZPQ==
metadata:
  annotations:
    kubectl-zk/voters: 1,2,3
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
  name: zk-identity
type: Opaque
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "1"
  name: zk-server-1
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: zk
      name: zookeeper-pod
      server: "1"
  serviceName: zk-peer-1
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: kubectl-zk
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/version: "3.9.5"
        name: zookeeper-pod
        server: "1"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: zk
                  name: zookeeper-pod
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: zk
                  name: zookeeper-pod
              topologyKey: topology.kubernetes.io/zone
            weight: 50
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - /zk/start
        env:
        - name: ZK_SERVER_ID
          value: "1"
        - name: ZK_SERVERS
          value: 1 2 3
        - name: ZK_ENSEMBLE_NAME
          value: zk
        - name: ZK_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: ZK_ADDRESSES
          value: /addresses/addresses
        - name: ZK_ENSEMBLE
          valueFrom:
            secretKeyRef:
              key: ensemble
              name: zk-identity
        - name: ZK_SUPER_DIGEST
          valueFrom:
            secretKeyRef:
              key: superDigest
              name: zk-identity
        - name: ZK_SERVER_HEAP
          value: "230"
        - name: JMXDISABLE
          value: "true"
        - name: ZOO_LOG_DIR
          value: /logs
        - name: SERVER_JVMFLAGS
          value: -XX:TieredStopAtLevel=1
        image: zookeeper:3.9.5
        livenessProbe:
          failureThreshold: 8
          periodSeconds: 15
          tcpSocket:
            port: client
          timeoutSeconds: 5
        name: zookeeper-server-1
        ports:
        - containerPort: 2181
          name: client
          protocol: TCP
        - containerPort: 2888
          name: peer
          protocol: TCP
        - containerPort: 3888
          name: election
          protocol: TCP
        - containerPort: 7000
          name: metrics
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - bash
            - -c
            - while ((SECONDS < 4)); do exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && while read -r line <&3; do [[ $line != Mode:* ]] || exit 0; done; sleep 0.3; done; exit 1
          failureThreshold: 1
          periodSeconds: 5
          timeoutSeconds: 7
        resources:
          limits:
            memory: 384Mi
          requests:
            memory: 384Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 3600
          periodSeconds: 1
          tcpSocket:
            port: client
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /data
          name: data
        - mountPath: /zk
          name: config
          readOnly: true
        - mountPath: /founded
          name: founded
          readOnly: true
        - mountPath: /addresses
          name: addresses
          readOnly: true
        - mountPath: /tmp
          name: tmp
        - mountPath: /logs
          name: logs
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      volumes:
      - configMap:
          name: zk-config-7f1d7a99ff
        name: config
      - configMap:
          name: zk-founded
          optional: true
        name: founded
      - configMap:
          name: zk-addresses
          optional: true
        name: addresses
      - emptyDir: {}
        name: tmp
      - emptyDir: {}
        name: logs
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: kubectl-zk
        app.kubernetes.io/name: zookeeper
        server: "1"
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      volumeMode: Filesystem
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "2"
  name: zk-server-2
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: zk
      name: zookeeper-pod
      server: "2"
  serviceName: zk-peer-2
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: kubectl-zk
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/version: "3.9.5"
        name: zookeeper-pod
        server: "2"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: zk
                  name: zookeeper-pod
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: zk
                  name: zookeeper-pod
              topologyKey: topology.kubernetes.io/zone
            weight: 50
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - /zk/start
        env:
        - name: ZK_SERVER_ID
          value: "2"
        - name: ZK_SERVERS
          value: 1 2 3
        - name: ZK_ENSEMBLE_NAME
          value: zk
        - name: ZK_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: ZK_ADDRESSES
          value: /addresses/addresses
        - name: ZK_ENSEMBLE
          valueFrom:
            secretKeyRef:
              key: ensemble
              name: zk-identity
        - name: ZK_SUPER_DIGEST
          valueFrom:
            secretKeyRef:
              key: superDigest
              name: zk-identity
        - name: ZK_SERVER_HEAP
          value: "230"
        - name: JMXDISABLE
          value: "true"
        - name: ZOO_LOG_DIR
          value: /logs
        - name: SERVER_JVMFLAGS
          value: -XX:TieredStopAtLevel=1
        image: zookeeper:3.9.5
        livenessProbe:
          failureThreshold: 8
          periodSeconds: 15
          tcpSocket:
            port: client
          timeoutSeconds: 5
        name: zookeeper-server-2
        ports:
        - containerPort: 2181
          name: client
          protocol: TCP
        - containerPort: 2888
          name: peer
          protocol: TCP
        - containerPort: 3888
          name: election
          protocol: TCP
        - containerPort: 7000
          name: metrics
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - bash
            - -c
            - while ((SECONDS < 4)); do exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && while read -r line <&3; do [[ $line != Mode:* ]] || exit 0; done; sleep 0.3; done; exit 1
          failureThreshold: 1
          periodSeconds: 5
          timeoutSeconds: 7
        resources:
          limits:
            memory: 384Mi
          requests:
            memory: 384Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 3600
          periodSeconds: 1
          tcpSocket:
            port: client
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /data
          name: data
        - mountPath: /zk
          name: config
          readOnly: true
        - mountPath: /founded
          name: founded
          readOnly: true
        - mountPath: /addresses
          name: addresses
          readOnly: true
        - mountPath: /tmp
          name: tmp
        - mountPath: /logs
          name: logs
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      volumes:
      - configMap:
          name: zk-config-7f1d7a99ff
        name: config
      - configMap:
          name: zk-founded
          optional: true
        name: founded
      - configMap:
          name: zk-addresses
          optional: true
        name: addresses
      - emptyDir: {}
        name: tmp
      - emptyDir: {}
        name: logs
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: kubectl-zk
        app.kubernetes.io/name: zookeeper
        server: "2"
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      volumeMode: Filesystem
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/instance: zk
    app.kubernetes.io/managed-by: kubectl-zk
    app.kubernetes.io/name: zookeeper
    app.kubernetes.io/version: "3.9.5"
    server: "3"
  name: zk-server-3
spec:
  podManagementPolicy: Parallel
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: zk
      name: zookeeper-pod
      server: "3"
  serviceName: zk-peer-3
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: kubectl-zk
        app.kubernetes.io/name: zookeeper
        app.kubernetes.io/version: "3.9.5"
        name: zookeeper-pod
        server: "3"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: zk
                  name: zookeeper-pod
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/instance: zk
                  name: zookeeper-pod
              topologyKey: topology.kubernetes.io/zone
            weight: 50
      automountServiceAccountToken: false
      containers:
      - command:
        - bash
        - /zk/start
        env:
        - name: ZK_SERVER_ID
          value: "3"
        - name: ZK_SERVERS
          value: 1 2 3
        - name: ZK_ENSEMBLE_NAME
          value: zk
        - name: ZK_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: ZK_ADDRESSES
          value: /addresses/addresses
        - name: ZK_ENSEMBLE
          valueFrom:
            secretKeyRef:
              key: ensemble
              name: zk-identity
        - name: ZK_SUPER_DIGEST
          valueFrom:
            secretKeyRef:
              key: superDigest
              name: zk-identity
        - name: ZK_SERVER_HEAP
          value: "230"
        - name: JMXDISABLE
          value: "true"
        - name: ZOO_LOG_DIR
          value: /logs
        - name: SERVER_JVMFLAGS
          value: -XX:TieredStopAtLevel=1
        image: zookeeper:3.9.5
        livenessProbe:
          failureThreshold: 8
          periodSeconds: 15
          tcpSocket:
            port: client
          timeoutSeconds: 5
        name: zookeeper-server-3
        ports:
        - containerPort: 2181
          name: client
          protocol: TCP
        - containerPort: 2888
          name: peer
          protocol: TCP
        - containerPort: 3888
          name: election
          protocol: TCP
        - containerPort: 7000
          name: metrics
          protocol: TCP
        readinessProbe:
          exec:
            command:
            - bash
            - -c
            - while ((SECONDS < 4)); do exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && while read -r line <&3; do [[ $line != Mode:* ]] || exit 0; done; sleep 0.3; done; exit 1
          failureThreshold: 1
          periodSeconds: 5
          timeoutSeconds: 7
        resources:
          limits:
            memory: 384Mi
          requests:
            memory: 384Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 3600
          periodSeconds: 1
          tcpSocket:
            port: client
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /data
          name: data
        - mountPath: /zk
          name: config
          readOnly: true
        - mountPath: /founded
          name: founded
          readOnly: true
        - mountPath: /addresses
          name: addresses
          readOnly: true
        - mountPath: /tmp
          name: tmp
        - mountPath: /logs
          name: logs
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 60
      volumes:
      - configMap:
          name: zk-config-7f1d7a99ff
        name: config
      - configMap:
          name: zk-founded
          optional: true
        name: founded
      - configMap:
          name: zk-addresses
          optional: true
        name: addresses
      - emptyDir: {}
        name: tmp
      - emptyDir: {}
        name: logs
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      labels:
        app.kubernetes.io/instance: zk
        app.kubernetes.io/managed-by: kubectl-zk
        app.kubernetes.io/name: zookeeper
        server: "3"
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      volumeMode: Filesystem
