# A cluster of three regions goes live by the steps of docs/install.md. Then it gets a fourth region, a new coordinator
# and new certificates, by nothing but the commands that init prints.

# The file "commands" gets a line for each command of the operator, with loops unrolled.
for tool in ssh scp quoratectl; do
  eval "uncounted_$(declare -f $tool)"
  eval "$tool() { if [[ \$is_counted ]]; then echo \"$tool \$*\" >>\"$PWD/commands\"; fi; uncounted_$tool \"\$@\"; }"
done
# unseen runs a check of this test, which the operator need not.
unseen() { is_counted= "$@"; }
is_counted=yes

declare -A pids
agents=(us-1 us-2 eu-1 eu-2 ap-1 ap-2)
# expect_no_restarts fails if a process that ran at the last call has been replaced since.
expect_no_restarts() {
  local name
  for name in c1 c2 "${agents[@]}"; do
    test "${pids[$name]:=$(on "$name" cat pid)}" = "$(on "$name" cat pid)" || fail "$name has restarted"
  done
}

quoratectl init --coordinators c1.example.com,c2.example.com,c3.example.com --trusted-proxies 10.0.0.0/8 \
  --agents "$(for name in "${agents[@]}"; do printf '%s,' "${name%-*}=$name.example.com"; done | sed 's/,$//')" \
  $(for region in us eu ap; do echo "--redis $region=redis://redis-$region.example.com:6379"; done)
export QUORATE_TLS_CA=cluster/operator/ca.crt
use_certificate cluster/operator/operator-admin
for region in us eu ap; do start_redis $region; done
follow_steps
quoratectl cluster status --wait 2m
echo '{domain: shop, descriptors: [{key: api_key, rate_limit: {unit: hour, requests_per_unit: 100}}]}' >shop.yaml
quoratectl rules apply shop.yaml
await_ready "${agents[@]}"
unseen await_agents 6
quoratectl doctor
expect_no_restarts

quoratectl shadow on --domain shop
for name in "${agents[@]}"; do await says 200 check "$name" big 500; done
says 'quorate_shadow_switch{domain="shop"} 1' curl -s eu-2.example.com:6070/metrics
for region in us eu ap; do
  quoratectl shadow off --domain shop --region $region
  await says 429 check $region-1 big 500
  if [[ $region != ap ]]; then says 200 check ap-1 big 500; fi
done
echo "to go live: $(wc -l <commands) commands"
rm commands

echo 'ipv6_prefix_length: 64 # an edit' | tee -a cluster/*-?.example.com/agent.yaml
quoratectl init --agents sa=sa-1.example.com --redis sa=redis://redis-sa.example.com:6379
grep -q 'an edit' cluster/sa-1.example.com/agent.yaml
start_redis sa
follow_steps
unseen await_agents 7
await says 200 check sa-1 small 1
echo "to add a region: $(wc -l <commands) commands"
rm commands

unseen says 'leader n1' quoratectl cluster step-down --to n1
on c3 lose_disk
quoratectl init --replace c3.example.com=c4.example.com
follow_steps
unseen await_agents 7
unseen says 'leader n4' quoratectl cluster step-down --to n4
await says '^quorate_leading 1' curl -s c4.example.com:7680/metrics
echo "to replace a coordinator: $(wc -l <commands) commands"
rm commands

# A process that uses a new certificate is the only kind that works once all old ones are revoked.
mkdir old-certificates
cp cluster/ca/{agent,coordinator,operator}-*.crt old-certificates
quoratectl init --renew
follow_steps
echo "to renew the certificates: $(wc -l <commands) commands"
is_counted=
quoratectl certs revoke --dir cluster/ca old-certificates/*.crt
for name in c1 c2 c4 sa-1 "${agents[@]}"; do scp cluster/ca/revoked "root@$name.example.com:./etc"; done
await says '^revocations *ok .*: 12 revoked' quoratectl doctor
await_agents 7
for name in sa-1 "${agents[@]}"; do await says 200 check "$name" "renewed-$name" 1; done
expect_no_restarts
