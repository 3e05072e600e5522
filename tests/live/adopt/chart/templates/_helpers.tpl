{{- define "name" }}{{ .Release.Name }}-zookeeper{{ end }}

{{- define "selector" -}}
app.kubernetes.io/instance: {{ .Release.Name }}, app.kubernetes.io/name: zookeeper, app.kubernetes.io/component: zookeeper
{{- end }}

{{- define "labels" -}}
{{ include "selector" . }}, app.kubernetes.io/managed-by: Helm, helm.sh/chart: zookeeper-{{ .Chart.Version }}
{{- end }}

{{- define "metadata" -}}
labels: { {{ include "labels" . }} }, annotations: {note: {{ quote .Values.note }} }
{{- end }}
