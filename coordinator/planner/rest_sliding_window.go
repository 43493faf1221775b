package planner

import "github.com/quorate/quorate/coordinator/quota"

// All slots of a lost region count as used for a whole window, also the free ones. So a sliding window keeps slots in
// the pool even while requests come, as long as the regions need few of them.

// looksPerWindow is how often in a window a region at rest is asked which of its slots have become free.
const looksPerWindow = 8

// limitSlots lowers the goals to what the regions may keep. left is what all regions in reach can have.
func (p *slotPlan) limitSlots(left int64) {
	if !p.hasPeers() {
		return
	}
	surplus := left
	for _, s := range p.near {
		surplus -= p.neededSlots(s)
	}
	surplus = max(0, surplus)
	for _, s := range p.near {
		need := p.neededSlots(s)
		switch {
		case s.isEvacuated():
			s.most = 0
		case p.atRest:
			s.most = max(need+surplus/2, s.inUse+s.leastAtRest(need+surplus-s.inUse))
		default: // half of a small surplus would not carry the region's clients elsewhere
			s.most = need + max(surplus/2, need)
		}
		s.fair[burst] = min(s.fair[burst], s.most)
		s.goal[burst] = min(s.goal[burst], s.most)
	}
}

// neededSlots returns the slots of a region that are no surplus.
func (p *slotPlan) neededSlots(s *slots) int64 {
	need := max(s.inUse, s.floor()[burst])
	if p.atRest {
		return need
	}
	return max(need, s.fair[burst])
}

// hoards reports whether a region has so many slots more than it may keep that they are worth a recall.
func (p *slotPlan) hoards(s *slots) bool {
	if p.atRest || s.isEvacuated() {
		return s.slotLimit > s.most
	}
	return s.slotLimit-s.most >= tenth(p.scale.burst)
}

// watchSlots looks after a lease that becomes a hoard if its slots become free, or if requests slow down. No report
// asks for a plan then.
func (p *slotPlan) watchSlots(s *slots) {
	if !p.hasPeers() || s.demand == nil || s.slotLimit <= withHalfOfRest(s.floor()[burst], p.scale.burst) {
		return
	}
	if !p.atRest {
		p.lookAgainIn(restAge)
		return
	}
	every := max(quota.Second, p.limit.Window/looksPerWindow)
	if s.freed && s.unchangedFor >= every {
		p.assignSlots(s, s.slotLimit) // the confirmation says how many are in use
	}
	p.lookAgainIn(every)
}
