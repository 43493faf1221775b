#@ Here `eu` is gone
await grep 429 audit
for name in eu-1 eu-2 c2; do on $name crash; done
# Until its agents have new rules, a region that was removed by force admits its old standing shares.
evacuate_eu() { for name in eu-1 eu-2; do on $name touch evacuated; done; }
move_traffic_back() { for name in eu-1 eu-2; do on $name rm evacuated; done; }
evacuate_eu
await says 'quota held by eu' quoratectl doctor

#@ **5. [Replace its coordinator]
await says 200 check us-1 needs-both-shares 70

#@ Start the region's Redis and coordinator
on c2 systemctl start quorate-coordinator

#@ Move the traffic back when
await_ready eu-1 eu-2
await quoratectl doctor
move_traffic_back
await says 200 check eu-1 returned 1

#@ With two of three coordinators down
for name in c2 c3; do on $name hang; done
for name in eu-1 eu-2; do on $name crash; done
evacuate_eu

#@ that is down too**
quoratectl regions rm eu --force --endpoints c1.example.com:7600
for name in c2 c3; do on $name crash; done # as systemd does when a service does not stop

#@ ## The leader crashes
says '^healthy: .* 3 voters' quoratectl cluster status --wait 1m
bring_back_eu() {
  quoratectl regions add eu
  for name in eu-1 eu-2; do on $name systemctl start quorate-agent; done
  await_ready eu-1 eu-2
  await quoratectl doctor
  move_traffic_back
}
bring_back_eu

#@ For planned maintenance, first move
evacuate_eu

#@ like a lost region
bring_back_eu
