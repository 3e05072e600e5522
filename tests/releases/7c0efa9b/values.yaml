name: zk
commonLabels: {}
bootstrap: true
deleteUsers: false
replaceDisks: false
weakenSecurity: false
force: []
rbac:
  monitoring: true
image:
  repository: localhost/kubectl-zk
  tag: test
  pullPolicy: IfNotPresent
  pullSecrets: []
  useGlobal: false
job:
  schedule: "17 4 * * *"
  timeout: ""
  activeDeadlineSeconds: 0
  backoffLimit: 1
  runAsUser: 1000
  resources:
    requests: {cpu: 100m, memory: 64Mi}
    limits: {memory: 512Mi}
  podLabels:
    sidecar.istio.io/inject: "false"
  podAnnotations:
    linkerd.io/inject: disabled
  nodeSelector: {}
  tolerations: []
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
