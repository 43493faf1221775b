package invoicecheck

import (
	"cmp"
	"maps"
	"slices"
)

const (
	// keptHolds is the number of times of expiry that the books keep apart.
	keptHolds = 16
	// expiresWithin is how long after its time a hold can outlast an expiry.
	expiresWithin = 60 * 1_000_000
)

// holdState is the auditor's record of a customer's holds.
type holdState struct {
	// sums has the holds less their releases.
	sums map[holdSum]bounds
	// apart is the holds under former names.
	apart int64
	// mayBeMerged is set once the books may have merged sums. Their holds can then last longer.
	mayBeMerged bool
}

// holdSum names the holds of one region with one time of expiry. region is as in Hold.
type holdSum struct {
	until  int64
	region string
}

// byExpiry returns the sums of all regions together, by their time of expiry.
func (h *holdState) byExpiry() map[int64]bounds {
	all := map[int64]bounds{}
	for name, sum := range h.sums {
		all[name.until] = bounds{all[name.until].least + sum.least, all[name.until].most + sum.most}
	}
	return all
}

// denyingHeld returns the range of the part of Statement.Held that counts for the event of a refusal. That is late
// usage in doubt, and not the estimates of running calls.
func (c *customerState) denyingHeld(s *Step) bounds {
	return bounds{most: min(s.After.Held, c.mostInDoubt(s))}
}

// checkHeld checks that each hold counts until its time or its release, and that nothing else does but late usage that
// is in doubt.
func (a *Auditor) checkHeld(c *customerState, s *Step) {
	h := &c.holds
	h.follow(s)
	want := bounds{most: c.mostInDoubt(s) + h.apart}
	for _, sum := range h.sums {
		want.most += max(0, sum.most)
	}
	for until, sum := range h.byExpiry() {
		if until > s.Now {
			want.least += max(0, sum.least)
		}
	}
	if s.After.Held > want.most && !h.mayBeMerged {
		a.fail("Hold", c, "%v are held, and at most %v should be", tokens(s.After.Held), tokens(want.most))
	}
	if s.After.Held < want.least && h.apart == 0 && !h.mayBeMerged {
		a.fail("Hold", c, "%v are held, and at least %v should be", tokens(s.After.Held), tokens(want.least))
	}
}

func (h *holdState) follow(s *Step) {
	if h.sums == nil {
		h.sums = map[holdSum]bounds{}
	}
	for _, hold := range s.HoldsApart {
		h.apart += max(hold.Net, -hold.Net)
	}
	releasesLast := func(x, y Hold) int { return cmp.Compare(y.Net, x.Net) }
	for _, hold := range slices.SortedFunc(slices.Values(s.Holds), releasesLast) {
		h.add(hold)
	}
	h.mayBeMerged = h.mayBeMerged || len(h.byExpiry()) > keptHolds
	if s.Expires {
		h.expire(s)
	}
}

func (h *holdState) expire(s *Step) {
	before := maps.Clone(h.sums)
	for name, sum := range before {
		_, mayBeOfAnyRegion := before[holdSum{until: name.until}]
		isAwaited := slices.Contains(s.Awaited, name.region) || mayBeOfAnyRegion && len(s.Awaited) > 0
		switch {
		case name.until <= s.Now-expiresWithin && !(s.IsStrict && isAwaited):
			delete(h.sums, name)
		case name.until <= s.Now:
			h.sums[name] = bounds{min(0, sum.least), max(0, sum.most)}
		}
	}
}

func (h *holdState) add(hold Hold) {
	if hold.Until == 0 { // it can have changed any of them
		for name, sum := range h.sums {
			h.sums[name] = bounds{sum.least + min(0, hold.Net), sum.most + max(0, hold.Net)}
		}
		return
	}
	name := holdSum{hold.Until, hold.Region}
	sum := h.sums[name]
	sum.least += hold.Net
	sum.most += hold.Net
	h.sums[name] = sum
	if sum == (bounds{}) {
		delete(h.sums, name)
	}
}
