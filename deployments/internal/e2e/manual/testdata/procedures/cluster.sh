#@ Give the region a
quoratectl certs issue --dir cluster/ca reader/gone
quoratectl certs revoke --dir cluster/ca reader/gone
for host in {c1,c2,c3,us-1,us-2,eu-1,eu-2}.example.com; do scp cluster/ca/revoked root@$host:/etc/quorate; done

#@ In the copy of `agent.yaml`
start_redis ap
sed -i 's/\bus\b/ap/g' cluster/ap-1.example.com/agent.yaml

#@ ### Remove a region
await_ready ap-1
await says '^revocations *ok .*ap/ap-1.*: 1 revoked' quoratectl doctor
on ap-1 touch evacuated

#@ Here the machine `c3` is gone
cp -a cluster cluster-before
on c3 lose_disk

#@ **3. Start the new node
read_endpoints() { eval "$(grep '^export QUORATE_ENDPOINTS=' cluster/operator/ctl)"; }
read_endpoints

#@ Also give the new address
# Agents follow the new node without a restart, also if it leads.
says 'leader n6' quoratectl cluster step-down --to n6
await quoratectl doctor
# The rest of the page is about c3 again, whose initial_cluster does not list n6.
says 'leader n1' quoratectl cluster step-down --to n1
rm -r cluster
mv cluster-before cluster
read_endpoints
for host in c{1,2}.example.com; do scp cluster/$host/coordinator.yaml root@$host:/etc/quorate; done
on c3 systemctl start quorate-coordinator
on c6 touch removed
says '3 voters, 1 more may fail' quoratectl cluster replace n6 n3

#@ In each copy of `coordinator.yaml`
for i in 4 5; do
  config=cluster/c$i.example.com/coordinator.yaml
  sed -i -E "/^(node|grpc_advertise|tls_cert|tls_key):/s/1/$i/" $config
  echo "raft_advertise: c$i.example.com:7601" >>$config
done

#@ A removed node exits
says '5 voters, 2 more may fail' quoratectl cluster status --wait 1m
says 'reader/gone is revoked' as reader-gone rules get --endpoints c4.example.com:7600
for name in c4 c5; do on $name touch removed; done

#@ To move a node
says '3 voters, 1 more may fail' quoratectl cluster remove n4
await on c4 test -s status
quoratectl cluster status --wait 1m
old_pid=$(on c3 cat pid)

#@ Restart agents one at a time
test "$(on c3 cat pid)" != "$old_pid" # the loop has not ended early
quoratectl cluster status --wait 1m

#@ If all nodes are lost
touch stop-load # after a restore, recent usage can be spent again
wait $load
for name in c1 c2 c3; do on $name lose_disk; done

#@ Remove the `restore` setting
await_rules
says api_key quoratectl rules get
sed -i '/^restore:/d' "$machines"/c{1,2,3}/etc/coordinator.yaml

#@ **Without a backup**
for name in c1 c2 c3; do on $name lose_disk; done

#@ END
await_rules
