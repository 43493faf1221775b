{{- $labels := dict "app.kubernetes.io/name" "quorate-agent" "app.kubernetes.io/instance" .Release.Name }}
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
