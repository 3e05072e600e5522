{{/* The ensemble's name. It is never shortened, because two releases could then share an ensemble. */}}
{{- define "kubectl-zk.name" -}}
{{- $name := .Values.name | default (printf "%s-zk" .Release.Name) -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,40}[a-z0-9])?$" $name) -}}
{{- fail (printf "%q cannot name an ensemble: set the value \"name\" to at most 42 lower-case letters, digits and hyphens, starting with a letter" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* The name of the chart's own objects. */}}
{{- define "kubectl-zk.runner" -}}
{{ include "kubectl-zk.name" . }}-apply
{{- end -}}

{{/* These labels omit app.kubernetes.io/instance, by which the plugin finds an ensemble's objects. */}}
{{- define "kubectl-zk.labels" -}}
{{- $own := dict "app.kubernetes.io/name" "kubectl-zk" "kubectl-zk/apply" (include "kubectl-zk.name" .) -}}
{{- $spec := include "kubectl-zk.spec" . | fromYaml -}}
{{- merge $own (include "kubectl-zk.userLabels" $spec.labels | fromYaml) | toYaml -}}
{{- end -}}

{{- define "kubectl-zk.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "kubectl-zk.labels" . | nindent 2 }}
{{- end -}}

{{- define "kubectl-zk.file" -}}
apiVersion: kubectl-zk/v1
kind: Ensemble
metadata:
  name: {{ include "kubectl-zk.name" . | quote }}
spec:
  {{- include "kubectl-zk.spec" . | nindent 2 }}
{{- end -}}

{{/*
The id of this release, which a rollback repeats. The revision retries unchanged values, and the hash
serves "helm template", whose revision is always 1.
*/}}
{{- define "kubectl-zk.release" -}}
{{- $inputs := print (include "kubectl-zk.job" (dict "root" .)) (include "kubectl-zk.file" .) -}}
{{ .Release.Revision }}-{{ sha256sum $inputs | trunc 8 }}
{{- end -}}

{{/*
The spec of a Job that runs "apply". It takes a dictionary with "root", and "release" or "scheduled". The daily run
outlives the consent to one release, and keeps only --replace-disks and --force, which an unfinished change needs.
*/}}
{{- define "kubectl-zk.job" -}}
{{- $scheduled := .scheduled -}}
{{- $release := .release -}}
{{- with .root -}}
{{- $job := .Values.job -}}
{{- $repository := required "set the value \"image.repository\" to an image of kubectl-zk: only the published chart has a default" .Values.image.repository -}}
{{- $image := printf "%s:%s" $repository (.Values.image.tag | default .Chart.AppVersion) -}}
{{- $image = include "kubectl-zk.image" (dict "root" . "image" $image) -}}
{{- $spec := include "kubectl-zk.spec" . | fromYaml -}}
{{- $templateLabels := include "kubectl-zk.templateLabels" $spec | fromYaml -}}
{{- $podLabels := merge (dict) ($job.podLabels | default dict) $templateLabels (include "kubectl-zk.userLabels" $spec.podLabels | fromYaml) -}}
{{- $labels := include "kubectl-zk.labels" . | fromYaml -}}
{{- $minutes := include "kubectl-zk.timeoutMinutes" $spec -}}
activeDeadlineSeconds: {{ int64 $job.activeDeadlineSeconds | default (mul $minutes 240) }}
backoffLimit: {{ int64 $job.backoffLimit }}
template:
  metadata:
    labels:
      {{- merge (pick $labels "app.kubernetes.io/name" "kubectl-zk/apply") $podLabels $labels | toYaml | nindent 6 }}
    {{- with $job.podAnnotations }}
    annotations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    restartPolicy: Never
    serviceAccountName: {{ include "kubectl-zk.runner" . }}
    enableServiceLinks: false
    {{- with include "kubectl-zk.secretNames" (list .Values.image.pullSecrets (.Values.global).imagePullSecrets $spec.imagePullSecrets) | fromYamlArray }}
    imagePullSecrets:
      {{- range . }}
      - name: {{ quote . }}
      {{- end }}
    {{- end }}
    {{- with $job.nodeSelector }}
    nodeSelector:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with concat ($job.tolerations | default list) (include "kubectl-zk.tolerations" $spec.tolerations | fromYamlArray) }}
    tolerations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    securityContext:
      runAsNonRoot: true
      {{- with int64 $job.runAsUser }}
      runAsUser: {{ . }}
      runAsGroup: {{ . }}
      {{- end }}
      seccompProfile:
        type: RuntimeDefault
    containers:
      - name: apply
        image: {{ quote $image }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command:
          - kubectl-zk
          - apply
          - -f
          - /etc/kubectl-zk/ensemble.yaml
          - --namespace={{ .Release.Namespace }}
          - {{ print "--timeout=" ($job.timeout | default (print $minutes "m")) | quote }}
          {{- /* On a busy node, this pod can be too slow for the default. */}}
          - --probe-timeout=10s
          - --yes
          {{- if not .Values.bootstrap }}
          - --bootstrap=false
          {{- else if eq (toString .Values.bootstrap) "always" }}
          - --bootstrap=always
          {{- end }}
          {{- if .Values.replaceDisks }}
          - --replace-disks
          {{- end }}
          {{- range .Values.force }}
          - {{ print "--force=" . | quote }}
          {{- end }}
          {{- if $scheduled }}
          - --scheduled
          {{- else }}
          {{- range $flag, $consent := dict "--delete-users" .Values.deleteUsers "--weaken-security" .Values.weakenSecurity }}
          {{- if kindIs "slice" $consent }}
          {{- range $consent }}
          - {{ print $flag "=" . | quote }}
          {{- end }}
          {{- else if $consent }}
          - {{ $flag }}
          {{- end }}
          {{- end }}
          {{- end }}
        env:
          - name: KUBECTL_ZK_IMAGE
            value: {{ quote $image }}
          - name: KUBECTL_ZK_CHART
            value: {{ include "kubectl-zk.name" . | quote }}
          {{- with $release }}
          - name: KUBECTL_ZK_RELEASE
            value: {{ quote . }}
          {{- end }}
        {{- with include "kubectl-zk.resources" . | fromYaml }}
        resources:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- /* Policies require two different probes. Neither must ever stop the work, or let a Service send clients here. */}}
        {{- range $probe, $seconds := dict "readinessProbe" 86400 "livenessProbe" 600 }}
        {{ $probe }}:
          exec:
            command: [kubectl-zk, --version]
          initialDelaySeconds: {{ $seconds }}
          periodSeconds: {{ $seconds }}
          timeoutSeconds: 10
          failureThreshold: 10000
        {{- end }}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop: [ALL]
          readOnlyRootFilesystem: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
          - name: file
            mountPath: /etc/kubectl-zk
            readOnly: true
          - name: tmp
            mountPath: /tmp
    volumes:
      - name: file
        configMap:
          name: {{ include "kubectl-zk.runner" . }}
      - name: tmp
        emptyDir: {}
{{- end -}}
{{- end -}}

{{/* The default of job.timeout for a spec, by the rule of src/ensemble/allowance.rs. */}}
{{- define "kubectl-zk.timeoutMinutes" -}}
{{- $memory := .memory | default "1Gi" | toString -}}
{{- $units := dict "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "m" 1e-3 -}}
{{- $unit := regexFind "[A-Za-z]*$" $memory -}}
{{- $gibibytes := divf (mulf (trimSuffix $unit $memory) (get $units $unit | default 1)) $units.Gi -}}
{{- $servers := add (.replicas | default 3) (.observers | default 0) -}}
{{- add 30 (divf (mulf (maxf 0 (subf $gibibytes 1)) $servers 37) 60 | ceil) -}}
{{- end -}}
