# An agent at a Redis Cluster. What is not here is as in agent.yaml.

region: us
coordinators:
  - coordinator-1:7600
  - coordinator-2:7600
  - coordinator-3:7600

# Some nodes are enough, the others are found; rediss+cluster:// speaks TLS.
redis: redis+cluster://redis-1:6379,redis-2:6379,redis-3:6379

# Connections to each node.
redis_pool_size: 20

# The region is in 64 partitions, spread evenly over the slots. A primary that is
# replaced begins a new incarnation of the region: leases are void, and buckets start
# empty, unless you set redis_durable. A slot that moves keeps its buckets.
