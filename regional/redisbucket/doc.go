// Package redisbucket keeps a region's buckets and its state in the region's Redis. It implements
// the stores that packages enforce and uplink need. What the promise needs of Redis is in
// docs/internals/design.md. VOCABULARY.md defines the terms.
//
// A decision on rates and budgets costs one script call, in a cluster one for each partition that its keys are
// in. Decisions that arrive while the server works on others share the next call (see batchQueue). A
// script is a row of files in scripts/, which scripts.go lists, and the top of its last file too. Begin with take.lua,
// which says which script serves which request. The scripts compute the same as package bucket, to the micro-token;
// a test compares the two on random histories.
//
//	<prefix>state           hash: layout, incarnation, session, deadline, versions, and the claim (owner.go)
//	<prefix>config          the adopted configuration, as its adopter encoded it
//	<prefix>config:prev     the one before it
//	<prefix>b:{<key>}       string: "level at incarnation", and those of these fields that it needs:
//	                        |prefetched=tokens until
//	                        |limit=... and |peak=..., of a whole token bucket: see limit_change.lua
//	                        |lease=session epoch rate per burst surrendered released
//	                        (released is 2 while the lease of a sliding window is leaving)
//	                        |life=milliseconds that it lives after the session of its lease
//	                        |spent=tokens, of a fixed window
//	                        |log=..., of a sliding window: see sliding_window.lua
//	<prefix>leased          sorted set: the keys with leases, by session. Their records do not
//	                        expire; when the session is over they get the lifetime in life
//	<prefix>settled:...     hashes with a lifetime: the marks of settlements, see mark.go
//	<prefix>agents          sorted set with a lifetime: the region's agents, see roster.go
//	<prefix>sweeps          string with a lifetime: the last sweeps of budgets, see sweep_log.go
//	<prefix>waits:<digest>  string with a lifetime: the claim of the oldest waiting request, see claim.go
//	<prefix>denied:<digest> string with a lifetime: the cost that a key was denied, see denied_costs.go
//	<prefix>seen:<agent>    string with a lifetime, only on a server that hides its ids: see rollback_detector.go
//
// Behind one address that shards, <prefix> is followed by the hash tag {quorate}, and no name has
// other braces: see names.go.
//
// This is layout 3: see layout.go. A record that does not have this form harms no other key: see
// unreadable.go.
//
// A region's Redis is a single server, a primary that sentinels watch, or a
// cluster (see Schemes). The invariants hold for all of them:
//
//   - Every connection is identified before its first use. A replica is refused. If the run_id or
//     the replication id is not the one under which the data was written, a new incarnation begins.
//     A new replication id of a server that was never a replica does not count.
//     Where these ids are hidden, a new incarnation begins when an agent misses its own writes.
//     It keeps the counters of rate limits if the data is recent (kept_counters.go).
//   - A script is sent once. If the reply does not come, its rates count as spent, and its receipt says what it has
//     charged to budgets (abandoned_call.go). Only after NOSCRIPT, which means that nothing ran, it is sent again.
//   - Time is the server's TIME; no caller can pass one. If it is behind what the region has seen by
//     more than bucket.MaxBehind, a new incarnation begins at the time it shows. Up to a minute, it keeps the
//     counters.
//   - Every key that a script touches is passed in KEYS.
//   - The record counts prefetched tokens until they expire (prefetch.go of package bucket). When
//     requests share a call, one of them prefetches for all. If its caller has gone, these tokens
//     are lost.
//
// An open connection is checked every CheckEvery. Between two checks its server can be demoted,
// synchronised and promoted again. The scripts then run on data that lacks the writes that the other
// server never had.
//
// The data belongs to one quorate cluster (owner.go), and agents follow their address to a new primary (follow.go).
//
// # Budgets
//
// Limits of a day or more are counted in 64 lines (package usage), by the scripts budget_*.lua. They
// compute the same as allowance.Lines. A line outlives its incarnation: it keeps its usage, and gets a
// break from the coordinators if it is older than the books. Until that answer it admits nothing.
//
//	<line>                  <prefix>line:<shard>, in a cluster <prefix>{<tag>}line. A hash:
//	                        last, broke, sealed: ids of batches, 0 for none
//	                        lastNumber: what the books have numbered last
//	                        turn: which of the next two is open; the other is sealed, or absent
//	                        era: the batch whose answer was the latest break
//	                        leftovers: 1 while hints of earlier eras may remain
//	                        exceptions: how many there are; default:<class>: an allowance
//	                        mark: "at class class ", the usage.Mark of the last answer
//	                        answered: the incarnation and the server's run_id at the last answer
//	                        serial: the number of the open batch; brokeAt: the time of the latest break
//	                        lostWrites: 1 until the next batch, see lost_writes.go
//	<line>:0, <line>:1      hashes of entries. <key>: "net unbooked chosen at"; #1, #2...: the keys in the
//	                        order of their first charge; #count; #places, against usage.MaxOpen. From cluster
//	                        version 7 on, " requestTime first latest netted" follows, and from version 15 on perhaps
//	                        " plan". "<key>#%h<n>" has the holds that expire at its netted, and "<key>#%h-<time>" the
//	                        releases of sealed ones. A refund can have an entry
//	                        under usage.LateKey. "#r<start> <key>" is what such refunds free in the period with
//	                        that start, "#rb<start> <key>" what they may return to a balance,
//	                        and #refunds says that there are such fields. "#t<series>" has the
//	                        numbers of a series' tickets (usage.WriteID), and is numbered like a key. #log is
//	                        the charge log of a sealed batch. "#plans <key>" has usage from before a downgrade
//	<line>:log              string: the charge log of the open batch, see budget_log.go
//	<line>:view             string: a cache of the line for plain checks, see plain_view.lua
//	<line>:exceptions       sorted set: the keys with an allowance of their own, which is the score
//	<line>:hint:<key>       string with a lifetime: "era used lasts next at". It counts in its era only.
//	                        A customer's terms follow as " own limit burst balance anchor", and " start end"
//	                        if their period is not the rule's; then it lives for years. A key with logged
//	                        charges has a running total here instead: see budget_total.lua
//	<prefix>call:<id>:...   string with a lifetime: the receipt of a call that has charged budgets,
//	                        see abandoned_call.go
//	<prefix>carry-over      exists while records of leases hold usage of budgets, in a cluster in each
//	                        partition: see budget_carry_over.go
//
// Only the charge log needs rights that buckets do not, and it is optional. The other scripts do without:
// turns replace RENAME, numbered fields HGETALL, PEXPIRE 0 replaces DEL, and a default that ends becomes 0. A line that
// cannot be read is deleted and begins anew, and an entry counts as empty; either loses what it had not booked.
//
// The script that takes rates judges a request's budgets before it charges anything (budget_take.lua). A call reads
// each line and each entry once, and equal requests cost it as much as one. It returns hints as they are stored
// (budget_hint.go). A line whose exceptions were evicted begins anew after its next batch. Plain checks of
// local-first budgets have a faster script (plain_call.lua), and are billed from a log (budget_log.go).
//
// # Sentinels
//
// Every new connection asks the sentinels for the primary. If a primary is demoted, all connections
// to it are closed. The new primary begins a new incarnation, because it may lack the last writes
// that the old one acknowledged. While a network is cut in two, the old primary may go on beside the
// new one. The promise does not cover that (docs/guarantees.md); set min-replicas-to-write
// on the server against it.
//
// # Clusters
//
// A script reaches only the keys of one slot, and a decision needs the region's state and the bucket
// in one step. With everything in one slot, one node would do all the work. So a region has
// partitions, each with its own hash tag. There are 64, unless the URL says otherwise:
//
//	<prefix>{<tag>}state    as above, and node, of
//	<prefix>{<tag>}b:<key>  the buckets of the keys whose hash is that partition's: as
//	                        above, and two more fields:
//	                        |refunded=time of the last refund
//	                        |given=time when a request last gave tokens back
//	<prefix>{0}config...    the configuration, in partition 0 alone (its tag may be another number)
//
// With fewer partitions, their number follows the tag, and lines are numbered: <prefix>{<tag>}12:line:<shard>. Redis
// records that number (cluster_partition_record.go).
//
// Each partition has a copy of the region's state. The copies need no consensus:
//
//   - Each partition has an incarnation of its own. It ends when a replica has taken over, or when
//     its node has another run_id or replication id. It goes on when its slot moves (cluster_moves.go).
//     Every script compares the node (CLUSTER MYID). The ids are compared at every new connection
//     and by the periodic check.
//   - The region's incarnation is a hash of the partitions' incarnations. Every agent that reads the
//     partitions computes the same. No incarnation ever comes back.
//   - Before State returns, it seals every partition into the region's incarnation, by a
//     compare-and-set on `of`. Sealing ends the partition's session. Every other script names the
//     region's incarnation, and a partition that is sealed into another one refuses it. So when State
//     has returned a new incarnation, no partition uses, renews or applies a lease of the old one,
//     however late the message is. That is why an agent may name the old one as replaced.
//   - Renew and Drop write to all partitions. The region has a session only if all of them have the
//     same one. If a partition missed a write, the region may do less, never more.
//   - Adopt writes the configuration, then its version to every partition. When it returns, or when
//     State reports the version, no partition decides by an older one.
//   - Clocks of two nodes are never compared directly. State reads partition 0 before and after all
//     others, which gives a lower and an upper bound for the difference of each node's clock.
//     Deadlines are written with the lower bound, and times at which a refill began with the upper
//     one. If a bound changes by more than 250 ms, a clock has jumped, and the session is dropped.
//
// Each node has its own batch queue, which sends the calls of all its partitions in one pipeline (cluster_send.go). So
// a node that does not answer delays no requests for other nodes.
//
// In a cluster nothing is prefetched. A partition's incarnation may end while agents are connected
// to all other partitions and notice nothing. So when the region's next incarnation begins, nobody
// knows how long agents still use tokens that they prefetched from that partition.
//
// All limits of one descriptor are in one partition. A request with keys in several partitions
// charges them one after the other, and first those that are known to deny (cluster_take.go). If one denies,
// those before it are undone: budgets by a allowance.Stray, and rates by a refund. The
// refund (refund.lua) is refused if the incarnation, the configuration or the lease's epoch has
// changed, and it leaves out what the bucket gained only because it was charged. So the level and
// all open refunds together behave like one bucket of the same rate and burst, and the Bound holds.
// A refund goes ahead of later requests of the same agent, and nobody waits for it. A charge that
// cannot be refunded is lost, the safe side.
//
// A cluster has these costs. If a primary does not answer, the region's state cannot be read until a
// replica has taken over. So leases end with the session, while the other partitions go on with
// standing shares. While the keys of a partition's slot are on two nodes, its calls fail.
// A sync costs two small calls for each partition, and a poll one for each node (cluster_probe.go).
package redisbucket
