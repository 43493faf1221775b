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
	// sums has the holds less their releases, by their time of expiry.
	sums map[int64]bounds
	// apart is the holds under former names.
	apart int64
	// mayBeMerged is set once the books may have merged sums. Their holds can then last longer.
	mayBeMerged bool
}

// checkHeld checks that each hold counts until its time or its release, and that nothing else does but late usage that
// is in doubt.
func (a *Auditor) checkHeld(c *customerState, s *Step) {
	h := &c.holds
	h.follow(s)
	want := bounds{most: c.mostInDoubt(s) + h.apart}
	for until, sum := range h.sums {
		want.most += max(0, sum.most)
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
		h.sums = map[int64]bounds{}
	}
	for _, hold := range s.HoldsApart {
		h.apart += max(hold.Net, -hold.Net)
	}
	releasesLast := func(x, y Hold) int { return cmp.Compare(y.Net, x.Net) }
	for _, hold := range slices.SortedFunc(slices.Values(s.Holds), releasesLast) {
		h.add(hold)
	}
	h.mayBeMerged = h.mayBeMerged || len(h.sums) > keptHolds
	if !s.Expires {
		return
	}
	maps.DeleteFunc(h.sums, func(until int64, _ bounds) bool { return until <= s.Now-expiresWithin })
	for until, sum := range h.sums {
		if until <= s.Now {
			h.sums[until] = bounds{min(0, sum.least), max(0, sum.most)}
		}
	}
}

func (h *holdState) add(hold Hold) {
	if hold.Until == 0 { // it can have changed any of them
		for until, sum := range h.sums {
			h.sums[until] = bounds{sum.least + min(0, hold.Net), sum.most + max(0, hold.Net)}
		}
		return
	}
	sum := h.sums[hold.Until]
	sum.least += hold.Net
	sum.most += hold.Net
	h.sums[hold.Until] = sum
	if sum == (bounds{}) {
		delete(h.sums, hold.Until)
	}
}
