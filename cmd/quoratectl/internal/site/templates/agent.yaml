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

# The region's Redis, of version 7 or later, with `maxmemory-policy noeviction`.
# `quorate-agent check-redis --config agent.yaml` tries it.
redis: {{ quote $a.Redis }}
# redis_username: quorate
# redis_password_file: {{ quote (path $dir "redis-password") }}

# For HTTP clients and for Envoy. Everybody who reaches them can spend a customer's limit, so let only your gateways
# and applications in. The port of the metrics has no password either.
http_addr: {{ quote ($s.Listen $a.Machine $a.HTTP) }}
grpc_addr: {{ quote ($s.Listen $a.Machine $a.GRPC) }}
admin_addr: {{ quote ($s.ListenLocally $a.Machine $a.Admin) }}

# These lines turn HTTPS on for http_addr. The certificate has the name {{ $a.Host }}.
# http_tls_cert: {{ quote (path $dir (print .Certificate ".crt")) }}
# http_tls_key: {{ quote (path $dir (print .Certificate ".key")) }}

# Applications send this token to name a cost, and for refunds.
client_token_file: {{ quote (path $dir "client-token") }}
