#@ Finally, check that every line
start_redis us
start_redis eu
for host in c{2,3}.example.com; do
  scp -rp cluster/$host/* root@$host:/etc/quorate
  ssh root@$host systemctl start quorate-coordinator
done

# These are the variables of cluster/operator/ctl.
export QUORATE_ENDPOINTS=c1.example.com:7600,c2.example.com:7600,c3.example.com:7600
export QUORATE_TLS_CA=cluster/operator/ca.crt
use_certificate cluster/operator/operator-admin
await quoratectl cluster status --wait 5s

#@ ## Go live
cat >shop.yaml <<RULES
domain: shop
descriptors:
  - key: api_key
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {cold_start_wait: 3s}}
RULES
quoratectl rules apply shop.yaml
for host in {us,eu}-{1,2}.example.com; do
  scp -rp cluster/$host/* root@$host:/etc/quorate
  ssh root@$host systemctl start quorate-agent
done
await_ready {us,eu}-{1,2}
send_load &
load=$!
await quoratectl doctor
await test -s audit
