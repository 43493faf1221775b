#!/bin/sh
# Runs envoyproxy/ratelimit as the peer of `quorate-sim bench-agent`, with the cheapest settings that we have found:
#
#   make bench-agent BENCH_FLAGS="--peer 'sim/bench/agentbench/ratelimit.sh PATH/service_cmd'"
#
# Build service_cmd from src/service_cmd of that project. To try a setting, put it between this script and the binary:
# `ratelimit.sh GOGC=100 PATH/service_cmd`.
set -eu

# With one connection, most requests share a write. The window applies only to a Redis Cluster.
export REDIS_POOL_SIZE=1 REDIS_PIPELINE_WINDOW=150us
# The local cache remembers denials.
export LOCAL_CACHE_SIZE_IN_BYTES=1048576
export GOGC=400 USE_STATSD=false DISABLE_STATS=true LOG_LEVEL=error

export GRPC_HOST=127.0.0.1 GRPC_PORT="$PORT" DEBUG_HOST=127.0.0.1 DEBUG_PORT=0
export HOST=127.0.0.1 PORT="$HTTP_PORT"
export REDIS_URL="$REDIS" REDIS_SOCKET_TYPE=tcp
export RUNTIME_ROOT="$PEER_RULES" RUNTIME_SUBDIRECTORY=ratelimit RUNTIME_WATCH_ROOT=false
exec env "$@"
