{{- $backup := .Values.backup | default dict }}
{{- if $backup.schedule }}
{{- if not (or $backup.claim $backup.upload) }}{{ fail "backup: specify a claim that stores the backups, or a container that uploads them" }}{{ end }}
{{- $labels := dict "app.kubernetes.io/name" "quorate-backup" "app.kubernetes.io/instance" .Release.Name }}
{{- $locked := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- $backups := dict "name" "backups" "mountPath" "/backups" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{ toJson $labels }}
spec:
  schedule: {{ $backup.schedule | quote }}
  # A new cluster that waits for its backup has nothing to save, and must not push good backups out.
  suspend: {{ .Values.restore | default false }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 1800   # so that one that hangs does not hold up the next
      template:
        metadata:
          labels: {{ merge (dict) $labels (.Values.podLabels | default dict) | toJson }}
          {{- with .Values.podAnnotations }}
          annotations: {{ toJson . }}
          {{- end }}
        spec:
          restartPolicy: Never
          enableServiceLinks: false   # its variables also begin with QUORATE_
          automountServiceAccountToken: false
          {{- include "quorate-coordinator.placement" . | trim | nindent 10 }}
          {{- with $backup.affinity }}
          affinity: {{ toJson . }}
          {{- end }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          # With an upload, that begins when the backup is whole.
          {{ ternary "initContainers" "containers" (not (empty $backup.upload)) }}:
            - name: backup
              image: {{ include "quorate-coordinator.image" . | quote }}
              command: [quoratectl, cluster, backup, /backups, --keep={{ int ($backup.keep | default 48) }}, --timeout=30s]
              env:
                - {name: QUORATE_ENDPOINTS, value: {{ include "quorate-coordinator.endpoints" . | quote }}}
                {{- if include "quorate-coordinator.tls" . }}
                - {name: QUORATE_TLS_CA, value: {{ include "quorate-coordinator.ca" . }}}
                - {name: QUORATE_TLS_CERT, value: /certificates/operator-kubernetes.crt}
                - {name: QUORATE_TLS_KEY, value: /certificates/operator-kubernetes.key}
                {{- end }}
              resources: {{ $backup.resources | default dict | toJson }}
              securityContext: {{ toJson $locked }}
              volumeMounts:
                - {{ toJson $backups }}
                {{- if include "quorate-coordinator.tls" . }}
                - {name: certificates, mountPath: /certificates, readOnly: true}
                {{- end }}
                {{- if .Values.trustedCAs }}
                - {name: quorate-trusted-cas, mountPath: /trusted-cas, readOnly: true}
                {{- end }}
          {{- with $backup.upload }}
          {{- $mounts := append (.volumeMounts | default list) $backups }}
          {{- $defaults := dict "name" "upload" "securityContext" (omit $locked "readOnlyRootFilesystem") }}
          containers:
            - {{ merge (dict "volumeMounts" $mounts) . $defaults | toJson }}
          {{- end }}
          volumes:
            {{- if $backup.claim }}
            - {name: backups, persistentVolumeClaim: {claimName: {{ $backup.claim | quote }}}}
            {{- else }}
            - {name: backups, emptyDir: {}}
            {{- end }}
            {{- if (.Values.tlsSecrets).operator }}
            - name: certificates
              secret:
                secretName: {{ quote .Values.tlsSecrets.operator }}
                defaultMode: 0440
                items: {{ include "quorate-coordinator.operatorItems" . }}
            {{- else if .Values.certificates }}
            - name: certificates
              secret:
                secretName: {{ quote .Values.certificates }}
                defaultMode: 0440
                items:
                  {{- if not .Values.trustedCAs }}
                  - {key: ca.crt, path: ca.crt}
                  {{- end }}
                  {{- range list "operator-kubernetes.crt" "operator-kubernetes.key" }}
                  - {key: {{ . }}, path: {{ . }}}
                  {{- end }}
            {{- end }}
            {{- with .Values.trustedCAs }}
            - {name: quorate-trusted-cas, configMap: {name: {{ quote . }}}}
            {{- end }}
            {{- range $backup.volumes }}
            - {{ toJson . }}
            {{- end }}
{{- end }}
