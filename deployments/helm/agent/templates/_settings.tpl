{{- /*
The text of a setting, as its variable must have it. It takes the key and the value. Helm has read the values as
YAML 1.1, where `no` is false and every number has a fraction. What that may have changed is refused.
*/}}
{{- define "quorate-agent.setting" }}
{{- $switches := list "trust_query" "metadata" "envoyproxy_metrics" "reflection" "shadow_mode" "exact" "shed_load" "quota_mode" "redis_durable" "redis_allow_eviction" "redis_tls_skip_hostname" "redis_tls_insecure_skip_verify" }}
{{- $durations := list "drain_delay" "drain" "hold_for" "redis_timeout" }}
{{- $key := .key }}
{{- if kindIs "invalid" .value }}
{{- else if and (kindIs "bool" .value) (has $key $switches) }}
  {{- .value }}
{{- else if kindIs "slice" .value }}
  {{- $items := list }}
  {{- range .value }}{{ $items = append $items (include "quorate-agent.text" (dict "key" $key "value" .)) }}{{ end }}
  {{- /* An empty variable counts as not set, and a comma alone is the empty list. */}}
  {{- join "," $items | default "," }}
{{- else if kindIs "map" .value }}
  {{- $items := list }}
  {{- range $name, $number := .value }}
    {{- if has $name (list "true" "false") }}
      {{- fail (printf "%s: YAML reads a name like no, on or y as %s; put it in quotes" $key $name) }}
    {{- end }}
    {{- $items = append $items (printf "%s=%s" $name (include "quorate-agent.text" (dict "key" $key "value" $number))) }}
  {{- end }}
  {{- join "," $items }}
{{- else }}
  {{- $text := include "quorate-agent.text" . }}
  {{- if and (has $key $durations) (regexMatch "^[1-9][0-9]*$" $text) }}
    {{- fail (printf "%s: %s has no unit; write it like %ss or %sms" $key $text $text $text) }}
  {{- end }}
  {{- $text }}
{{- end }}
{{- end }}

{{- /* A text as it is, or a whole number with all its digits. It takes the key and the value. */}}
{{- define "quorate-agent.text" }}
{{- if kindIs "bool" .value }}
  {{- fail (printf "%s: YAML reads a word like no, on or y as %v, but this setting is not a boolean; put it in quotes" .key .value) }}
{{- else if kindIs "float64" .value }}
  {{- if or (ne .value (floor .value)) (ge .value 9007199254740992.0) }}
    {{- fail (printf "%s: YAML reads it as a number, and may have changed its digits; put it in quotes" .key) }}
  {{- end }}
  {{- int64 .value }}
{{- else }}
  {{- .value }}
{{- end }}
{{- end }}
