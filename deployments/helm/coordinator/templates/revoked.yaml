{{- if kindIs "slice" .Values.revoked }}
{{- if not (include "quorate-coordinator.tls" .) }}{{ fail "revoked: requires certificates or tlsSecrets" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-revoked
  labels: {app.kubernetes.io/name: quorate-coordinator, app.kubernetes.io/instance: {{ quote .Release.Name }}}
data:
  revoked: {{ join "\n" .Values.revoked | printf "%s\n" | toJson }}
{{- end }}
