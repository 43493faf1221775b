#@ If the server lacks something
says WRONGPASS on us-1 quorate-agent check-redis --redis "redis://:wrong@${addresses[redis-us]}:6379"
