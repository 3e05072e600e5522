apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ include "name" . }}, {{ include "metadata" . }} }
spec:
  maxUnavailable: 1
  selector: {matchLabels: { {{ include "selector" . }} } }
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ include "name" . }}, {{ include "metadata" . }} }
spec:
  # As in bitnami's chart, this selector lacks the component.
  podSelector: {matchLabels: {app.kubernetes.io/instance: {{ .Release.Name }}, app.kubernetes.io/name: zookeeper} }
  policyTypes: [Ingress, Egress]
  egress: [{}]
  ingress:
  - ports: [{port: 2181}]
  - ports: [{port: 2888}, {port: 3888}]
    from: [{podSelector: {matchLabels: { {{ include "selector" . }} } } }]
{{- end }}
