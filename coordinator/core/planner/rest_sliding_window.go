package planner

import "github.com/quorate/quorate/coordinator/quota"

// When a region fails, all of its slots count as used for a whole window, including the free ones. A sliding window
// therefore keeps slots in the pool even under traffic, as long as the regions need few of them.

// pollsPerWindow is how many times per window a region at rest is polled for freed slots.
const pollsPerWindow = 8

// limitSlots caps the goals at what each region may keep. left is the total available to reachable regions.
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
			s.maxKept = 0
		case p.atRest:
			s.maxKept = max(need+surplus/2, s.inUse+s.minAtRest(need+surplus-s.inUse))
		default: // half of a small surplus would be too little for clients that fail over
			s.maxKept = need + max(surplus/2, need)
		}
		s.fair[burst] = min(s.fair[burst], s.maxKept)
		s.goal[burst] = min(s.goal[burst], s.maxKept)
	}
}

// neededSlots returns the number of a region's slots that are not surplus.
func (p *slotPlan) neededSlots(s *slots) int64 {
	need := max(s.inUse, s.floor()[burst])
	if p.atRest {
		return need
	}
	return max(need, s.fair[burst])
}

// hasExcess reports whether a region exceeds its cap by enough slots to justify a recall.
func (p *slotPlan) hasExcess(s *slots) bool {
	if p.atRest || s.isEvacuated() {
		return s.slotLimit > s.maxKept
	}
	return s.slotLimit-s.maxKept >= tenth(p.scale.burst)
}

// watchSlots schedules a check of a lease that becomes excessive if its slots free up or traffic slows. No report would
// trigger planning in those cases.
func (p *slotPlan) watchSlots(s *slots) {
	if !p.hasPeers() || s.demand == nil || s.slotLimit <= withHalfOfRest(s.floor()[burst], p.scale.burst) {
		return
	}
	if !p.atRest {
		p.replanWithin(restAge)
		return
	}
	interval := max(quota.Second, p.limit.Window/pollsPerWindow)
	if s.freed && s.unchangedFor >= interval {
		p.assignSlots(s, s.slotLimit) // the confirmation says how many are in use
	}
	p.replanWithin(interval)
}
