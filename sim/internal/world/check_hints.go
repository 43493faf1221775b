package world

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The other checkers see a stale hint only if a request meets it. This one compares the state: what each region has
// stored of each account, with what the leader would tell it now.

// staleHint is a difference between a region's store and the books.
type staleHint struct {
	region string
	key    quota.Key
	what   string
	// isOverdue is set for usage that the store would have dropped by now, if its clock were not slow.
	isOverdue bool
}

// checkHints checks the promise Hints. It prolongs a run that ends while hints are on their way, for as long as a
// rollout may take.
func (w *World) checkHints() {
	if w.budgets == nil || w.budgets.check == nil || w.truth.Books() == nil {
		return
	}
	regions := slices.DeleteFunc(slices.Clone(w.regions), (*region).cannotReport)
	stale := w.staleHints(regions)
	ended := w.loop.Now()
	for len(stale) > 0 && w.loop.Now() < w.hintsDeadline(ended) {
		w.loop.Run(w.loop.Now() + quota.Second)
		stale = w.staleHints(slices.DeleteFunc(slices.Clone(regions), (*region).cannotReport))
	}
	for _, s := range stale {
		if s.isOverdue {
			w.tolerances.Apply(tolerance.SlowStoreClock, s.key)
			continue
		}
		w.violate("Hints", "%s has %s of %s", s.region, s.what, s.key)
	}
}

// hintsDeadline returns when the regions must have their hints, in a run that has ended at some time. Hints travel in
// the answers to committed batches, so the wait begins after the last stall of the log. That can end twice
// replog.LongestStall after the healing. Without a healing there may be no last stall.
func (w *World) hintsDeadline(ended quota.Micros) quota.Micros {
	from := ended
	if w.healed {
		from = max(from, w.log.StalledUntil())
	}
	return from + tolerance.RolloutTakes
}

// cannotReport reports whether a region lacks its store, its link, or a session in the store's present incarnation.
func (r *region) cannotReport() bool {
	session := r.w.session(r)
	return r.down || r.excuses.isCut || session == nil || session.Incarnation != r.store.State(r.time()).Incarnation
}

func (w *World) staleHints(regions []*region) (all []staleHint) {
	books := w.truth.Books()
	var keys []quota.Key
	for shard := range usage.Shards {
		for u := range books.Usages(shard) {
			if u.Counted != nil {
				keys = append(keys, u.Key)
			}
		}
	}
	slices.Sort(keys)
	for _, r := range regions {
		for _, a := range w.budgets.reader.Answer(0, books, r.name, &usage.Request{Lookups: keys}).Lookups {
			for _, want := range a.Hints {
				if what, isOverdue := r.lines.compareHint(want, books.Usage(want.Key)); what != "" {
					all = append(all, staleHint{r.name, want.Key, what, isOverdue})
				}
			}
		}
	}
	return all
}

// compareHint says how the store's hint of a key differs from that of the books, and is empty if it may stay as it is.
// For isOverdue, see staleHint.
func (l *lines) compareHint(want usage.Hint, u budget.Usage) (what string, isOverdue bool) {
	verdicts, _ := l.store.Judge(l.time(), []usage.Check{{Key: want.Key}})
	have := verdicts[0]
	if lastingTerms(have.Terms) != lastingTerms(want.Terms) {
		return fmt.Sprintf("the terms %+v instead of %+v", have.Terms, want.Terms), false
	}
	endsSoon := want.Lasts > 0 && want.Lasts < tolerance.HintClock(u.Counted.Rate.Per)
	if !u.Counted.IsLocalFirstBudget() || !u.Counted.InFixedWindows() || endsSoon {
		return "", false
	}
	booked := have.Used + have.AbovePlan - (have.Allowance - have.Room)
	total := want.Terms.Total(u.Limit)
	isNearlySpent := total-want.Used <= total/10
	isTooHigh := booked > want.Used && !l.overlong.Has(usage.ShardOf(want.Key))
	if isTooHigh || isNearlySpent && booked < want.Used {
		isOverdue = isTooHigh && have.Lasts > 0 && have.Lasts <= l.r.clockLag(have.Age)
		return fmt.Sprintf("the usage %v instead of %v", booked, want.Used), isOverdue
	}
	return "", false
}

// clockLag returns how far the store's clock falls behind the true time while it advances by d. It is 0 unless the
// clock is slow.
func (r *region) clockLag(d quota.Micros) quota.Micros {
	advancesInASecond := r.clock.Read(r.w.loop.Now()+quota.Second) - r.time()
	if advancesInASecond <= 0 || advancesInASecond >= quota.Second {
		return 0
	}
	return quota.Micros(float64(d) * float64(quota.Second-advancesInASecond) / float64(advancesInASecond))
}

// noteAge takes a response that arrives, and the age of the books' time in it. A hint says how long its usage lasts, so
// one that a skip of time has overtaken lasts that much too long. No message takes two minutes. resp may be nil.
func (l *lines) noteAge(resp *usage.Response, age quota.Micros) {
	if resp == nil || age < 120*quota.Second {
		return
	}
	for _, a := range resp.Answers {
		if slices.ContainsFunc(a.Hints, func(h usage.Hint) bool { return h.Used > 0 }) {
			l.overlong |= usage.Only(a.Shard)
		}
	}
}

// lastingTerms returns the part of some terms that may not lag behind usage or time.
func lastingTerms(t usage.Terms) usage.Terms {
	t.Balance = min(t.Balance, 1)
	t.Period = rules.Window{}
	return t
}
