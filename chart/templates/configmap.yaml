{{- /* All Jobs share one file, so that the retry of an old Job cannot undo a newer release. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
data:
  ensemble.yaml: |
    {{- include "kubectl-zk.file" . | nindent 4 }}
