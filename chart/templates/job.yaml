{{- /*
This Job is not a hook, because Helm runs hooks only after the parent's pods are ready.

A Job is immutable, so each change needs a new name. The revision retries unchanged values, and the
hash serves "helm template", whose revision is always 1. A time to live would make a GitOps tool
recreate the Job endlessly.
*/ -}}
{{- $spec := include "kubectl-zk.job" (dict "root" .) -}}
{{- $hash := print $spec (include "kubectl-zk.file" .) | sha256sum | trunc 8 -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kubectl-zk.runner" . }}-{{ .Release.Revision }}-{{ $hash }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
