# Three servers with TLS, and a user who owns /app.
apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: zk
spec:
  replicas: 3
  tls: both
  sasl: true
  users:
    - name: app
      paths: [/app]
