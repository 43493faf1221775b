# One agent. A region has one or more of them, all at the region's one Redis. Run it with
#
#   quorate-agent --config agent.yaml

# The region's name at the coordinator.
region: us

# Every coordinator node; the agent finds the leader by itself.
coordinators:
  - coordinator-1:7600
  - coordinator-2:7600
  - coordinator-3:7600

# This agent's certificate, made by `quoratectl certs issue agent/us/us-1`. Several
# agents of a region can share it.
tls_cert: /etc/quorate/agent-us-us-1.crt
tls_key: /etc/quorate/agent-us-us-1.key
tls_ca: /etc/quorate/ca.crt

# `quorate-agent check-redis --config agent.yaml` tries the server.
# The region's Redis, of version 7 or later. Give it `maxmemory-policy noeviction`:
# an evicted bucket can come back with all its tokens. unix:///run/redis.sock is a socket;
# agent-sentinel.yaml and agent-cluster.yaml are for the others.
redis: redis://127.0.0.1:6379

# Buckets go on after a restart of Redis, if it has `appendonly yes`.
# redis_durable: true

# The user that redis-users.acl makes (an `aclfile`, once the passwords in it are others).
# Without a user name, a password is that of the user `default`, who may do everything.
# redis_username: quorate
# redis_password_file: /etc/quorate/redis-password

# Envoy and gRPC clients; HTTP (/json, /v1/check, /v1/settle); metrics, pprof and explain.
grpc_addr: ":8081"
http_addr: ":8080"
admin_addr: 127.0.0.1:6070

# /v1/settle, and giving tokens back, is only for clients that send this token.
# client_token_file: /etc/quorate/client-token

# Proxies before the gateways that ask /v1/check, so that client:ip is not their address.
# trusted_proxies: [10.0.0.0/8]

# How many bits of an IPv6 address client:ip counts. A client can use all addresses of its network.
# ipv6_prefix_length: 64

# How long a shutdown goes on serving with /readyz off. A load balancer that polls
# /readyz needs two of its intervals to notice; the default is 0s, for gRPC clients
# like Envoy, which are told to go elsewhere before the port closes. It must fit
# into what the supervisor grants, with `drain` (5s) added twice.
drain_delay: 2s

log_format: json

# How many denials are logged a second: the rule, and whose tokens were spent. Only rules with
# `denial_log_values: true` show who was denied. The default is 0, none.
denial_log: 1
