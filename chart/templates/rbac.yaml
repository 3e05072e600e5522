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
rules:
{{- range (.Files.Get "rules.yaml" | fromYaml).rules }}
  {{- if or $.Values.rbac.monitoring (not (has "monitoring.coreos.com" .apiGroups)) }}
  {{- list . | toYaml | nindent 2 }}
  {{- end }}
{{- end }}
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
