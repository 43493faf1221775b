#@ ### 2. Start Redis
# These are the variables of cluster/operator/ctl, which a script's alias does not reach.
export QUORATE_ENDPOINTS=c1.example.com:7600,c2.example.com:7600,c3.example.com:7600
export QUORATE_TLS_CA=cluster/operator/ca.crt
use_certificate cluster/operator/operator-admin
if [[ $first_page = upgrade ]]; then # the cluster is as the previous release leaves it
  for config in cluster/c?.example.com/coordinator.yaml; do echo 'cluster_version: 16' >>$config; done
fi

#@ let `doctor` check the whole cluster
await_ready {us,eu}-{1,2}
send_load &
load=$!
await_agents 4
await test -s audit

#@ ### 6. See the limit hold
await says 200 check us-1 warm 80 # new regions begin to share after two seconds
