{{- $policy := .Values.networkPolicy | default dict }}
{{- $labels := printf "{app.kubernetes.io/name: quorate-agent, app.kubernetes.io/instance: %q}" .Release.Name }}
{{- if $policy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ $labels }}
spec:
  podSelector: {matchLabels: {{ $labels }}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}, {port: 8081}]
      {{- with $policy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- with $policy.monitoring }}
    - ports: [{port: 6070}]
      from: {{ toJson . }}
    {{- end }}
{{- end }}
{{- /* The built-in Redis has no password. */}}
{{- if eq .Values.redis "built-in" }}
{{- $redis := printf "{app.kubernetes.io/name: redis, app.kubernetes.io/instance: %q}" .Release.Name }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}-redis
  labels: {{ $redis }}
spec:
  podSelector: {matchLabels: {{ $redis }}}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 6379}]
      from: [{podSelector: {matchLabels: {{ $labels }}}}]
{{- end }}
