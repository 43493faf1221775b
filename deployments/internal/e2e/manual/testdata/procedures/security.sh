#@ ## Roles (RBAC)
(
  use_certificate cluster/us-1.example.com/agent-us-us-1
  says 'agent us-1 of region us may not call DrainRegion' quoratectl regions drain eu
)

#@ When Bob leaves
quoratectl certs issue --dir cluster/ca support/pay/bob
as support-pay-bob rules get

#@ Check that all coordinators and agents have the same list
await says '^revocations *ok .*: 1 revoked' quoratectl doctor
says 'the identity support/pay/bob is revoked' as support-pay-bob rules get

#@ Then switch your applications
# settle AGENT TOKEN_FILE
settle() {
  http_status -X POST -H "Authorization: Bearer $(<"$2")" \
    "$1.example.com:8080/v1/settle?domain=shop&api_key=k1&estimate=5&actual=7"
}
for name in {us,eu}-{1,2}; do
  await says 200 settle $name new-token
  says 200 settle $name cluster/clients/client-token
done

#@ Agents log refusals
for name in {us,eu}-{1,2}; do
  await says 403 settle $name old-token
  says 200 settle $name cluster/clients/client-token
done

#@ ### A compromised key
# Only new connections prove that the new certificates work.
for name in c1 c2 c3; do
  on $name systemctl restart quorate-coordinator
  quoratectl cluster status --wait 1m
done
await_rules
await quoratectl doctor
cmp cluster/ca/revoked "$machines/c1/etc/revoked"
billing=cluster/billing
await says 200 http_status --cacert $billing/ca.crt --cert $billing/billing-system.crt \
  --key $billing/billing-system.key 'https://c1.example.com:7690/v1/events'

#@ END
for host in c{1,2,3}.example.com; do scp cluster/ca/revoked root@$host:/etc/quorate; done
await says 403 http_status --cacert $billing/ca.crt --cert $billing/billing-system.crt \
  --key $billing/billing-system.key 'https://c1.example.com:7690/v1/events'
as billing-system events
