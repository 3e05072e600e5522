{{- /* Helm does not wait for an ordinary Job, so this hook repeats "apply" to give the release its result. */ -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "kubectl-zk.runner" . }}-result
  {{- include "kubectl-zk.metadata" . | nindent 2 }}
  annotations:
    # A failed post-rollback hook would leave the release locked in "pending-rollback".
    helm.sh/hook: post-install,post-upgrade
    # Argo CD watches the Job itself, and this hook would make every sync wait for the whole application.
    argocd.argoproj.io/hook: Skip
    # The parent's hooks may need ZooKeeper.
    helm.sh/hook-weight: "-100"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- include "kubectl-zk.job" (dict "root" . "release" (include "kubectl-zk.release" .)) | nindent 2 }}
