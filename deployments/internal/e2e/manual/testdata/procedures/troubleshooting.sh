#@ ## Explain a denial
# The rules, send and spend are those of operate.sh.
spend us-1 account umbrella 100
says 429429429 send us-1 account=umbrella 3
await says 'global_exhausted  *3' quoratectl explain --domain api account=umbrella

#@ **Then check the cluster.**
set_eviction() {
  REDISCLI_AUTH=$(<cluster/eu-1.example.com/redis-password) redis-cli -h "${addresses[redis-eu]}" config set maxmemory-policy "$1"
}
set_eviction allkeys-lru
await says allkeys-lru quoratectl doctor

#@ If all of that is in order
set_eviction noeviction
