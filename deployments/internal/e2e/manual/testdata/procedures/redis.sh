#@ ## Connect with TLS and a password
says WRONGPASS on us-1 quorate-agent check-redis --redis "redis://:wrong@${addresses[redis-us]}:6379"
