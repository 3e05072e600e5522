{{- /* All Jobs share this object, so that an old Job notices a newer release and does not undo it. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
data:
  release: {{ include "kubectl-zk.release" . | quote }}
  ensemble.yaml: |
    {{- include "kubectl-zk.file" . | nindent 4 }}
