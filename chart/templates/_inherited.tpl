{{/*
What the ensemble takes from the parent chart's values, and what the Jobs take from the ensemble. A field of the wrong
type is skipped here, so that the Job starts and the plugin reports it.
*/}}

{{/* The spec of the ensemble file. It gets the common labels, except those that the plugin reserves. */}}
{{- define "kubectl-zk.spec" -}}
{{- $spec := .Values.spec | default dict | deepCopy -}}
{{- range $key, $value := .Values.commonLabels -}}
  {{- $isReserved := regexMatch "^(name$|server$|app.kubernetes.io/)" $key -}}
  {{- if or (not $isReserved) (regexMatch "/(part-of|component)$" $key) -}}
    {{- range list "labels" "podLabels" -}}
      {{- $labels := get $spec . | default dict -}}
      {{- if kindIs "map" $labels }}{{ $_ := set $spec . (merge $labels (dict $key $value)) }}{{ end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if .Values.image.useGlobal -}}
  {{- with (.Values.global).imagePullSecrets -}}
    {{- $_ := set $spec "imagePullSecrets" (include "kubectl-zk.secretNames" (list $spec.imagePullSecrets .) | fromYamlArray) -}}
  {{- end -}}
  {{- if (.Values.global).imageRegistry -}}
    {{- $_ := required "set the value \"spec.image\": global.imageRegistry needs the name of ZooKeeper's image, which \"kubectl zk export\" prints" $spec.image -}}
    {{- range list $spec $spec.backup -}}
      {{- if and (kindIs "map" .) (.).image -}}
        {{- $_ := set . "image" (include "kubectl-zk.image" (dict "root" $ "image" .image)) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toYaml $spec -}}
{{- end -}}

{{/* An image in the global registry, if the release uses that. It takes a dictionary with "root" and "image". */}}
{{- define "kubectl-zk.image" -}}
{{- $registry := (.root.Values.global).imageRegistry | default "" | toString | trimSuffix "/" -}}
{{- if and .root.Values.image.useGlobal $registry (not (hasPrefix (print $registry "/") .image)) -}}
  {{- $registry }}/{{ regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" .image "" -}}
{{- else -}}
  {{- .image -}}
{{- end -}}
{{- end -}}

{{/* The names in several lists of pull Secrets, whose items are names or references. */}}
{{- define "kubectl-zk.secretNames" -}}
{{- $names := list -}}
{{- range . -}}
  {{- range ternary . (list) (kindIs "slice" .) -}}
    {{- if kindIs "map" . }}{{ $names = append $names .name }}{{ else }}{{ $names = append $names . }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- $names | compact | uniq | toYaml -}}
{{- end -}}

{{/* A map of labels as strings, without those by which a Service would take a Job's pod for a server. */}}
{{- define "kubectl-zk.userLabels" -}}
{{- $labels := dict -}}
{{- range $key, $value := ternary . (dict) (kindIs "map" .) -}}
  {{- if not (kindIs "invalid" $value) -}}
    {{- $_ := set $labels $key (toJson $value | trimAll "\"") -}}
  {{- end -}}
{{- end -}}
{{- omit $labels "name" "server" "app.kubernetes.io/instance" "app.kubernetes.io/managed-by" | toYaml -}}
{{- end -}}

{{- define "kubectl-zk.templateLabels" -}}
{{- $found := . -}}
{{- range list "podTemplate" "metadata" "labels" -}}
  {{- $found = get (ternary $found (dict) (kindIs "map" $found)) . -}}
{{- end -}}
{{- include "kubectl-zk.userLabels" $found -}}
{{- end -}}

{{/* The ensemble's tolerations in Kubernetes' form. */}}
{{- define "kubectl-zk.tolerations" -}}
{{- $all := list -}}
{{- range ternary . (list) (kindIs "slice" .) -}}
  {{- if kindIs "map" . -}}
    {{- $item := pick . "key" "operator" "value" "effect" -}}
    {{- $all = append $all (include "kubectl-zk.userLabels" $item | fromYaml) -}}
  {{- else if kindIs "string" . -}}
    {{- $parts := splitn ":" 2 . -}}
    {{- $taint := splitn "=" 2 $parts._0 -}}
    {{- $operator := ternary "Equal" "Exists" (contains "=" .) -}}
    {{- $all = append $all (dict "key" (trimAll "*" $taint._0) "operator" $operator "value" $taint._1 "effect" $parts._1) -}}
  {{- end -}}
{{- end -}}
{{- toYaml $all -}}
{{- end -}}

{{/* The resources of the Jobs. Without a CPU limit of their own, they have the ensemble's, or their request if that is more. */}}
{{- define "kubectl-zk.resources" -}}
{{- $resources := .Values.job.resources | default dict | deepCopy -}}
{{- $limit := (.Values.spec).cpuLimit -}}
{{- $millis := include "kubectl-zk.millis" $limit | float64 -}}
{{- if $millis -}}
  {{- $request := ($resources.requests).cpu -}}
  {{- $cpu := ternary $request $limit (lt $millis (include "kubectl-zk.millis" $request | float64)) -}}
  {{- $_ := set $resources "limits" (merge ($resources.limits | default dict) (dict "cpu" $cpu)) -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}

{{- define "kubectl-zk.millis" -}}
{{- mulf (toString . | trimSuffix "m" | float64) (ternary 1 1000 (toString . | hasSuffix "m")) -}}
{{- end -}}
