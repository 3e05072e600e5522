# The shape of ZooKeeper in Pinot's chart: the official image's entry point writes the configuration from ZOO_SERVERS, the log has
# its own disk, and jute.maxbuffer is raised. All sizes differ.
apiVersion: v1
kind: Service
metadata: {name: pinot-zookeeper}
spec: {selector: {app: pinot, component: zookeeper}, ports: [{name: client, port: 2181}]}
---
apiVersion: v1
kind: Service
metadata: {name: pinot-zookeeper-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: pinot, component: zookeeper}
  ports: [{name: client, port: 2181}, {name: follower, port: 2888}, {name: election, port: 3888}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: pinot-zookeeper}
spec:
  serviceName: pinot-zookeeper-headless
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: pinot, component: zookeeper}}
  template:
    metadata: {labels: {app: pinot, component: zookeeper}}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      containers:
      - name: zookeeper
        image: zookeeper:3.9.4
        env:
        - {name: REST, value: "pinot-zookeeper-headless.NAMESPACE.svc.cluster.local:2888:3888;2181"}
        - {name: ZOO_SERVERS, value: "server.1=pinot-zookeeper-0.$(REST) server.2=pinot-zookeeper-1.$(REST) server.3=pinot-zookeeper-2.$(REST)"}
        - {name: ZOO_INIT_LIMIT, value: "10"}
        - {name: ZOO_SYNC_LIMIT, value: "5"}
        - {name: JVMFLAGS, value: "-Xmx160m -Djute.maxbuffer=4000000"}
        command: [bash, -c, "ZOO_MY_ID=$((${HOSTNAME##*-} + 1)) exec /docker-entrypoint.sh zkServer.sh start-foreground"]
        ports: [{name: client, containerPort: 2181}, {name: follower, containerPort: 2888}, {name: election, containerPort: 3888}]
        readinessProbe: {tcpSocket: {port: client}}
        resources: {limits: {memory: 400Mi}}
        volumeMounts: [{name: data, mountPath: /data}, {name: datalog, mountPath: /datalog}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  - metadata: {name: datalog}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
