# An agent with Redis Sentinel, TLS and its own ACL user.
# Set `appendonly yes` on the primary and its replicas, because a primary that restarts empty wipes them.
# See agent.yaml for the other settings.

region: us
coordinators:
  - coordinator-1:7600
  - coordinator-2:7600
  - coordinator-3:7600

# redis+sentinel://SENTINEL,.../NAME, where NAME is what `sentinel monitor` calls the
# primary. rediss+ uses TLS with servers and sentinels; redis+ does not.
redis: rediss+sentinel://sentinel-1:26379,sentinel-2:26379,sentinel-3:26379/region

# The ACL user from redis-users.acl (change its passwords before you use it as an `aclfile`),
# and a Sentinel user if the sentinels use ACLs.
# Passwords are in files here, or in QUORATE_REDIS_PASSWORD and so on.
redis_username: quorate
redis_password_file: /etc/quorate/redis-password
redis_sentinel_username: quorate
redis_sentinel_password_file: /etc/quorate/sentinel-password

# The CA defaults to the system's. Set a client certificate if Redis requires mTLS
# (tls-auth-clients), and the server name if it differs from the host in the URL.
redis_tls_ca: /etc/quorate/redis-ca.crt
redis_tls_cert: /etc/quorate/redis-client.crt
redis_tls_key: /etc/quorate/redis-client.key
redis_tls_server_name: redis.internal

# How long a request waits for Redis before the rules' on_store_failure decides.
redis_timeout: 25ms

# A failover invalidates the region's leases, which are then fetched again.
# Rate limits keep their counters if the replica is at most 10 s behind. Give the servers
# `min-replicas-to-write 1` and `min-replicas-max-lag 2`, so that a partitioned primary
# stops accepting writes.
