{{- $domain := include "quorate-coordinator.domain" . }}
{{- $settings := .Values.settings | default dict }}
{{- $cluster := list }}
{{- range include "quorate-coordinator.nodes" . | splitList "," }}
  {{- $cluster = append $cluster (printf "%s=%s.%s:7601" . . $domain) }}
{{- end }}
{{- $regions := include "quorate-coordinator.setting" (dict "key" "regions" "value" .Values.regions) }}
{{- if and .Values.domain (not (include "quorate-coordinator.tls" .)) }}{{ fail "certificates: missing, but required because domain exposes the coordinators outside this Kubernetes cluster" }}{{ end }}
{{- if and .Values.envoyGateway .Values.rules }}{{ fail "rules: must not be set when the rules come from Envoy Gateway (envoyGateway)" }}{{ end }}
{{- if and .Values.xds .Values.rules }}{{ fail "rules: must not be set when the rules come from xDS servers (xds)" }}{{ end }}
{{- if and .Values.enforcement (not (or .Values.envoyGateway .Values.xds)) }}{{ fail "enforcement: applies only to rules from xDS; in a rule document, set it next to `domain`" }}{{ end }}
{{- if and .Values.costs (not (or .Values.envoyGateway .Values.xds)) }}{{ fail "costs: applies only to rules from xDS; in a rule document, set it next to `domain`" }}{{ end }}
{{- $setsHashing := kindIs "bool" .Values.hashValues }}
{{- if and .Values.hashValues (not (or .Values.envoyGateway .Values.xds)) }}{{ fail "hashValues: applies only to rules from xDS; in a rule document, set `hash_value` next to `key`" }}{{ end }}
{{- if and .Values.trustedCAs (not (include "quorate-coordinator.tls" .)) }}{{ fail "trustedCAs: requires certificates or tlsSecrets" }}{{ end }}
{{- $servers := list }}
{{- if .Values.envoyGateway }}
  {{- $url := "xds://envoy-gateway:18001?certs=/certs" }}
  {{- with .Values.enforcement }}{{ $url = printf "%s&enforcement=%s" $url . }}{{ end }}
  {{- with .Values.costs }}{{ $url = printf "%s&costs=%s" $url . }}{{ end }}
  {{- if $setsHashing }}{{ $url = printf "%s&hash_value=%t" $url .Values.hashValues }}{{ end }}
  {{- $servers = list $url }}
{{- end }}
{{- range $i, $server := .Values.xds }}
  {{- $query := list }}
  {{- if .certificates }}{{ $query = append $query (printf "certs=/xds/%d" $i) }}{{ end }}
  {{- with .serverName }}{{ $query = append $query (printf "server_name=%s" (urlquery .)) }}{{ end }}
  {{- with .node }}{{ $query = append $query (printf "node=%s" (urlquery .)) }}{{ end }}
  {{- range $key, $value := .quota }}{{ $query = append $query (printf "%s=%s" $key (urlquery $value)) }}{{ end }}
  {{- if and $.Values.enforcement (not (hasKey (.quota | default dict) "enforcement")) }}
    {{- $query = append $query (printf "enforcement=%s" $.Values.enforcement) }}
  {{- end }}
  {{- if and $.Values.costs (not (hasKey (.quota | default dict) "costs")) }}
    {{- $query = append $query (printf "costs=%s" $.Values.costs) }}
  {{- end }}
  {{- if and $setsHashing (not (hasKey (.quota | default dict) "hash_value")) }}
    {{- $query = append $query (printf "hash_value=%t" $.Values.hashValues) }}
  {{- end }}
  {{- $servers = append $servers (printf "xds://%s?%s" .address (join "&" $query) | trimSuffix "?") }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote .Release.Name }}
  labels: &labels
    app.kubernetes.io/name: quorate-coordinator
    app.kubernetes.io/instance: {{ quote .Release.Name }}
spec:
  replicas: {{ if (.Values.recover).node }}0{{ else }}{{ .Values.replicas }}{{ end }}
  serviceName: {{ quote .Release.Name }}
  # All nodes of a new cluster must be there before one of them is ready. An upgrade still replaces one at a time,
  # but does not wait for a pod that is already down. check.yaml guards against that.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector: {matchLabels: *labels}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate-coordinator
        app.kubernetes.io/instance: {{ quote .Release.Name }}
        {{- range $key, $value := omit (.Values.podLabels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
        {{ quote $key }}: {{ $value | quote }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "quorate-coordinator.placement" . | trim | nindent 6 }}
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
        - name: coordinator
          image: {{ include "quorate-coordinator.image" . | quote }}
          command: [quorate-coordinator]
          {{- if include "quorate-coordinator.tls" . }}
          args:
            {{- range $key, $ending := dict "tls_cert" "crt" "tls_key" "key" }}
            {{- $file := printf "/certificates/coordinator-$(QUORATE_NODE).%s" $ending }}
            {{- if and (get $settings $key) (kindIs "string" (get $settings $key)) }}
              {{- $file = get $settings $key }}
              {{- $settings = omit $settings $key }}{{/* its variable is that of quoratectl */}}
            {{- end }}
            - {{ printf "--%s=%s" (replace "_" "-" $key) $file | quote }}
            {{- end }}
          {{- end }}
          env:
            {{- $facts := dict "Values" .Values "Release" .Release "cluster" $cluster "domain" $domain "regions" $regions "servers" $servers }}
            {{- $own := include "quorate-coordinator.variables" $facts | fromYamlArray }}
            {{- include "quorate-coordinator.env" (dict "Values" (dict "settings" $settings "extraEnv" .Values.extraEnv) "own" $own) | trim | nindent 12 }}
          ports:
            - {name: grpc, containerPort: 7600}
            - {name: raft, containerPort: 7601}
            - {name: admin, containerPort: 7680}
            {{- with include "quorate-coordinator.apiPort" . }}
            - {name: api, containerPort: {{ . }}}
            {{- end }}
          {{- if or .Values.restore $settings.restore }}
          # The ports open when the backup has arrived and is read. That may take a day.
          startupProbe: {httpGet: {path: /livez, port: admin}, periodSeconds: 5, failureThreshold: 17280}
          {{- end }}
          livenessProbe: {httpGet: {path: /livez, port: admin}, periodSeconds: 10, failureThreshold: 6}
          readinessProbe: {httpGet: {path: /readyz, port: admin}, periodSeconds: 5}
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            {{- if .Values.rules }}
            - {name: rules, mountPath: /rules, readOnly: true}
            {{- else if .Values.envoyGateway }}
            - {name: certs, mountPath: /certs, readOnly: true}
            {{- end }}
            {{- range $i, $server := .Values.xds }}{{ if .certificates }}
            - {name: xds-{{ $i }}, mountPath: /xds/{{ $i }}, readOnly: true}
            {{- end }}{{ end }}
            {{- if include "quorate-coordinator.tls" . }}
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
        {{- if .Values.rules }}
        - {name: rules, configMap: {name: {{ .Release.Name }}-rules}}
        {{- else if .Values.envoyGateway }}
        - {name: certs, secret: {secretName: envoy-rate-limit, defaultMode: 0440}}   # Envoy Gateway makes it
        {{- end }}
        {{- range $i, $server := .Values.xds }}{{ if .certificates }}
        - {name: xds-{{ $i }}, secret: {secretName: {{ quote .certificates }}, defaultMode: 0440}}
        {{- end }}{{ end }}
        {{- include "quorate-coordinator.certificates" . | trim | nindent 8 }}
        {{- with .Values.trustedCAs }}
        - {name: quorate-trusted-cas, configMap: {name: {{ quote . }}}}
        {{- end }}
        {{- if kindIs "slice" .Values.revoked }}
        - {name: quorate-revoked, configMap: {name: {{ .Release.Name }}-revoked}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ quote .Values.storage }}}}
{{- /* The variables that the chart sets. */}}
{{- define "quorate-coordinator.variables" }}
- {name: QUORATE_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: QUORATE_DATA_DIR, value: /var/lib/quorate}
- {name: QUORATE_INITIAL_CLUSTER, value: {{ join "," .cluster | quote }}}
- {name: QUORATE_RAFT_ADVERTISE, value: "$(QUORATE_NODE).{{ .domain }}:7601"}
- {name: QUORATE_REGIONS, value: {{ quote .regions }}}
- {name: QUORATE_ADMIN_ADDR, value: ":7680"}   # for the probes and Prometheus
{{- include "quorate-coordinator.memoryLimit" . }}
{{- if kindIs "slice" .Values.revoked }}
- {name: QUORATE_REVOKED_FILE, value: /quorate-revoked/revoked}
{{- end }}
{{- if .Values.restore }}
- {name: QUORATE_RESTORE, value: /var/lib/quorate/restore}
- {name: QUORATE_RESTORE_WAIT, value: "true"}
{{- end }}
{{- if .Values.nodes }}
- {name: QUORATE_RAFT_STALL, value: 25s}   # for large commits across regions
{{- end }}
{{- if .Values.rules }}
- {name: QUORATE_RULES, value: /rules}
{{- if not .Values.nodes }}
- {name: QUORATE_RULES_SHARED, value: "true"}
{{- end }}
{{- else if .servers }}
- {name: QUORATE_RULES, value: {{ join "," .servers | quote }}}
{{- end }}
{{- if include "quorate-coordinator.tls" . }}
- {name: QUORATE_TLS_CA, value: {{ include "quorate-coordinator.ca" . }}}
# For `kubectl exec {{ .Release.Name }}-0 -- quoratectl …`. The coordinator has flags instead.
- {name: QUORATE_TLS_CERT, value: /certificates/operator-kubernetes.crt}
- {name: QUORATE_TLS_KEY, value: /certificates/operator-kubernetes.key}
{{- else }}
- {name: QUORATE_INSECURE, value: "true"}
{{- end }}
- {name: QUORATE_ENDPOINTS, value: {{ include "quorate-coordinator.endpoints" . | quote }}}
{{- end }}
