{{- $labels := dict "app.kubernetes.io/name" "quorate-coordinator" "app.kubernetes.io/instance" .Release.Name }}
{{- if (.Values.podMonitor).enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ merge (dict) $labels (.Values.podMonitor.labels | default dict) | toJson }}
spec:
  jobLabel: app.kubernetes.io/name   # the alerts select on it
  selector: {matchLabels: {{ toJson $labels }}}
  podMetricsEndpoints:
    - {port: admin, interval: 15s, honorLabels: true}   # or a target's label `region` would replace quorate's
{{- end }}
{{- if (.Values.prometheusRule).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ merge (dict) $labels (.Values.prometheusRule.labels | default dict) | toJson }}
spec:
  {{- .Files.Get "alerts.yaml" | nindent 2 }}
{{- end }}
