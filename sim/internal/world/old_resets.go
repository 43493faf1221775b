package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// oldResets tracks the keys to which tolerance.RemovedReset applies.
type oldResets struct {
	// renamed are the names that a reset has replaced before quota.FailoverVersion, while their keys have any reset.
	renamed []quota.Key
	// until is when the known issue stops applying to a name that is in use again.
	until map[quota.Key]quota.Micros
}

// explain reports whether the known issue can explain a violation. It adds tokens, but no rate or burst.
func (r *oldResets) explain(promise string, k quota.Key, now quota.Micros) bool {
	applies := slices.Contains(r.renamed, k) || now < r.until[k]
	return applies && (promise == "Tokens" || promise == "Bound")
}

// followResets notes the resets that a new configuration has made or removed.
func (w *World) followResets(next *ledger.Config) {
	r := &w.audit.resets
	isOlder := !tracksReplacedNames(w.truth.Version())
	var renamed []quota.Key
	for _, k := range w.rates.Keys() {
		l := rateIn(next, k)
		if l == nil || l.Whole {
			continue
		}
		isRenamed := rules.ResetOf(l.Renamed(rules.Renamed(k, 0))) > rules.ResetOf(k)
		wasRenamed := slices.Contains(r.renamed, k)
		switch {
		case isRenamed && (isOlder || wasRenamed):
			renamed = append(renamed, k)
		case wasRenamed:
			r.until[k] = w.refilledAt(l)
		}
	}
	r.renamed = renamed
}

// refilledAt returns when a limit that is spent now is full again in every region.
func (w *World) refilledAt(l *rules.Limit) quota.Micros {
	fills, _ := l.TimeTo(0, l.Burst)
	return w.loop.Now() + quota.MicrosOf(w.plan.Timing.WakeAfter) + max(fills, l.Rate.Per)
}
