# Three ZooKeeper servers by the convention of 2014, made by hand, without kubectl zk, and as they work today:
#
#   kubectl apply -f examples/by-hand.yaml
#   kubectl zk status zk
#
# `status`, `exec` and `connection-string` know such an ensemble by its Services: zk-peer-N, zk-election-N and zk-client
# make an ensemble of the name zk. `create`, `scale` and `delete` do not touch it. The image is described in
# image/README.md: the official one, with the start script of kubectl zk as its entry point.
#
# What the layout of 2014 needs today:
#
# - The Services come before the pods. A container is told of the Services that are there when it starts, in variables:
#   ZK_PEER_1_SERVICE_HOST, ZK_PEER_1_SERVICE_PORT, ZK_ELECTION_1_SERVICE_PORT. kubectl applies a file from the top.
# - enableServiceLinks must be true, its default, for those variables to be there at all.
# - A server has one address for both of its ports, so zk-peer-N carries the election's port as well, and `peer` is the
#   first: ZK_PEER_N_SERVICE_PORT is the first port. zk-election-N is left with giving ZK_ELECTION_N_SERVICE_PORT.
#   `client` is on it for clients that are given every server.
# - A Service's port must be the container's: a server listens at the port that its own line has. (2014 had 2888, 2889
#   and 2890, as Services shared one space of ports.)
# - publishNotReadyAddresses: servers must find each other before they are ready. zk-client has it not: clients go to
#   those that serve.
# - A port's name has at most 15 characters: `zookeeper-client-port` is `client` now.
# - A pod cannot bind its Service's address, so the server listens on all of its own (quorumListenOnAllIPs, which the
#   start script sets); 0.0.0.0 in a server's own line, as in 2014, would be taken over by all others.
# - strategy Recreate, with a disk each: two pods of one id would fight over it.
# - Pod Security `restricted`: not root, no capabilities, a read-only root, the runtime's seccomp profile.
#
# What is not as safe as with kubectl zk: a server that lost its disk comes back empty, and as nothing tells it that there
# has been a quorum, it may vote with its empty memory. Two such servers of three, or one while the third lags, and
# acknowledged writes are gone. So, as soon as the servers first had a quorum, make the seal that the pods below look for:
#
#   kubectl create configmap zk-by-hand-founded --from-literal=founded=yes
#
# From then on a server with an empty disk joins the others, and never founds. Where ZK_SERVERS is not given, all servers
# that the variables name are founders; given, a server whose container was made before the others' Services refuses to
# start, and is started again, instead of founding a smaller ensemble.
apiVersion: v1
kind: Service
metadata: {name: zk-client}
spec:
  selector: {name: zookeeper-pod}
  ports: [{name: client, port: 2181}]
---
apiVersion: v1
kind: Service
metadata: {name: zk-peer-1}
spec:
  publishNotReadyAddresses: true
  selector: {name: zookeeper-pod, server: "1"}
  ports: [{name: peer, port: 2888}, {name: election, port: 3888}, {name: client, port: 2181}]
---
apiVersion: v1
kind: Service
metadata: {name: zk-election-1}
spec:
  publishNotReadyAddresses: true
  selector: {name: zookeeper-pod, server: "1"}
  ports: [{name: election, port: 3888}]
---
apiVersion: v1
kind: Service
metadata: {name: zk-peer-2}
spec:
  publishNotReadyAddresses: true
  selector: {name: zookeeper-pod, server: "2"}
  ports: [{name: peer, port: 2888}, {name: election, port: 3888}, {name: client, port: 2181}]
---
apiVersion: v1
kind: Service
metadata: {name: zk-election-2}
spec:
  publishNotReadyAddresses: true
  selector: {name: zookeeper-pod, server: "2"}
  ports: [{name: election, port: 3888}]
---
apiVersion: v1
kind: Service
metadata: {name: zk-peer-3}
spec:
  publishNotReadyAddresses: true
  selector: {name: zookeeper-pod, server: "3"}
  ports: [{name: peer, port: 2888}, {name: election, port: 3888}, {name: client, port: 2181}]
---
apiVersion: v1
kind: Service
metadata: {name: zk-election-3}
spec:
  publishNotReadyAddresses: true
  selector: {name: zookeeper-pod, server: "3"}
  ports: [{name: election, port: 3888}]
---
# The base configuration; the start script adds what keeps data safe. Without it, the image's own is used.
apiVersion: v1
kind: ConfigMap
metadata: {name: zk-by-hand}
data:
  zoo.cfg: |
    tickTime=2000
    initLimit=10
    syncLimit=5
    4lw.commands.whitelist=srvr,mntr,ruok,conf,cons,stat,envi,dirs,wchs,isro,hash,dump
    admin.serverAddress=127.0.0.1
---
# Against drains that would take more servers than the ensemble survives.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: zk-by-hand}
spec:
  minAvailable: 2
  selector:
    matchLabels: {name: zookeeper-pod}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: zookeeper-1}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: zookeeper-1}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {name: zookeeper-pod, server: "1"}
  template:
    metadata:
      labels: {name: zookeeper-pod, server: "1"}
    spec:
      enableServiceLinks: true
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {name: zookeeper-pod}
      containers:
      - name: zookeeper-server-1
        image: registry.example.com/zookeeper:3.9.7
        env:
        - {name: ZK_SERVER_ID, value: "1"}
        - {name: ZK_SERVERS, value: "1 2 3"}
        - {name: ZK_SERVER_HEAP, value: "256"}
        ports:
        - {name: client, containerPort: 2181}
        - {name: peer, containerPort: 2888}
        - {name: election, containerPort: 3888}
        resources:
          requests: {cpu: 100m, memory: 512Mi}
          limits: {memory: 512Mi}
        readinessProbe:
          exec:
            command: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && grep -q '^Mode: ' <&3"]
          periodSeconds: 2
          timeoutSeconds: 3
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: config, mountPath: /zk}
        - {name: founded, mountPath: /founded}
        - {name: tmp, mountPath: /tmp}
        - {name: logs, mountPath: /logs}
      volumes:
      - name: data
        persistentVolumeClaim: {claimName: zookeeper-1}
      - name: config
        configMap: {name: zk-by-hand}
      - name: founded
        configMap: {name: zk-by-hand-founded, optional: true}
      - name: tmp
        emptyDir: {}
      - name: logs
        emptyDir: {}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: zookeeper-2}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: zookeeper-2}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {name: zookeeper-pod, server: "2"}
  template:
    metadata:
      labels: {name: zookeeper-pod, server: "2"}
    spec:
      enableServiceLinks: true
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {name: zookeeper-pod}
      containers:
      - name: zookeeper-server-2
        image: registry.example.com/zookeeper:3.9.7
        env:
        - {name: ZK_SERVER_ID, value: "2"}
        - {name: ZK_SERVERS, value: "1 2 3"}
        - {name: ZK_SERVER_HEAP, value: "256"}
        ports:
        - {name: client, containerPort: 2181}
        - {name: peer, containerPort: 2888}
        - {name: election, containerPort: 3888}
        resources:
          requests: {cpu: 100m, memory: 512Mi}
          limits: {memory: 512Mi}
        readinessProbe:
          exec:
            command: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && grep -q '^Mode: ' <&3"]
          periodSeconds: 2
          timeoutSeconds: 3
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: config, mountPath: /zk}
        - {name: founded, mountPath: /founded}
        - {name: tmp, mountPath: /tmp}
        - {name: logs, mountPath: /logs}
      volumes:
      - name: data
        persistentVolumeClaim: {claimName: zookeeper-2}
      - name: config
        configMap: {name: zk-by-hand}
      - name: founded
        configMap: {name: zk-by-hand-founded, optional: true}
      - name: tmp
        emptyDir: {}
      - name: logs
        emptyDir: {}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: zookeeper-3}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: zookeeper-3}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {name: zookeeper-pod, server: "3"}
  template:
    metadata:
      labels: {name: zookeeper-pod, server: "3"}
    spec:
      enableServiceLinks: true
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {name: zookeeper-pod}
      containers:
      - name: zookeeper-server-3
        image: registry.example.com/zookeeper:3.9.7
        env:
        - {name: ZK_SERVER_ID, value: "3"}
        - {name: ZK_SERVERS, value: "1 2 3"}
        - {name: ZK_SERVER_HEAP, value: "256"}
        ports:
        - {name: client, containerPort: 2181}
        - {name: peer, containerPort: 2888}
        - {name: election, containerPort: 3888}
        resources:
          requests: {cpu: 100m, memory: 512Mi}
          limits: {memory: 512Mi}
        readinessProbe:
          exec:
            command: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && grep -q '^Mode: ' <&3"]
          periodSeconds: 2
          timeoutSeconds: 3
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: config, mountPath: /zk}
        - {name: founded, mountPath: /founded}
        - {name: tmp, mountPath: /tmp}
        - {name: logs, mountPath: /logs}
      volumes:
      - name: data
        persistentVolumeClaim: {claimName: zookeeper-3}
      - name: config
        configMap: {name: zk-by-hand}
      - name: founded
        configMap: {name: zk-by-hand-founded, optional: true}
      - name: tmp
        emptyDir: {}
      - name: logs
        emptyDir: {}
