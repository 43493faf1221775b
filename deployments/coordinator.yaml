# One node of a coordinator cluster of three. The other two differ in `node`,
# `grpc_advertise`, `tls_cert` and `tls_key`. Run it with
#
#   quorate-coordinator --config coordinator.yaml
#
# Flags and QUORATE_… variables override this file;
# `quorate-coordinator config show --config coordinator.yaml --origin` shows each value's source.

# The name of this node. It never changes.
node: n1

# This node's Raft log, votes and snapshots. Use persistent storage: a node that loses
# them cannot vote until you add it again with `quoratectl cluster replace`.
data_dir: /var/lib/quorate

# All nodes of a new cluster with their Raft addresses, the same text on all of them.
# The cluster bootstraps once all are running. Later a node reads it if its data_dir is
# empty, or if the others are not at their old addresses any more.
initial_cluster: n1=coordinator-1:7601,n2=coordinator-2:7601,n3=coordinator-3:7601

# The regions of a new cluster and their weights; later use `quoratectl regions`. Each of
# them has a share of every limit, even before it has agents.
regions:
  us: 1
  eu: 1

# The leader raises the cluster version 24 hours after an upgrade, which ends the way back to the previous
# release. This holds it, until you remove the setting or run `quoratectl cluster upgrade`.
# cluster_version: 16

# Hot reload: the leader applies its rules directory on every change. Without it use `quoratectl rules apply`.
# Invalid rules are rejected, and logged with file, line and column; a
# new cluster, which has no other rules, is not ready (/readyz) until they are fixed.
# rules: /etc/quorate/rules
# If all nodes have the same directory, like a ConfigMap, it may also change while a node is stopped.
# rules_shared: true
# Or those of Envoy Gateway, see docs/envoy-gateway.md.
# rules: xds://envoy-gateway:18001?certs=/certs

# Listen and advertise addresses. With `admin_addr: ":7680"`, other hosts get
# metrics and health checks.
raft_addr: ":7601"
grpc_addr: ":7600"
grpc_advertise: coordinator-1:7600
admin_addr: 127.0.0.1:7680

# This node's mTLS certificate, from `quoratectl certs issue coordinator/n1`.
tls_cert: /etc/quorate/coordinator-n1.crt
tls_key: /etc/quorate/coordinator-n1.key
tls_ca: /etc/quorate/ca.crt
# Without them the node listens only on loopback, unless you accept the risk, as in a service mesh.
# insecure: true
# Revoked identities or serial numbers, one per line. The file must exist, and is reread without a restart.
# revoked_file: /etc/quorate/revoked

# For billing systems, see docs/customers.md and docs/invoices.md: the HTTP API, and the webhook.
# Clients of the API check the host name, so issue the certificate with --host.
# api_addr: ":7690"
# webhook_url: https://billing.example.com/quorate
# webhook_secret_file: /etc/quorate/webhook.secret
# The event types to send to the webhook. The default is all.
# webhook_events: [threshold.reached]

# An election begins when the leader has been silent for this long. It also suits nodes
# in several regions: with more, leases can expire before there is a new leader.
raft_heartbeat: 2s

log_format: json
