{{- $s := .Site }}{{ $c := .Process }}{{ $dir := $s.ConfigDir $c.Machine -}}
# Coordinator {{ $c.Node }} on {{ $c.Host }}. `quorate-coordinator --help` lists all settings.

node: {{ quote $c.Node }}

# Keep this directory on persistent storage. It holds this node's copy of rules, records and balances.
data_dir: {{ quote ($s.DataDir $c.Machine) }}

# The nodes and regions that bootstrap the cluster. Later use `quoratectl cluster` and `quoratectl regions`.
initial_cluster: {{ quote $s.InitialCluster }}
regions:
{{- range $s.Regions }}
  {{ quote . }}: 1
{{- end }}

# For agents and quoratectl, for the other coordinators, and for metrics.
grpc_addr: {{ quote ($s.Listen $c.Machine $c.GRPC) }}
grpc_advertise: {{ quote ($c.Address $c.GRPC) }}
raft_addr: {{ quote ($s.Listen $c.Machine $c.Raft) }}
admin_addr: {{ quote ($s.Listen $c.Machine $c.Admin) }}
{{- if $c.HasName }}
admin_hosts: [{{ quote $c.Host }}]
{{- end }}
{{- if not $s.Local }}

# With this heartbeat timeout, a crashed leader is replaced before the regions' leases expire.
raft_heartbeat: 2s
# Across regions, a large commit can take longer than the default allows.
raft_stall: 25s
{{- end }}

tls_cert: {{ quote (path $dir (print .Certificate ".crt")) }}
tls_key: {{ quote (path $dir (print .Certificate ".key")) }}
tls_ca: {{ quote (path $dir "ca.crt") }}

# The list of `quoratectl certs revoke`. It must be the same on all machines, and is reread without a restart.
revoked_file: {{ quote (path $dir "revoked") }}

# The HTTP API for billing systems. It requires a client certificate of this cluster (mTLS).
api_addr: {{ quote ($s.Listen $c.Machine $c.API) }}

# The webhook for billing events. Both settings must be the same on all coordinators.
{{- if $s.WebhookURL }}
webhook_url: {{ quote $s.WebhookURL }}
webhook_secret_file: {{ quote (path $dir "webhook.secret") }}
{{- else }}
# webhook_url: https://billing.example.com/quorate
# webhook_secret_file: {{ quote (path $dir "webhook.secret") }}
{{- end }}
