apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: zk
spec:
  replicas: 3
  memory: 384Mi
  storage: 1Gi
  jvmFlags: -XX:TieredStopAtLevel=1
  shutdownDelay: 1s
  config:
    maxClientCnxns: 100
  labels:
    team: shop
  tolerations: ["dedicated=zk:NoSchedule"]
  podTemplate:
    spec:
      containers:
        - name: zookeeper
          env: [{name: TZ, value: UTC}]
  tls: both
  sasl: true
  users:
    - {name: kafka, paths: [/kafka]}
    - {name: solr, paths: [/solr]}
  clientCertificates:
    - name: solr
  backup:
    schedule: "0 3 * * *"
    to: pvc/backups
    keep: 2
    image: localhost/kubectl-zk:test
    encryptTo: [age1sakrdkew5pwgxxe6lmk6p3tga32qrm4uh3vtts809pkd50yv3vws6u6vpe]
