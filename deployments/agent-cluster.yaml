# An agent with Redis Cluster. See agent.yaml for the other settings.

region: us
coordinators:
  - coordinator-1:7600
  - coordinator-2:7600
  - coordinator-3:7600

# Seed nodes, from which the others are discovered; rediss+cluster:// uses TLS.
redis: redis+cluster://redis-1:6379,redis-2:6379,redis-3:6379

# Connections to each node.
redis_pool_size: 20

# Keys are sharded into 64 partitions, spread evenly over the hash slots. The failover
# of a primary invalidates the region's leases, and buckets start
# empty, unless you set redis_durable. Resharding preserves buckets.
