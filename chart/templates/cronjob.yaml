apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "kubectl-zk.runner" . }}
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
  annotations:
    # Argo CD fails a sync while the last run has failed. So each release recreates the CronJob.
    argocd.argoproj.io/sync-options: Force=true,Replace=true
    kubectl-zk/release: {{ include "kubectl-zk.release" . | quote }}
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
