{{- $name := include "name" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}, {{ include "metadata" . }} }
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  selector: {matchLabels: { {{ include "selector" . }} } }
  template:
    metadata:
      labels: { {{ include "labels" . }} }
    spec:
      automountServiceAccountToken: false
      shareProcessNamespace: {{ .Values.shareProcessNamespace }}
      terminationGracePeriodSeconds: 5
      securityContext: {fsGroup: 1001}
      containers:
      - name: zookeeper
        image: zookeeper:3.9.5
        command: [bash, /scripts/run]
        securityContext:
          runAsUser: 1001
          runAsGroup: 1001
          runAsNonRoot: true
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
        env:
        - {name: ZK_SERVER_HEAP, value: "160"}
        - name: JVMFLAGS
          value: >-
            -Dzookeeper.electionPortBindRetry=0 -Dsun.net.inetaddr.ttl=1 -Dsun.net.inetaddr.negative.ttl=1
            {{- with .Values.maxBuffer }}
            -Djute.maxbuffer={{ int . }}
            {{- end }}
            {{- if or .Values.users .Values.quorumPassword }}
            -Dzookeeper.fips-mode=false -Djava.security.auth.login.config=/auth/zoo_jaas.conf
            {{- end }}
        ports:
        - {name: client, containerPort: 2181}
        {{- if gt (int .Values.replicas) 1 }}
        - {name: follower, containerPort: 2888}
        - {name: election, containerPort: 3888}
        {{- end }}
        readinessProbe: {tcpSocket: {port: client}, periodSeconds: 2, timeoutSeconds: 5}
        resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 400Mi}}
        volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: conf, mountPath: /opt/bitnami/zookeeper/conf}
        - {name: scripts, mountPath: /scripts}
        - {name: auth, mountPath: /auth}
        - {name: data, mountPath: /bitnami/zookeeper}
      volumes:
      - {name: tmp, emptyDir: {}}
      - {name: conf, emptyDir: {}}
      - {name: scripts, configMap: {name: {{ $name }}-scripts}}
      - {name: auth, secret: {secretName: {{ $name }}-auth}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
