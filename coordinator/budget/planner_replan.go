package budget

import (
	"iter"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Reviews flag the keys whose allowances should change, and a line's next batch usually replans them all. But an edit
// can flag a whole shard. Then each batch takes one part of them, or none if its round has no capacity left.

// replans is a line's backlog of flagged keys.
type replans struct {
	// toReplan has the keys whose allowances the next batch would change.
	toReplan keys
	// postponed says that the last batch was planned without some of them. It took only those in part.
	postponed bool
	part      []quota.Key
	// nextPart is the key at which the next part begins, so that none starves.
	nextPart quota.Key
}

// chooseReplans decides which flagged keys a batch replans.
func (rs *replans) chooseReplans(b *Books, work *workload, shard int) {
	n := min(len(rs.toReplan), keysPerStep(b))
	allowed := n <= fewAccounts || work.mayPlan(shard, n*keyWeight(b))
	rs.postponed = !allowed || n < len(rs.toReplan)
	rs.part = nil
	if !allowed || !rs.postponed {
		return
	}
	sorted := slices.Sorted(maps.Keys(rs.toReplan)) // which keeps a customer's old and new keys together
	first, _ := slices.BinarySearch(sorted, rs.nextPart)
	sorted = slices.Concat(sorted[first:], sorted[:first])
	rs.part = sorted[:n]
	rs.nextPart = sorted[n]
}

// keysToReplan returns the keys to replan with a line's batch. Keys with pending wants are never postponed.
func (p *Planner) keysToReplan(planned *plannedLine, shard int) iter.Seq[quota.Key] {
	if !planned.postponed {
		return maps.Keys(planned.toReplan)
	}
	var chosen keys
	for k := range p.wanted[shard] {
		chosen.add(k)
	}
	for _, k := range planned.part {
		chosen.add(k)
	}
	return maps.Keys(chosen)
}

// takeReplanned removes and returns the flagged keys that the last batch has replanned.
func (rs *replans) takeReplanned() (done keys) {
	if !rs.postponed {
		done = rs.toReplan
		rs.toReplan = nil
	}
	for _, k := range rs.part {
		done.add(k)
		delete(rs.toReplan, k)
	}
	rs.part = nil
	return done
}
