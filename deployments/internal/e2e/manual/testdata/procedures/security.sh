#@ ## Roles (RBAC)
(
  use_certificate cluster/us-1.example.com/agent-us-us-1
  says 'agent us-1 of region us may not call DrainRegion' quoratectl regions drain eu
)

#@ The pipeline needs
cp cluster/ca/{operator-pay-ci.*,ca.crt} .

#@ The team can still read
quoratectl rules apply --prune pay.yaml
says 'domain: shop' quoratectl rules get # --prune has left it alone
as support-pay-bob customers set --domain pay customer=acme --rate 5000/minute
await says 'q=5000;' curl -si 'us-1.example.com:8080/v1/check?domain=pay&customer=acme'

#@ Back on your workstation
export QUORATE_TLS_CA=cluster/operator/ca.crt
use_certificate cluster/operator/operator-admin

#@ Check that every process has the list
await says '^revocations *ok .*: 1 revoked' quoratectl doctor
says 'the identity support/pay/bob is revoked' as support-pay-bob rules get

#@ ### A compromised key
cp cluster/ca/support-ann.crt cluster/ca/stolen.crt
cp cluster/ca/support-ann.key cluster/ca/stolen.key
as stolen rules get

#@ Copy the list to every machine, as above
distribute_revocations
await says 'is revoked' as stolen rules get
as support-ann rules get

#@ Run the printed commands.
follow_steps
cmp cluster/ca/agent-us-us-1.crt "$machines/us-1/etc/agent-us-us-1.crt"

#@ **3. Trust only the new CA
follow_steps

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

#@ an application still has the old token
for name in {us,eu}-{1,2}; do
  await says 403 settle $name old-token
  says 200 settle $name cluster/clients/client-token
done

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
