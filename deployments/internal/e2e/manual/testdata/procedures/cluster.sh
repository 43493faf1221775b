#@ Here the machine `c3` is gone
says 'leader n1' quoratectl cluster step-down --to n1
cp -a cluster cluster-before
on c3 lose_disk
await says 'not responding to the leader' quoratectl cluster status

#@ Run those commands.
follow_steps

#@ Give the new address to everybody
for name in c{1,2} {us,eu}-{1,2}; do grep -qF "${addresses[c6]}:" "$machines/$name"/etc/*.yaml; done
quoratectl doctor
# Agents follow the new node without a restart, also if it leads.
says 'leader n4' quoratectl cluster step-down --to n4
await quoratectl doctor
# The rest of the page is about c3 again, whose initial_cluster does not list n4.
says 'leader n1' quoratectl cluster step-down --to n1
rm -r cluster
mv cluster-before cluster
eval "$(grep '^export QUORATE_ENDPOINTS=' cluster/operator/ctl)"
for host in c{1,2}.example.com; do scp cluster/$host/coordinator.yaml root@$host:/etc/quorate; done
for host in {us,eu}-{1,2}.example.com; do scp cluster/$host/agent.yaml root@$host:/etc/quorate; done
on c3 systemctl start quorate-coordinator
on c6 touch removed
says '3 voters, 1 more may fail' quoratectl cluster replace n4 n3

#@ ## Rolling restarts
quoratectl cluster status --wait 1m
old_pid=$(on c3 cat pid)

#@ Restart the agents in the same way
test "$(on c3 cat pid)" != "$old_pid" # the loop has not ended early
quoratectl cluster status --wait 1m

#@ Here the region `ap` joins
revoke_everywhere reader/gone

#@ Follow those steps.
start_redis ap
follow_steps

#@ A few seconds later, the region is connected
await_ready ap-1
await says '^revocations *ok .*ap/ap-1.*: 1 revoked' quoratectl doctor
await_agents 5

#@ First move its traffic
on ap-1 touch evacuated

#@ If all coordinators have lost their disks
stop_load # after a restore, recent usage can be spent again
for name in c1 c2 c3; do on $name lose_disk; done

#@ Remove the `restore` line
await_rules
says api_key quoratectl rules get
