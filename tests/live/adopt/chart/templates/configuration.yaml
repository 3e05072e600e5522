{{- $name := include "name" . }}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}-scripts, {{ include "metadata" . }} }
data:
  # As in bitnami's image, the configuration is written when a pod first starts.
  run: |
    set -eu
    export ZOOCFGDIR=/opt/bitnami/zookeeper/conf
    mkdir -p /bitnami/zookeeper/data
    echo $((${HOSTNAME##*-} + 1)) >/bitnami/zookeeper/data/myid
    [[ -f $ZOOCFGDIR/zoo.cfg ]] || cp /conf/logback.xml /scripts/zoo.cfg $ZOOCFGDIR
    exec zkServer.sh start-foreground
  zoo.cfg: |
    tickTime=2000
    initLimit=10
    syncLimit=5
    dataDir=/bitnami/zookeeper/data
    clientPort=2181
    maxClientCnxns=60
    maxSessionTimeout=40000
    autopurge.purgeInterval=1
    autopurge.snapRetainCount=10
    admin.enableServer=false
    reconfigEnabled={{ .Values.reconfig }}
    4lw.commands.whitelist={{ join ", " .Values.fourLetterWords }}
    {{- if .Values.users }}
    authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
    requireClientAuthScheme=sasl
    {{- end }}
    {{- if .Values.quorumPassword }}
    quorum.auth.enableSasl=true
    quorum.auth.learnerRequireSasl=true
    quorum.auth.serverRequireSasl=true
    {{- end }}
    {{- if gt (int .Values.replicas) 1 }}
    {{- range until (int .Values.replicas) }}
    server.{{ add1 . }}={{ $name }}-{{ . }}.{{ $name }}-headless.{{ $.Release.Namespace }}.svc.cluster.local:2888:3888;2181
    {{- end }}
    {{- end }}
---
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}-auth, {{ include "metadata" . }} }
stringData:
  zoo_jaas.conf: |
    Server {
      org.apache.zookeeper.server.auth.DigestLoginModule required
      {{- range $user, $password := .Values.users }}
      user_{{ $user }}={{ quote $password }}
      {{- end }};
    };
    {{- with .Values.quorumPassword }}
    QuorumServer {
      org.apache.zookeeper.server.auth.DigestLoginModule required
      user_quorumUser={{ quote . }};
    };
    QuorumLearner {
      org.apache.zookeeper.server.auth.DigestLoginModule required
      username="quorumUser"
      password={{ quote . }};
    };
    {{- end }}
