package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/ledgercheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// lowered returns by how much edits have lowered the limit of an account. Regions give that back
// only after the edit.
func (w *World) lowered(acct *ledger.Account) quota.Capacity {
	if w.rates == nil {
		return quota.Capacity{}
	}
	limit := acct.Limit().Capacity
	highest, _ := w.rates.Highest(acct.Key)
	return highest.In(limit.Rate.Per).Max(limit).Sub(limit)
}

// exceedsShare reports whether a lease is larger than its region's standing share by the newest rules.
func (w *World) exceedsShare(k quota.Key, h ledger.Holding) bool {
	config := w.truth.Current()
	_, l := config.Rules().LimitOf(k)
	if !h.Leased || l == nil {
		return h.Leased
	}
	return !l.StandingShare(h.Region, config.Shares).Covers(h.Lease.In(l.Rate.Per))
}

// checkRecalls runs every second, and bounds how long a connected region may take to apply a lowered limit.
func (w *World) checkRecalls() {
	for i, k := range w.keys[:min(len(w.keys), lookAt)] {
		t := w.audit.keys[i]
		acct := w.truth.Account(w.current(w.life(k)))
		if acct == nil || acct.InFixedWindow() || !ledgercheck.IsNegative(acct.Pool()) || w.lowered(acct).IsZero() {
			t.recalled = 0
			continue
		}
		w.checkRecall(acct, t)
	}
}

// checkRecall checks that connected regions promptly return capacity beyond a lowered limit. It pauses while an
// injected random assignment is in flight, because the planner may not know that the account exists.
func (w *World) checkRecall(acct *ledger.Account, t *tally) {
	madeUp := func(h ledger.Holding) bool {
		return h.Flight != nil && slices.ContainsFunc(w.leaders[len(w.leaders)-1].madeUp, func(a ledger.Assign) bool {
			return a.Key == acct.Key && a.Region == h.Region && a.Lease == h.Flight.Lease
		})
	}
	mustReturn := func(h ledger.Holding) bool {
		s := w.session(w.region(h.Region))
		return s != nil && !s.Silent && w.exceedsShare(acct.Key, h)
	}
	away := func(r *ledger.Region) bool { return r.Session == nil || r.Session.Silent }
	isExcused := slices.ContainsFunc(w.truth.Regions(), away) && !slices.ContainsFunc(acct.Holdings(), mustReturn)
	if isExcused || slices.ContainsFunc(acct.Holdings(), madeUp) {
		t.recalled = 0
		return
	}
	t.recalled++
	takes := tolerance.RecallTakes + acct.Limit().Window // slots are given back when they are free
	if t.recalled == int(takes/quota.Second) {
		w.violate("Liveness", "after a minute, regions still have more of %s than its lowered limit", acct.Key)
	}
}
