package uplink

import (
	"cmp"
	"math/rand/v2"
	"slices"
)

// endpoints are the addresses of the coordinator's nodes, the one that was asked longest ago first.
// So a leader that fell silent is asked last: each time costs as long as an answer may take, and the
// others soon know who leads now.
type endpoints struct {
	order  []string
	leader string // as a follower has just said, empty when none
	asked  string // what next has returned last
	// down is the node that has failed last. It misses skips more turns, unless a follower names it.
	down  string
	skips int
}

// electionTurns is how often an agent may ask all other nodes while they elect a leader.
const electionTurns = 5

// newEndpoints begins with a random node, so that the agents of a region spread over all of them.
func newEndpoints(all []string) endpoints {
	first := rand.IntN(max(1, len(all)))
	return endpoints{order: slices.Concat(all[first:], all[:first])}
}

// next returns the address to ask now.
func (e *endpoints) next() string {
	if e.leader == "" && e.order[0] == e.down && e.skips > 0 {
		e.skips--
		e.putLast(e.down)
	}
	e.asked = cmp.Or(e.leader, e.order[0])
	e.leader = ""
	e.putLast(e.asked)
	return e.asked
}

// failed notes that the node which was asked last gave no answer.
func (e *endpoints) failed() {
	e.down = e.asked
	e.skips = electionTurns
}

func (e *endpoints) putLast(address string) {
	if i := slices.Index(e.order, address); i >= 0 {
		e.order = append(slices.Delete(e.order, i, i+1), address)
	}
}
