{{- range list "" "-headless" }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ include "name" $ }}{{ . }}, {{ include "metadata" $ }} }
spec:
  {{- if . }}
  clusterIP: None
  publishNotReadyAddresses: true
  {{- end }}
  selector: { {{ include "selector" $ }} }
  ports:
  - {name: tcp-client, port: 2181, targetPort: client}
  {{- if gt (int $.Values.replicas) 1 }}
  - {name: tcp-follower, port: 2888, targetPort: follower}
  - {name: tcp-election, port: 3888, targetPort: election}
  {{- end }}
{{- end }}
