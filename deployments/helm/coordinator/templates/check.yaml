{{- /*
A rollout would stop a coordinator although another one is down, and would not notice invalid rules.
Where `lookup` finds nothing, as in Argo CD, all replicas and all rules are checked.
*/}}
{{- $settings := .Values.settings | default dict }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $replicas := min .Values.replicas (dig "spec" "replicas" .Values.replicas $live) }}
{{- $isRepair := or .Values.skipUpgradeCheck .Values.restore $settings.restore (.Values.recover).node }}
{{- if and $replicas (not $isRepair) }}
{{- $pod := (include (print .Template.BasePath "/statefulset.yaml") . | fromYaml).spec.template }}
{{- $_ := set $pod.spec "volumes" (append ($pod.spec.volumes | default list) (dict "name" "data" "emptyDir" dict)) }}

{{- /* The wait outlasts a cached address of a pod that has just restarted. */}}
{{- $status := list "quoratectl" "cluster" "status" "--wait=40s" }}
{{- /* Unlike that command, this one fails if the leader is too old for a rolling upgrade. */}}
{{- $version := list "quoratectl" "regions" "ls" "--timeout=40s" }}
{{- if lt $replicas (int64 .Values.replicas) }}
  {{- $beforeGrowing := dict "Release" .Release "Values" (merge (dict "replicas" $replicas) .Values) }}
  {{- $endpoints := print "--endpoints=" (include "quorate-coordinator.endpoints" $beforeGrowing) }}
  {{- $status = append $status $endpoints }}
  {{- $version = append $version $endpoints }}
{{- end }}
{{- $checks := dict "cluster" $status "version" $version }}

{{- /* Unchanged rules stay in effect even if a newer release would refuse them, so they must not stop its upgrade. */}}
{{- $liveRules := (lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-rules")).data }}
{{- if and .Values.rules (ne (toJson .Values.rules) (toJson $liveRules)) }}
  {{- $validate := list "quoratectl" "rules" "validate" "/rules" }}
  {{- $flags := dict "QUORATE_DIALECT" "--dialect" "QUORATE_MERGE_DOMAINS" "--merge-domains" }}
  {{- range (first $pod.spec.containers).env }}
    {{- if and (hasKey $flags .name) (or .value .valueFrom) }}
      {{- $validate = append $validate (printf "%s=$(%s)" (get $flags .name) .name) }}
    {{- end }}
  {{- end }}
  {{- $_ = set $checks "rules" $validate }}
  {{- range $pod.spec.volumes }}
    {{- if eq .name "rules" }}{{ $_ = set .configMap "name" (print $.Release.Name "-check") }}{{ end }}
  {{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-check
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data: {{ toJson .Values.rules }}
---
{{- end }}
{{ include "quorate-coordinator.check" (dict "root" . "pod" $pod "checks" $checks) }}
{{- end }}
