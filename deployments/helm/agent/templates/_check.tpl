{{- /*
The Job of the pre-upgrade check. It takes `root`, the `pod` template of the workload, and `checks`, which are commands
by name. Each runs with the image, variables and files that the new pods would have.
*/}}
{{- define "quorate-agent.check" }}
{{- $release := .root.Release }}
{{- $main := first .pod.spec.containers }}
{{- $labels := merge (dict "app.kubernetes.io/name" "quorate-check") .pod.metadata.labels }}
{{- /* At Argo CD's first sync, the pod must start although its Secrets and ConfigMaps do not exist yet. */}}
{{- $references := list }}
{{- range $main.env }}
  {{- $references = concat $references (list (.valueFrom).secretKeyRef (.valueFrom).configMapKeyRef) }}
{{- end }}
{{- range $volume := .pod.spec.volumes }}
  {{- range (.projected).sources | default (list $volume) }}
    {{- $references = concat $references (list .secret .configMap) }}
  {{- end }}
{{- end }}
{{- range compact $references }}{{ $_ := set . "optional" true }}{{ end -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $release.Name }}-check
  labels: {{ toJson $labels }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 280   # within Helm's default timeout
  ttlSecondsAfterFinished: 86400
  template:
    metadata: {{ set .pod.metadata "labels" $labels | toJson }}
    spec:
      {{- omit .pod.spec "containers" "affinity" "topologySpreadConstraints" | toYaml | nindent 6 }}
      {{- with (.pod.spec.affinity).nodeAffinity }}
      affinity: {nodeAffinity: {{ toJson . }}}
      {{- end }}
      restartPolicy: Never
      readinessGates: [{conditionType: Never}]   # so that no Service that selects podLabels sends requests here
      containers:
        {{- range $name, $command := .checks }}
        - name: {{ $name }}
          command: [quoratectl, helm-hook, {{ $release.Name }}.{{ $release.Namespace }}.svc, --version, --]
          args: {{ toJson $command }}
          {{- pick $main "image" "env" "volumeMounts" "securityContext" | toYaml | nindent 10 }}
          resources:
            requests: {cpu: 50m, memory: 32Mi}
            limits: {{ ($main.resources).limits | default dict | toJson }}
        {{- end }}
{{- end }}
