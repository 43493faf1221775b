package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
)

// divide sets what every region should have. First each region gets a fair part of what it needs.
// The surplus is then divided in proportion to demand, except for a reserve for newcomers. Regions
// that are not reachable keep what they have.
func (t *division) divide() {
	left := t.total()
	for _, s := range t.allocations {
		if !s.reachable {
			s.fair = s.awakeShare().max(partOf(s.reserved()))
			s.goal = s.fair
			left = left.sub(s.fair)
		}
	}
	var winner *allocation
	if t.scale.dividesTokens {
		t.setBursts(left[burst])
	} else {
		t.setFair(burst, left[burst], nil)
		if winner = t.burstTurn(); winner != nil {
			t.setFair(burst, left[burst], winner)
		}
	}
	t.setFair(rate, left[rate], winner)

	t.lacksRate = slices.ContainsFunc(t.allocations, (*allocation).lacksRate)
	for dim, total := range left {
		t.addSurplus(dim, total-t.newcomerReserve(dim))
	}
}

// lacksRate reports whether the region's fair part is more than 1 % below the rate that it needs.
func (s *allocation) lacksRate() bool {
	return s.reachable && s.active && s.part[rate]-s.fair[rate] > s.part[rate]/100
}

// burstTurn returns the region whose turn it is to have a burst for its largest request, nil if
// all regions can have one. A bucket that is smaller than a request never admits it, so fair parts
// that are all too small would help nobody. Regions with more demand have more turns.
func (t *division) burstTurn() *allocation {
	total, tight := uint64(0), false
	for _, s := range t.allocations {
		if s.reachable && s.active && s.largestCost > 0 {
			total += uint64(max(s.part[rate], 1))
			tight = tight || s.largestCost > s.fair[burst]
		}
	}
	if !tight {
		return nil
	}
	turn := t.turn % total
	for _, s := range t.allocations {
		if s.reachable && s.active && s.largestCost > 0 {
			part := uint64(max(s.part[rate], 1))
			if turn < part {
				return s
			}
			turn -= part
		}
	}
	return nil
}

// turnLength returns how long a turn lasts: long enough to fill a bucket, and so long that the
// changes between turns cost little.
func turnLength(s scale) quota.Micros {
	return quota.Micros(min(max(2*s.fillTime, 4), 60) * float64(quota.Second))
}

// setFair sets the fair parts in one dimension. The winner of a turn comes first.
func (t *division) setFair(dim int, total int64, winner *allocation) {
	for i, n := range t.split(t.reachable(), total, func(s *allocation) fairshare.Claim {
		c := fairshare.Claim{Weight: s.weight, Floor: s.floor()[dim]}
		// Without a burst for its requests, a region cannot use any rate.
		waits := winner != nil && s != winner && s.largestCost > s.fair[burst]
		switch {
		case dim == rate && (s.fair[burst] <= 0 || waits):
		case s.active:
			c.Want = s.part[dim]
		case s.usedLately: // its share is enough
			c.Want = min(s.part[dim], partOf(s.reserved())[dim])
		case t.limit.Window > 0: // its slots in use cannot be recalled
			c.Want = s.inUse
		}
		if s == winner && dim == burst {
			c.Floor = max(c.Floor, min(s.largestCost, total-t.floors(dim, s)))
		}
		return c
	}) {
		s := t.reachable()[i]
		s.fair[dim], s.goal[dim] = n, n
	}
}

// floors returns the sum of what all reachable regions but one must keep.
func (t *division) floors(dim int, but *allocation) (sum int64) {
	for _, s := range t.reachable() {
		if s != but {
			sum += s.floor()[dim]
		}
	}
	return sum
}

// addSurplus raises the goals in one dimension. While some regions lack rate, only these get more.
// Their buckets are empty, so a larger burst there holds back no tokens.
func (t *division) addSurplus(dim int, total int64) {
	for i, n := range t.split(t.reachable(), total, func(s *allocation) fairshare.Claim {
		c := fairshare.Claim{Floor: s.goal[dim], Want: s.goal[dim]}
		if s.active && s.fair[burst] > 0 && (!t.lacksRate || s.lacksRate()) && (dim == rate || !t.scale.dividesTokens) {
			c.Want, c.Weight = max(c.Want, t.total()[dim]), max(s.part[rate], 1)
			if s.weight == 0 { // it is drained, so the others have the surplus
				c.Weight = 1
			}
		}
		return c
	}) {
		t.reachable()[i].goal[dim] = n
	}
}

// split divides a total among regions by their claims. The result is valid until the next split.
func (t *division) split(among []*allocation, total int64, claim func(*allocation) fairshare.Claim) []int64 {
	claims := make([]fairshare.Claim, 0, 8)
	for _, s := range among {
		c := claim(s)
		c.Rank = s.rank
		claims = append(claims, c)
	}
	t.parts = fairshare.Divide(t.parts[:0], total, claims)
	return t.parts
}

// shortage says, for rate and burst, whether regions lack more than the pool has and will soon get
// back.
type shortage struct {
	some [2]bool // anything: recall if it is worth an assignment
	much [2]bool // clearly: recall half a dead band or more
	must [2]bool // recall any excess, however small
}

// smallLackAge is how long a region that runs out of tokens has to wait for a change of its lease if
// it lacks only half a dead band.
const smallLackAge = 10 * quota.Second

func (s shortage) any() bool { return s.some[rate] || s.some[burst] }

func (t *division) shortage() (short shortage) {
	pool := t.pool
	debt := partOf(quota.Capacity{Rate: quota.Rate{Tokens: -pool.Rate.Tokens}, Burst: -pool.Burst})
	for dim, coming := range t.spare() {
		lack := max(debt[dim], 0)
		much, starved := lack, int64(0)
		for _, s := range t.allocations {
			owns, reserved := s.awakeShare()[dim], partOf(s.reserved())[dim]
			if need := max(s.fair[dim], owns) - reserved; need > 0 {
				lack += need
				band := t.deadBand(dim, s.fair[dim])
				short := s.low && (need >= tenth(s.fair[dim]) || s.unchangedFor >= smallLackAge && need >= max(1, band/2))
				if short || need >= 2*band || owns > reserved {
					much += need
				}
				if dim == rate && short && s.reachable && !s.inFlight() {
					starved = max(starved, need)
				}
			}
			if s.reachable && s.inFlight() {
				coming += reserved - partOf(s.arriving())[dim]
			}
		}
		short.some[dim], short.much[dim] = lack > coming, much > coming
		if starved > 0 {
			// If all others have a little too much, no single excess may be worth a recall. A small
			// region would then never get what it lacks.
			worth, little := t.recallable(dim)
			short.must[dim] = much-coming > worth && little >= starved/2
		}
	}
	short.some[burst] = short.some[burst] || t.lacksTokens
	short.must[burst] = short.must[burst] || t.lacksTokens
	for dim, must := range t.overcommitted() {
		short.must[dim] = short.must[dim] || must
		short.some[dim] = short.some[dim] || must
	}
	return short
}

// recallable returns what regions have above their goals: worth is what shrink recalls in a clear
// shortage, and little is the sum of excesses that are too small for that.
func (t *division) recallable(dim int) (worth, little int64) {
	for _, s := range t.allocations {
		if !s.assignable() || !s.canGive() {
			continue
		}
		cur := s.cur()[dim]
		switch excess := cur - s.goal[dim]; {
		case excess >= max(1, t.deadBand(dim, cur)/2):
			worth += excess
		case excess > 0:
			little += excess
		}
	}
	return worth, little
}

// overcommitted reports whether regions have more than the limit, or leave no room for the standing
// shares of the newest configuration. Assignments in flight count as confirmed. Then any excess is
// recalled, however small: a lowered limit is not in force before, and no region can adopt the
// configuration. A region that is not reachable needs no room yet, because it cannot adopt anything.
func (t *division) overcommitted() [2]bool {
	left := t.limit.Capacity
	for _, s := range t.allocations {
		held := s.reserved()
		if s.reachable {
			if s.inFlight() {
				held = s.arriving()
			}
			if !s.held || !s.canSleep {
				held = held.Max(s.nextShare)
			}
		}
		left = left.Sub(held)
	}
	return [2]bool{rate: left.Rate.Tokens < 0, burst: left.Burst < 0}
}

// deadBand returns the smallest change of n that is worth an assignment, a tenth of n and at least 0.5 % of the limit. Less is
// enough if a region runs out of tokens.
func (t *division) deadBand(dim int, n int64) int64 {
	return max(tenth(n), t.total()[dim]/200)
}

// tenth returns a tenth of n, at least 1. For a region that runs low, a change of a tenth is always worth an assignment:
// what is nothing of the limit can be all that the region needs.
func tenth(n int64) int64 { return max(1, 2*(n/20)) }

// newcomerReserve returns the 2 % of a limit that stay in the pool for newcomers while no region
// needs them.
func (t *division) newcomerReserve(dim int) int64 { return t.total()[dim] / 50 }
