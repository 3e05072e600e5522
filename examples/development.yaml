# One small server without a disk. Its data is lost with its pod.
apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: dev
spec:
  replicas: 1
  memory: 512Mi
  cpu: 0
  ephemeral: true
