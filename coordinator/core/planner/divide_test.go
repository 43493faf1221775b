package planner

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Where the largest requests of all regions do not fit into the burst together, the region that has been in line
// for longest gets a bucket that takes its own; the rate goes where it can be used.
func TestLargeRequestsTakeTurns(t *testing.T) {
	limit := quota.Limit{Capacity: of(100, 100)}
	wants := []float64{80, 15, 5}
	divided := func(longest int, largestCost int64) *division {
		div := &division{now: 60 * quota.Second, limit: limit, strategy: byRate(limit), pool: limit.Capacity}
		for i, w := range wants {
			d := &demand{lastRequest: div.now, inLineSince: div.now - quota.Second}
			if i == longest {
				d.inLineSince -= quota.Second
			}
			div.allocations = append(div.allocations, &allocation{
				region: &region{name: string(rune('a' + i))}, weight: 1, reachable: true, use: active, demand: d,
				wish: wish{part: part{int64(w * float64(quota.Token)), largestCost}, largestCost: largestCost},
			})
		}
		div.inReach = div.allocations
		(&ratePlan{division: div}).divide()
		return div
	}
	for longest := range wants {
		for i, s := range divided(longest, 90).allocations {
			if have := s.fair[burst] >= 90; have != (i == longest) {
				t.Errorf("region %d has waited longest, and region %d has a burst of %d", longest, i, s.fair[burst])
			}
			if i == longest && s.goal[rate] < s.part[rate] {
				t.Errorf("region %d has the burst and a rate of %v, less than it wants", i, quota.Tokens(s.goal[rate]))
			}
		}
	}
	if div := divided(0, 30); div.allocations[0].fair[burst] < 30 || div.allocations[1].fair[burst] < 30 || div.allocations[2].fair[burst] < 30 {
		t.Error("all requests fit, and somebody has no burst for its own")
	}
}

// of is so many tokens a second and a burst.
func of(rate float64, burst uint64) quota.Capacity {
	return quota.Capacity{Rate: quota.Rate{Tokens: quota.Tokens(rate * float64(quota.Token)), Per: quota.Second}, Burst: quota.Whole(burst)}
}

// member is a region of a key that is divided by hand. Without a lease it has not adopted any rules yet.
type member struct {
	region string
	weight int64
	lease  quota.Capacity
}

// dividing returns a key of which each region wants twice its lease. The regions got their leases under the first limit, and the
// second one is in force.
func dividing(t *testing.T, first, limit quota.Capacity, standing float64, regions ...member) *division {
	const key = "api|user=bob"
	d := &desk{t: t, l: ledger.New(), no: 1}
	must := func(ops ...ledger.Op) {
		if err := errors.Join(d.commit(ops...)...); err != nil {
			t.Fatal(err)
		}
	}
	var shares quota.Shares
	for _, m := range regions {
		shares = append(shares, quota.Share{Region: m.region, Weight: m.weight})
	}
	must(ledger.Found{Cluster: "test", Version: quota.NewestVersion, Shares: shares})
	for _, m := range regions {
		must(ledger.OpenSession{Region: m.region, Incarnation: m.region})
	}
	leased := slices.DeleteFunc(slices.Clone(regions), func(m member) bool { return m.lease.IsZero() })
	setRules := func(name string, c quota.Capacity) {
		must(ledger.SetRules{Sources: []quota.Source{{Name: name, Text: fmt.Sprintf(
			"domain: api\ndescriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: %d, quota: {burst: %d, standing_share: %g}}}]",
			c.Rate.Tokens.Floor(), c.Burst.Floor(), standing)}}})
		for _, m := range leased {
			must(ledger.Offer{Region: m.region, Version: d.l.Current().Version}, ledger.Adopted{Region: m.region, Version: d.l.Current().Version})
		}
	}
	setRules("first", first)
	setRules("second", first)                                                                          // the ledger keeps no share any more for regions that have missed the first rules
	slices.SortStableFunc(leased, func(a, b member) int { return int(a.lease.Burst - b.lease.Burst) }) // some may be smaller than their shares
	for _, m := range leased {
		session := d.l.Region(m.region).Session.ID
		must(ledger.Assign{Region: m.region, Session: session, Key: key, Lease: m.lease}, ledger.Confirm{Region: m.region, Session: session, Key: key, Epoch: 1})
	}
	setRules("third", limit)
	term := NewTerm(2, d.l, quota.DefaultTiming())
	div := new(workspace).newDivision(storeAwayAge, d.l, term, &entry{key: key})
	div.inReach = div.allocations
	for _, s := range div.allocations {
		if s.reachable = true; s.leased() {
			s.use, s.wish = active, wish{part: part{2 * s.cur()[rate], 2 * s.cur()[burst]}, low: true}
			s.demand = &demand{reportedAt: div.now} // its bucket is empty
		}
	}
	return div
}

// replan plans a key some times, and confirms each assignment.
func replan(t *division, times int) {
	for range times {
		p := &ratePlan{division: t}
		p.divide()
		leaseChanges{t, p}.plan(t.shortage())
		for _, s := range t.allocations {
			s.growth = part{}
			if s.inFlight() {
				t.confirm(s, quota.Applied{})
			}
		}
	}
}

// By weight, ap would get a burst of 1, and waste half of its rate.
func TestAScarceBurstIsDividedEquallyBeforeWeightsCount(t *testing.T) {
	for _, tt := range []struct{ limit, cost, want int64 }{
		{limit: 10, cost: 1, want: 5},
		{limit: 40, cost: 1, want: 8},
		{limit: 40, cost: 4, want: 20},
		{limit: 200, cost: 1, want: 20},
	} {
		limit := quota.Capacity{Rate: of(40, 1).Rate, Burst: quota.Whole(uint64(tt.limit))}
		div := dividing(t, limit, limit, 0, member{"ap", 1, of(4, 1)}, member{"eu", 9, of(36, 9)})
		for _, a := range div.allocations {
			a.part[burst] = tt.limit
			a.largestCost = tt.cost
		}
		(&ratePlan{division: div}).divide()
		ap := div.allocations[0]
		if ap.fair[burst] != tt.want || ap.fair[rate] != int64(4*quota.Token) {
			t.Errorf("%+v: ap has %v, want that burst and a tenth of the rate", tt, ap.fair)
		}
	}
}

// What a dead band leaves with everybody may be, in sum, what a region needs before it
// may adopt its share, or what a lowered limit has too little. That is recalled.
func TestRoomIsMadeThoughNobodyHasMuchTooMuch(t *testing.T) {
	for reason, div := range map[string]*division{
		"a region waits for its first configuration, whose share does not fit": dividing(t, of(20, 40), of(20, 40), 0.3,
			member{"ap", 3, of(7.332712, 14)}, member{"eu", 2, of(4.746772, 10)}, member{region: "sa", weight: 2}, member{"us", 3, of(7.125, 14)}),
		"it misses burst": dividing(t, of(1000, 1000), of(1000, 1000), 0.04,
			member{"ap", 1, of(320, 333)}, member{"eu", 1, of(320, 333)}, member{region: "sa", weight: 1}, member{"us", 1, of(320, 333)}),
		"a limit was lowered a little": dividing(t, of(1000, 1000), of(990, 990), 0.03,
			member{"ap", 1, of(334, 334)}, member{"eu", 1, of(333, 333)}, member{"us", 1, of(333, 333)}),
	} {
		if div.overcommitted() == [2]bool{} {
			t.Fatalf("%s: there is room already", reason)
		}
		replan(div, 5)
		if div.overcommitted() != [2]bool{} {
			t.Errorf("%s: the pool is still %v", reason, div.pool)
		}
	}
}

// What is free is kept for a share that does not fit yet, however much a busy region lacks.
func TestBusyRegionsDoNotTakeTheRoomOfOneThatJoins(t *testing.T) {
	div := dividing(t, of(200, 200), of(200, 200), 0.24, member{region: "ap", weight: 3}, member{"sa", 1, of(100, 100)}, member{"us", 3, of(82, 82)})
	joins := div.allocations[0]
	(&ratePlan{division: div}).divide()
	free := div.spare()
	for dim := range free {
		div.setGrowth(dim, free[dim])
	}
	if joins.growth != free {
		t.Errorf("%v is kept of %v that is free", joins.growth, free)
	}
}

// It may also be what a small region lacks for good (seed 303390): three regions have 4.8
// % too much, which is a third of the part of the fourth.
func TestASmallRegionIsNotShortOfWhatOthersHaveALittleTooMuch(t *testing.T) {
	div := dividing(t, of(60, 60), of(60, 60), 0.14,
		member{"ap", 1, of(4.988484, 7)}, member{"eu", 2, of(15.717576, 15)}, member{"sa", 3, of(23.576364, 23)}, member{"us", 2, of(15.717576, 15)})
	replan(div, 3)
	if have := div.allocations[0].holding.Lease.Rate.PerSecond(); have < 7.4 {
		t.Errorf("ap has %.2f a second, and 7.5 is its part", have)
	}
}
