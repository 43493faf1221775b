# One agent. A region has one or more, which share its Redis. Run it with
#
#   quorate-agent --config agent.yaml

# The region's name, as registered with the coordinators.
region: us

# Every coordinator node; the agent discovers the leader.
coordinators:
  - coordinator-1:7600
  - coordinator-2:7600
  - coordinator-3:7600

# This agent's mTLS certificate, from `quoratectl certs issue agent/us/us-1`. Several
# agents of a region can share it.
tls_cert: /etc/quorate/agent-us-us-1.crt
tls_key: /etc/quorate/agent-us-us-1.key
tls_ca: /etc/quorate/ca.crt
# Revoked identities or serial numbers, one per line. The file must exist, and is reread without a restart.
# revoked_file: /etc/quorate/revoked

# `quorate-agent check-redis --config agent.yaml` tests the server.
# The region's Redis, of version 7 or later. Give it `maxmemory-policy noeviction` and `appendonly yes`,
# or an eviction or a restart loses its counters. unix:///run/redis.sock is a socket;
# agent-sentinel.yaml and agent-cluster.yaml cover Redis Sentinel and Redis Cluster.
redis: redis://127.0.0.1:6379

# Trust Redis's data after a restart however old it is, also for budgets.
# Rate limits keep recent counters without this.
# redis_durable: true

# Start a new region on a Redis that evicts keys, although evicted clients get fresh limits.
# redis_allow_eviction: true

# The ACL user from redis-users.acl (change its passwords before you use it as an `aclfile`).
# Without a user name, the agent authenticates as `default`, which has all permissions.
# redis_username: quorate
# redis_password_file: /etc/quorate/redis-password

# Envoy and gRPC clients; HTTP (/json, /v1/check, /v1/settle); metrics, pprof and explain.
grpc_addr: ":8081"
http_addr: ":8080"
admin_addr: 127.0.0.1:6070

# The bearer token that authorizes /v1/settle, refunds, and costs for budgets.
# client_token_file: /etc/quorate/client-token

# Proxies in front of the gateways that call /v1/check, so that client:ip skips their IP addresses.
# trusted_proxies: [10.0.0.0/8]

# client:ip and remote_address group IPv6 addresses by this prefix, because a client can use any address in its network.
# ipv6_prefix_length: 64

# How long the estimate of an unsettled reservation counts against a budget. Set it above your longest call.
# hold_for: 1h

# How long a shutdown keeps serving while /readyz fails. A load balancer that polls
# /readyz needs two of its intervals to notice; the default is 0s, for gRPC clients
# like Envoy, which are told to go elsewhere before the port closes. It must fit
# into the supervisor's grace period, together with twice `drain` (5s).
drain_delay: 2s

log_format: json

# How many denials to log per second: the rule, and whose tokens were spent. Only rules with
# `denial_log_values: true` show who was denied. The default is 0, none.
denial_log: 1
