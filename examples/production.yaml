# Five servers on five nodes, which admit only TLS clients that log in.
# Create the PersistentVolumeClaim "backups" first.
apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: prod
spec:
  replicas: 5
  cpu: 1
  memory: 4Gi
  storage: 20Gi
  config:
    maxClientCnxns: 300
  antiAffinity: required
  topologyKeys: [kubernetes.io/hostname]
  tls: only
  requireAuth: sasl
  allowFrom: [app=solr]
  users:
    - name: solr
      paths: [/solr]
  clientCertificates:
    - name: solr
  backup:
    schedule: "0 3 * * *"
    to: pvc/backups
    keep: 14
    # A plugin that was built from source needs an image that contains it:
    # image: registry.example.com/kubectl-zk:0.2.0
  monitoring:
    labels:
      release: prometheus
