{{- /* Runs `quorate-coordinator recover` in a copy of the survivor's pod, while the StatefulSet has no replicas. */}}
{{- if (.Values.recover).node }}
{{- $node := .Values.recover.node }}
{{- $names := list }}
{{- range until (int .Values.replicas) }}{{ $names = append $names (printf "%s-%d" $.Release.Name .) }}{{ end }}
{{- if not (has $node $names) }}
  {{- fail (printf "recover.node: %s is not a pod of this release; choose one of %s" $node (join ", " $names)) }}
{{- end }}
{{- /* The command cannot see a quorum among stopped pods, so look before they stop. A ready pod knows a leader. */}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if and ($live.status).readyReplicas (not .Values.skipUpgradeCheck) }}
  {{- fail "recover.node: a coordinator is ready, so the quorum is not lost. If it was lost just now, wait a minute, or add --set skipUpgradeCheck=true" }}
{{- end }}

{{- $pod := (include (print .Template.BasePath "/statefulset.yaml") . | fromYaml).spec.template }}
{{- $_ := set $pod.metadata.labels "app.kubernetes.io/name" "quorate-recover" }}
{{- $main := first $pod.spec.containers }}
{{- range $main.env }}
  {{- if and (eq .name "QUORATE_NODE") .valueFrom }}
    {{- $_ = unset . "valueFrom" }}
    {{- $_ = set . "value" $node }}
  {{- end }}
{{- end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-recover
  labels: {{ toJson $pod.metadata.labels }}
  annotations:
    helm.sh/hook: post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 3   # the data is locked until the survivor has stopped
  ttlSecondsAfterFinished: 3600
  template:
    metadata: {{ toJson $pod.metadata }}
    spec:
      {{- omit $pod.spec "containers" "volumes" "topologySpreadConstraints" | toYaml | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: recover
          command:
            - quorate-coordinator
            - recover
            - --yes
            {{- with .Values.recover.lost }}
            - --lost={{ join "," . }}
            {{- end }}
          {{- pick $main "image" "args" "env" "resources" "volumeMounts" "securityContext" | toYaml | nindent 10 }}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-{{ $node }}}}
        {{- range $pod.spec.volumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
