apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
spec:
  schedule: {{ quote .Values.job.schedule }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels:
        {{- include "kubectl-zk.labels" . | nindent 8 }}
    spec:
      {{- include "kubectl-zk.job" (dict "root" . "scheduled" true) | nindent 6 }}
