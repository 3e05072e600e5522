apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: zk
spec:
  disruptionBudget: false
  replicas: 3
  memory: 2Gi
  tls: both
  sasl: true
