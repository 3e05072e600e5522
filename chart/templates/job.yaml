{{- /*
This Job is not a hook, because Helm runs hooks only after the parent's pods are ready.

A Job is immutable, so each change needs a new name. A time to live would make a GitOps tool
recreate the Job endlessly.
*/ -}}
{{- $release := include "kubectl-zk.release" . -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kubectl-zk.runner" . }}-{{ $release }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
spec:
  {{- include "kubectl-zk.job" (dict "root" . "release" $release) | nindent 2 }}
