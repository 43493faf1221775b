#@ Here `eu` is gone
await grep 429 audit
says 'leader n1' quoratectl cluster step-down --to n1
await_agents 4
for name in eu-1 eu-2 c2; do on $name crash; done

#@ **1. Move its traffic to the other regions
evacuate_eu() { for name in eu-1 eu-2; do on $name touch evacuated; done; }
move_traffic_back() { for name in eu-1 eu-2; do on $name rm -f evacuated; done; }
# With automatic failback, a lost region gets traffic again as soon as its agents are ready.
evacuate_lost_eu() { if [[ $automatic_failback = false ]]; then evacuate_eu; fi; }
evacuate_lost_eu

#@ **2. See whether customers are denied
await says 'n2 .* is not responding to the leader' quoratectl doctor
await says 'quota held by eu' quoratectl doctor
await says '^agents *ok *2 agents' quoratectl doctor

#@ The removed region's tokens count as spent
await says 200 check us-1 needs-both-shares 70

#@ Start the region's Redis and coordinator
on c2 systemctl start quorate-coordinator

#@ Repeat `doctor` until
await_ready eu-1 eu-2
await_agents 4

#@ Now move the traffic back
move_traffic_back
await says 200 check eu-1 returned 1

#@ With two of three coordinators down
for name in c2 c3; do on $name hang; done
for name in eu-1 eu-2; do on $name crash; done
await says 'no leader' quoratectl cluster status --endpoints c1.example.com:7600 --timeout 2s

#@ **1. Move the traffic away from any region
evacuate_lost_eu

#@ **5. Empty the lost nodes
for name in c2 c3; do on $name crash; done # as systemd does when a service does not stop

#@ ## The leader crashes
says '^healthy: .* 3 voters' quoratectl cluster status --wait 1m
bring_back_eu() {
  quoratectl regions add eu
  for name in eu-1 eu-2; do on $name systemctl start quorate-agent; done
  await_ready eu-1 eu-2
  await_agents 4
  move_traffic_back
}
bring_back_eu

#@ For planned maintenance, first move
evacuate_eu

#@ like a lost region
bring_back_eu
