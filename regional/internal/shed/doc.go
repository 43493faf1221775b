// Package shed is an agent's admission control and load shedding. It starts only as many decisions as the agent and
// its Redis can finish quickly. Other requests wait here, before their Redis timeout starts, so that a backlog is not
// mistaken for a Redis outage. If a queue does not drain, its excess is shed: answered with ErrOverloaded.
//
//	gRPC ──► AdmissionQueue ──┐
//	                          ├── one permit each ──► [queue of a congested shard] ──► decision ──► Redis
//	HTTP ──► AdmissionQueue ──┘          ▲                         ▲                                  │
//	                                     └───────── Gate ──────────┴──── headroom in the next batch ──┘
//
// A permit lets one decision start. The Gate issues permits in scheduling rounds, which have nothing to
// do with a budget's Round. It issues no more than fit into the next Redis batch, and between rounds it waits at a
// Barrier until the CPU has caught up. So the slower of the two sets the pace, and there is no capacity to configure.
// Permits are not returned, so a request that goes on to wait for tokens holds up no other.
//
// A queue absorbs a burst, or a pause of Redis. It begins to shed when it is long and has not been empty for a second,
// as in CoDel, or for 100 ms if checks spend half of their timeout in it. It stops when it sheds less than about 5 %.
// An admitted check that cannot meet a short deadline also goes without a decision (late.go).
//
// VOCABULARY.md defines the project's own terms.
package shed
