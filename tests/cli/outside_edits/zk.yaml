apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: zk
spec:
  replicas: 3
  memory: 2Gi
  tls: both
  sasl: true
