{{- $settings := .Values.settings | default dict }}
{{- if not (or .Values.redis $settings.redis $settings.redis_file) }}{{ fail "redis: set it to the URL of the region's Redis, or `built-in`" }}{{ end }}
{{- if and .Values.trustedCAs (not .Values.certificates) }}{{ fail "trustedCAs: requires certificates" }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ quote .Release.Name }}
  labels: &labels
    app.kubernetes.io/name: quorate-agent
    app.kubernetes.io/instance: {{ quote .Release.Name }}
spec:
  {{- with include "quorate-agent.replicas" . }}
  replicas: {{ . }}
  {{- end }}
  minReadySeconds: {{ dig "minReadySeconds" 40 .Values.AsMap }}
  selector: {matchLabels: *labels}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate-agent
        app.kubernetes.io/instance: {{ quote .Release.Name }}
        {{- range $key, $value := omit (.Values.podLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
        {{ quote $key }}: {{ $value | quote }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "quorate-agent.placement" . | trim | nindent 6 }}
      {{- with .Values.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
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
          image: {{ include "quorate-agent.image" . | quote }}
          command:
            - quorate-agent
            {{- /* Only a flag can close a port: an empty variable counts as not set. */}}
            {{- range $key := list "grpc_addr" "http_addr" }}
            {{- if and (hasKey $settings $key) (eq (toString (get $settings $key)) "") }}
            - --{{ replace "_" "-" $key }}=
            {{- end }}
            {{- end }}
          env:
            {{- $own := include "quorate-agent.variables" . | fromYamlArray }}
            {{- include "quorate-agent.env" (dict "Values" .Values "own" $own) | trim | nindent 12 }}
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
          volumeMounts:
            {{- if .Values.certificates }}
            - {name: certificates, mountPath: /certificates, readOnly: true}
            {{- end }}
            {{- if .Values.trustedCAs }}
            - {name: quorate-trusted-cas, mountPath: /trusted-cas, readOnly: true}
            {{- end }}
            {{- if kindIs "slice" .Values.revoked }}
            - {name: quorate-revoked, mountPath: /quorate-revoked, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- if .Values.certificates }}
        - {name: certificates, secret: {secretName: {{ quote .Values.certificates }}, defaultMode: 0440}}
        {{- end }}
        {{- with .Values.trustedCAs }}
        - {name: quorate-trusted-cas, configMap: {name: {{ quote . }}}}
        {{- end }}
        {{- if kindIs "slice" .Values.revoked }}
        - {name: quorate-revoked, configMap: {name: {{ .Release.Name }}-revoked}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- /* The variables that the chart sets. */}}
{{- define "quorate-agent.variables" }}
- {name: QUORATE_REGION, value: {{ .Values.region | quote }}}
- {name: QUORATE_COORDINATORS, value: {{ join "," .Values.coordinators | quote }}}
- {name: QUORATE_REDIS, value: {{ eq .Values.redis "built-in" | ternary (printf "redis://%s-redis:6379" .Release.Name) .Values.redis | quote }}}
- {name: QUORATE_ADMIN_ADDR, value: ":6070"}   # for the probes and Prometheus
{{- include "quorate-agent.memoryLimit" . }}
{{- if kindIs "slice" .Values.revoked }}
- {name: QUORATE_REVOKED_FILE, value: /quorate-revoked/revoked}
{{- end }}
{{- if .Values.certificates }}
- {name: QUORATE_TLS_CA, value: {{ if .Values.trustedCAs }}/trusted-cas{{ else }}/certificates{{ end }}/ca.crt}
- {name: QUORATE_TLS_CERT, value: /certificates/tls.crt}
- {name: QUORATE_TLS_KEY, value: /certificates/tls.key}
{{- end }}
{{- end }}
