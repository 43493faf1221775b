apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  labels: &labels
    app.kubernetes.io/name: quorate-agent
    app.kubernetes.io/instance: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: *labels}
  template:
    metadata:
      labels: *labels
    spec:
      enableServiceLinks: false   # its variables also begin with QUORATE_
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: &pods {matchLabels: *labels}}
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: *pods}
      containers:
        - name: agent
          image: {{ .Values.image | default (printf "ghcr.io/quorate/quorate:%s" .Chart.AppVersion) }}
          command: [quorate-agent]
          env:
            {{- range include "quorate-agent.variables" . | fromYamlArray }}
            {{- if not (hasKey ($.Values.settings | default dict) (.name | trimPrefix "QUORATE_" | lower)) }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
            {{- range $key, $value := .Values.settings }}
            {{- if kindIs "map" $value }}
            - {name: QUORATE_{{ upper $key }}, valueFrom: {secretKeyRef: {{ toJson $value }}}}
            {{- else }}
            - {name: QUORATE_{{ upper $key }}, value: {{ $value | quote }}}
            {{- end }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
            - {name: grpc, containerPort: 8081}
            - {name: admin, containerPort: 6070}
          livenessProbe: {httpGet: {path: /livez, port: admin}, periodSeconds: 10, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /readyz, port: admin}, periodSeconds: 2}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          {{- if .Values.certificates }}
          volumeMounts:
            - {name: certificates, mountPath: /certificates, readOnly: true}
      volumes:
        - {name: certificates, secret: {secretName: {{ .Values.certificates }}, defaultMode: 0440}}
          {{- end }}
{{- /* The variables that the chart sets, unless settings has them: Kubernetes refuses one that is there twice. */}}
{{- define "quorate-agent.variables" }}
- {name: QUORATE_REGION, value: {{ .Values.region | quote }}}
- {name: QUORATE_COORDINATORS, value: {{ join "," .Values.coordinators | quote }}}
- {name: QUORATE_REDIS, value: {{ eq .Values.redis "built-in" | ternary (printf "redis://%s-redis:6379" .Release.Name) .Values.redis | quote }}}
- {name: QUORATE_ADMIN_ADDR, value: ":6070"}   # for the probes and Prometheus
{{- if .Values.certificates }}
- {name: QUORATE_TLS_CA, value: /certificates/ca.crt}
- {name: QUORATE_TLS_CERT, value: /certificates/tls.crt}
- {name: QUORATE_TLS_KEY, value: /certificates/tls.key}
{{- end }}
{{- end }}
