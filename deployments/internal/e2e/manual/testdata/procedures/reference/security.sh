#@ END
# Only new connections prove that the new certificates work.
for name in c1 c2 c3; do
  on $name systemctl restart quorate-coordinator
  quoratectl cluster status --wait 1m
done
await_rules
await quoratectl doctor
cmp cluster/ca/revoked "$machines/c1/etc/revoked"

# The billing API takes the new certificate, and refuses it once its file is revoked.
billing=cluster/billing
read_events() {
  http_status --cacert $billing/ca.crt --cert $billing/billing-system.crt --key $billing/billing-system.key \
    'https://c1.example.com:7690/v1/events'
}
await says 200 read_events
quoratectl certs revoke --dir cluster/ca cluster/ca/billing-system.crt
quoratectl certs issue --dir cluster/ca billing/system --force
distribute_revocations
await says 403 read_events
as billing-system events
