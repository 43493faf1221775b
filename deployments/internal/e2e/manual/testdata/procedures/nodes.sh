#@ ## Add, remove and move nodes
revoke_everywhere reader/gone

#@ A removed node exits
follow_steps
says '5 voters, 2 more may fail' quoratectl cluster status --wait 1m
says 'reader/gone is revoked' as reader-gone rules get --endpoints c4.example.com:7600
for name in c4 c5; do on $name touch removed; done

#@ To move a node
follow_steps
says '3 voters, 1 more may fail' quoratectl cluster remove n4
await on c4 test -s status
rm -r cluster/c4.example.com
quoratectl init
follow_steps
quoratectl cluster status --wait 1m

#@ ## Start again without a backup
stop_load # a new cluster knows nothing of recent usage
sed -i '/^cluster_version:/d' "$machines"/c{1,2,3}/etc/coordinator.yaml
for name in c1 c2 c3; do on $name lose_disk; done

#@ END
await_rules
