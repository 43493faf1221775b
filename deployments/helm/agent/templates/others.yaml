{{- $labels := printf "{app.kubernetes.io/name: quorate-agent, app.kubernetes.io/instance: %q}" .Release.Name }}
apiVersion: v1
kind: Service
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ $labels }}
spec:
  selector: {{ $labels }}
  ports:
    - {name: http, port: 8080}
    - {name: grpc, port: 8081, appProtocol: kubernetes.io/h2c}
---
# Resolves to every ready agent, so that a gRPC client can balance its calls, and finds new agents.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-headless
  labels: {{ $labels }}
spec:
  clusterIP: None
  selector: {{ $labels }}
  ports:
    - {name: http, port: 8080}
    - {name: grpc, port: 8081, appProtocol: kubernetes.io/h2c}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ $labels }}}
{{- if eq .Values.redis "built-in" }}
{{- $redis := printf "{app.kubernetes.io/name: redis, app.kubernetes.io/instance: %q}" .Release.Name }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-redis
  labels: {{ $redis }}
spec:
  selector: {{ $redis }}
  ports:
    - {name: redis, port: 6379}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-redis
  labels: {{ $redis }}
spec:
  replicas: 1
  strategy: {type: Recreate}   # two at once would be two regions with one name
  selector: {matchLabels: {{ $redis }}}
  {{- /* A change of this template loses the data of every built-in Redis, so a new field must be opt-in. */}}
  template:
    metadata:
      labels: {{ $redis }}
    spec:
      automountServiceAccountToken: false
      {{- include "quorate-agent.placement" . | trim | nindent 6 }}
      {{- with get (.Values.affinity | default dict) "nodeAffinity" }}
      affinity: {nodeAffinity: {{ toJson . }}}
      {{- end }}
      securityContext: {runAsNonRoot: true, runAsUser: 999, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: redis
          image: {{ (.Values.builtInRedis).image | default "redis:8" | quote }}
          {{- with (.Values.builtInRedis).resources }}
          resources: {{ toJson . }}
          {{- end }}
          command: [redis-server, --maxmemory-policy, noeviction, --save, "", --appendonly, "yes", --dir, /data]
          volumeMounts:
            - {name: data, mountPath: /data}
          ports:
            - {name: redis, containerPort: 6379}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes:
        - {name: data, emptyDir: {}}
{{- end }}
