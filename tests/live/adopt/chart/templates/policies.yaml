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
  podSelector: {matchLabels: { {{ include "selector" . }} } }
  policyTypes: [Ingress, Egress]
  egress: [{}]
  ingress:
  - ports: [{port: 2181}]
  - ports: [{port: 2888}, {port: 3888}]
    from: [{podSelector: {matchLabels: { {{ include "selector" . }} } } }]
{{- end }}
