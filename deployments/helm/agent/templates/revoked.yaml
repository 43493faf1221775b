{{- if kindIs "slice" .Values.revoked }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-revoked
  labels: {app.kubernetes.io/name: quorate-agent, app.kubernetes.io/instance: {{ quote .Release.Name }}}
data:
  revoked: {{ join "\n" .Values.revoked | printf "%s\n" | toJson }}
{{- end }}
