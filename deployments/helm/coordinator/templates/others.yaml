{{- $labels := printf "{app.kubernetes.io/name: quorate-coordinator, app.kubernetes.io/instance: %q}" .Release.Name }}
{{- $api := include "quorate-coordinator.apiPort" . }}
# Gives each coordinator a name. They must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ $labels }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - {name: grpc, port: 7600}
    - {name: raft, port: 7601}
    - {name: admin, port: 7680}
{{- if $api }}
    - {name: api, port: {{ $api }}}
---
# One address for billing systems. Every coordinator that is ready serves the API.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-api
  labels: {{ $labels }}
spec:
  selector: {{ $labels }}
  ports:
    - {name: api, port: {{ $api }}, appProtocol: https}
{{- end }}
---
# Only one coordinator may be away at a time when nodes of Kubernetes are drained.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ $labels }}}
{{- if .Values.rules }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-rules
  labels: {{ $labels }}
data: {{ toJson .Values.rules }}
{{- end }}
{{- if .Values.domain }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $.Release.Name . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $pod }}
  labels: {{ $labels }}
  annotations:
    {{- /* ExternalDNS reads the first annotation since 0.22, and the second one before. */}}
    external-dns.kubernetes.io/hostname: {{ $pod }}.{{ $.Values.domain }}
    external-dns.alpha.kubernetes.io/hostname: {{ $pod }}.{{ $.Values.domain }}
    {{- range $key, $value := $.Values.loadBalancerAnnotations }}
    {{ quote $key }}: {{ ternary (toJson $value) $value (kindIs "float64" $value) | quote }}
    {{- end }}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ quote $pod }}}
  ports:
    - {name: grpc, port: 7600}
    - {name: raft, port: 7601}
    {{- if $api }}
    - {name: api, port: {{ $api }}}
    {{- end }}
{{- end }}
{{- end }}
