global:
  team: shop
zookeeper:
  enabled: true
  image: {repository: localhost/kubectl-zk, tag: test}
  job:
    backoffLimit: 0
    resources:
      requests: {cpu: 50m}
  spec:
    replicas: 1
    cpu: 0
    memory: 384Mi
    storage: 1Gi
    jvmFlags: -XX:TieredStopAtLevel=1
