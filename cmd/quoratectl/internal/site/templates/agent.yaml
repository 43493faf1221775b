{{- $s := .Site }}{{ $a := .Process }}{{ $dir := $s.ConfigDir $a.Machine -}}
# Agent {{ $a.Name }} on {{ $a.Host }}. `quorate-agent --help` lists all settings.

region: {{ quote $a.Region }}
coordinators:
{{- range $s.Endpoints }}
  - {{ quote . }}
{{- end }}

tls_cert: {{ quote (path $dir (print .Certificate ".crt")) }}
tls_key: {{ quote (path $dir (print .Certificate ".key")) }}
tls_ca: {{ quote (path $dir "ca.crt") }}

# The list of `quoratectl certs revoke`. It must be the same on all machines, and is reread without a restart.
revoked_file: {{ quote (path $dir "revoked") }}

# The region's Redis, of version 7 or later, with `maxmemory-policy noeviction` and `appendonly yes`.
# `quorate-agent check-redis --config agent.yaml` tests it.
redis: {{ quote $a.Redis }}
# redis_username: quorate
{{ if not ($s.HasRedisPassword $a) }}# {{ end }}redis_password_file: {{ quote (path $dir "redis-password") }}

# For HTTP clients and for Envoy. Anyone who can reach these ports can spend a customer's limit, so allow only your
# gateways and applications.
http_addr: {{ quote ($s.Listen $a.Machine $a.HTTP) }}
grpc_addr: {{ quote ($s.Listen $a.Machine $a.GRPC) }}

# Other machines get only metrics and health checks from this port.
admin_addr: {{ quote ($s.Listen $a.Machine $a.Admin) }}
{{- if $a.HasName }}
admin_hosts: [{{ quote $a.Host }}]
{{- end }}

# The load balancers in front of your gateways. client:ip is the last address in X-Forwarded-For that is none of them.
{{- if $s.TrustedProxies }}
trusted_proxies:
{{- range $s.TrustedProxies }}
  - {{ quote . }}
{{- end }}
{{- else }}
# trusted_proxies: [10.0.0.0/8]
{{- end }}
{{- if not $s.Local }}

# A stopping agent fails its health check, and keeps serving for this long, so that load balancers notice in time.
drain_delay: 15s
{{- end }}

# How many denials a second are logged. A line names the client only if the rule has `denial_log_values: true`.
denial_log: 10

# These lines enable HTTPS on http_addr. The certificate is valid for {{ $a.Host }}.
# http_tls_cert: {{ quote (path $dir (print .Certificate ".crt")) }}
# http_tls_key: {{ quote (path $dir (print .Certificate ".key")) }}

# Applications send this token to set a request's cost, and for refunds.
client_token_file: {{ quote (path $dir "client-token") }}
