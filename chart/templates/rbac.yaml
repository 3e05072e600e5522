apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
{{ .Files.Get "rules.yaml" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "kubectl-zk.runner" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "kubectl-zk.runner" . }}
    namespace: {{ .Release.Namespace | quote }}
