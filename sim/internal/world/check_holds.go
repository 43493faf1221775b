package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
)

// The auditor takes from the log which regions an expiry has waited for. This check knows which region is silent, so it
// also finds a leader that waits for too many, or lets nothing expire.

var _ = activity(draw.ShortHolds, func(w *World) { w.atEnd(w.checkHoldsExpire) })

const (
	// holdIsBookedIn is how long a healthy region takes to report a hold.
	holdIsBookedIn = 2 * quota.Second
	// holdExpiresWithin is how long after hold_for the books may keep a hold, by their own clock.
	holdExpiresWithin = 15 * quota.Second
	// backlogIsAwaitedFor is how long after an absence a region's strict holds may still wait for its reports.
	backlogIsAwaitedFor = 65 * quota.Second
)

// checkHoldsExpire checks the promise Hold at the end of a healed run. A customer's calls crash in two regions, one of
// which is then silent for longer than holds last. Only its own hold stays, and only under a strict budget.
func (w *World) checkHoldsExpire() {
	if w.company == nil || len(w.regions) < 2 {
		return
	}
	if slices.ContainsFunc(w.regions, (*region).cannotReport) || len(w.audit.violations) > 0 {
		return
	}
	w.plan.Deadline = 0
	backlogsEnd := w.loop.Now() + backlogIsAwaitedFor
	silent, other := w.regions[0], w.regions[1]
	w.company.Abandon(companyRegion{silent}, 1)
	w.loop.Run(w.loop.Now() + holdIsBookedIn)
	before := w.company.Held()
	w.happen(Event{Kind: plan.Cut, Region: silent.name})
	w.company.Abandon(companyRegion{other}, 2)
	w.loop.Run(w.loop.Now() + holdIsBookedIn)

	// Other holds may be left from the run, and a customer who has nothing left gets none.
	hasBothHolds := before == quota.Token && w.company.Held() == 3*quota.Token
	if hasBothHolds && w.outlastHolds() {
		w.count("regions that are silent for longer than holds last")
		var want quota.Tokens
		if w.company.HoldsWait() {
			want = quota.Token
			for w.company.Held() > want && w.loop.Now() < backlogsEnd {
				w.loop.Run(w.loop.Now() + quota.Second)
			}
		}
		if held := w.company.Held(); held != want {
			w.violate("Hold", "while %s is silent, %v are held after their time, want %v", silent.name, held, want)
		}
	}
	w.happen(Event{Kind: plan.Mend, Region: silent.name})
	w.loop.Run(w.loop.Now() + 2*holdIsBookedIn)
}

// outlastHolds lets the holds so far become overdue. It reports false if the books' clock is too far behind for that.
func (w *World) outlastHolds() bool {
	lasts := quota.MicrosOf(w.holdFor()) + holdExpiresWithin
	latestAgent := w.wall() + max(0, slices.Max(skewsOf(w.regions)))
	overdueAt := max(latestAgent, w.truth.Books().Now()) + lasts
	for deadline := w.loop.Now() + 2*lasts; w.loop.Now() < deadline; {
		w.loop.Run(w.loop.Now() + quota.Second)
		if w.truth.Books().Now() >= overdueAt {
			return true
		}
	}
	return false
}
