// Package play runs a scenario of package scenario on real processes. A live.World gets the same
// demand, limits and faults as a run in virtual time. If a part of the scenario is not possible
// with real processes, the run is refused with the place in the file. Nothing is silently left out.
//
//	scenario ──► stage: times, rules, a World ──► live.World ──► tracks ──► Report
//	                 └──► conductor: faults ────────┘
//
// What each key of a scenario does to the processes:
//
//	network delay, jitter     the links of agents to coordinators
//	network loss, late        packets that TCP sends again later, links that pause for a while
//	network held              the part of connections that survive a cut; the others break
//	log commit, jitter        the links of coordinators to each other, half each way
//	clocks drift_ppm          the clocks that agents read; stores and coordinators read
//	                          this machine's, so nothing differs by more than is said
//	elect, elections          the leader is killed; at random also stopped or isolated
//	loyal                     an isolated leader that one region still reaches
//	cut, partitions           links that hold messages back, one way or both
//	reset, resets             a redis-server that is killed and started again
//	outage, outages           a redis-server that is stopped (SIGSTOP)
//	sentinel, failover        a primary that is killed; Sentinels promote its replica, and
//	                          agents learn of it from them
//	lost_replies              a connection to Redis that breaks instead of answering
//	kill, kills               kill -9 of an agent, which starts again
//	steps                     the clocks that an agent reads are set
//	edit, edits               the operator's calls
//
// Some faults are refused: frozen, because no scenario can stop this machine's clock; nonsense,
// because Raft takes proposals only from the leader; lost, unknown and duplicate, because Raft and
// TCP do not allow them.
//
// An event that is due before the healing happens even if it is late, and the healing waits for it.
//
// When everything has healed, every region must get its fair share after three TTLs. If one does
// not, it is measured again, at most twice, and the report says so: this machine may have been too
// busy. A scenario that does not heal by itself is healed at its end.
package play
