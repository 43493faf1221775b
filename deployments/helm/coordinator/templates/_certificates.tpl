{{- /* Not empty if the coordinators use mTLS. */}}
{{- define "quorate-coordinator.tls" }}
{{- if or .Values.certificates (.Values.tlsSecrets).operator (.Values.tlsSecrets).nodes }}true{{ end }}
{{- end }}

{{- /* The file with the trusted CAs. */}}
{{- define "quorate-coordinator.ca" }}
{{- if .Values.trustedCAs }}/trusted-cas/ca.crt{{ else }}/certificates/ca.crt{{ end }}
{{- end }}

{{- /* The files of the operator's TLS Secret, under the names that they have in the Secret `certificates`. */}}
{{- define "quorate-coordinator.operatorItems" -}}
[{{ if not .Values.trustedCAs }}{key: ca.crt, path: ca.crt}, {{ end }}{key: tls.crt, path: operator-kubernetes.crt}, {key: tls.key, path: operator-kubernetes.key}]
{{- end }}

{{- /* The coordinators' volume. All pods of a StatefulSet have the same volumes, so it has the files of every node. */}}
{{- define "quorate-coordinator.certificates" }}
{{- $secrets := .Values.tlsSecrets | default dict }}
{{- if or $secrets.operator $secrets.nodes }}
{{- if lt (len ($secrets.nodes | default list)) (int .Values.replicas) }}
  {{- fail (printf "tlsSecrets.nodes: specify a Secret for each of the %v replicas" .Values.replicas) }}
{{- end }}
- name: certificates
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ required "tlsSecrets.operator: specify the Secret with an operator's certificate" $secrets.operator | quote }}
          items: {{ include "quorate-coordinator.operatorItems" . }}
      {{- range $i, $name := $secrets.nodes }}
      {{- $file := printf "coordinator-%s-%d" $.Release.Name $i }}
      - secret:
          name: {{ quote $name }}
          items: [{key: tls.crt, path: {{ $file }}.crt}, {key: tls.key, path: {{ $file }}.key}]
      {{- end }}
{{- else if .Values.certificates }}
- {name: certificates, secret: {secretName: {{ quote .Values.certificates }}, defaultMode: 0440}}
{{- end }}
{{- end }}
