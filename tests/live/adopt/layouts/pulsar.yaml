# The shape of ZooKeeper in Pulsar's chart: only a headless Service, a required anti-affinity, no memory limit, and a server that
# runs without zkServer.sh and with relative paths. The image, the start command and all sizes differ.
apiVersion: v1
kind: Service
metadata: {name: pulsar-zookeeper}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: pulsar, component: zookeeper}
  ports: [{name: follower, port: 2888}, {name: leader-election, port: 3888}, {name: client, port: 2181}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pulsar-zookeeper}
spec:
  serviceName: pulsar-zookeeper
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: pulsar, component: zookeeper}}
  template:
    metadata: {labels: {app: pulsar, component: zookeeper}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: pulsar, component: zookeeper}}}
      containers:
      - name: pulsar-zookeeper
        image: zookeeper:3.9.5
        workingDir: /pulsar
        env: [{name: SERVICE, value: pulsar-zookeeper.NAMESPACE.svc.cluster.local}]
        command:
        - bash
        - -ec
        - |
          mkdir -p conf data/zookeeper
          echo $((${HOSTNAME##*-} + 1)) >data/zookeeper/myid
          {
            printf '%s=%s\n' dataDir data/zookeeper clientPort 2181 tickTime 2000 initLimit 10 syncLimit 5 admin.enableServer false
            for n in 0 1 2; do echo "server.$((n + 1))=pulsar-zookeeper-$n.$SERVICE:2888:3888"; done
          } >conf/zookeeper.conf
          script=$(command -v zkServer.sh)
          exec java -Xmx128m -XX:TieredStopAtLevel=1 -Djute.maxbuffer=10485760 -Dzookeeper.electionPortBindRetry=0 \
            -cp "/conf:${script%/bin/*}/lib/*" org.apache.zookeeper.server.quorum.QuorumPeerMain conf/zookeeper.conf
        ports: [{name: client, containerPort: 2181}, {name: follower, containerPort: 2888}, {name: leader-election, containerPort: 3888}]
        readinessProbe: {tcpSocket: {port: client}}
        resources: {requests: {memory: 256Mi}}
        volumeMounts: [{name: data, mountPath: /pulsar/data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
