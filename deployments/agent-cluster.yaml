# An agent with Redis Cluster. See agent.yaml for the other settings.

region: us
coordinators:
  - coordinator-1:7600
  - coordinator-2:7600
  - coordinator-3:7600

# Seed nodes, from which the others are discovered; rediss+cluster:// uses TLS.
# 12 partitions spread evenly over 3, 4 or 6 primaries. Redis records the number,
# so read docs/redis.md before you add it to a running region.
redis: redis+cluster://redis-1:6379,redis-2:6379,redis-3:6379?partitions=12

# Connections to each node.
redis_pool_size: 20

# The failover of a primary invalidates the region's leases. Rate limits keep
# their counters if the replica is at most 10 s behind. Resharding preserves both.
