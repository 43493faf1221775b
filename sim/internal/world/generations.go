package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// checkGenerations checks that the next configuration neither revives a retired key nor changes a key's enforcement.
// Older clusters, overrides and restores do revive keys. It also checks that ordinary edits reset no rate limit.
func (w *World) checkGenerations(next *ledger.Config) {
	earlier := slices.DeleteFunc(slices.Clone(w.audit.configs), func(c *ledger.Config) bool {
		return c.Version < w.founded
	})
	if len(earlier) == 0 {
		return
	}
	last := earlier[len(earlier)-1]
	for _, k := range w.keys {
		w.checkKept(k, last, next)
	}
	for _, k := range w.rates.Keys() {
		l := rateIn(next, k)
		counts := func(c *ledger.Config) bool { return rateIn(c, k) != nil }
		if l == nil || !slices.ContainsFunc(earlier, counts) {
			continue
		}
		switch was := rateIn(last, k); {
		case was != nil && was.Enforcement == l.Enforcement:
		case hasGenerations(w.truth.Version()):
			w.violate("Anew", "configuration %d counts %s again, whose rate has ended", next.Version, k)
		default:
			w.count("rates that came back without a generation")
			w.audit.returned[k] = w.refilledAt(l)
		}
	}
}

// checkKept checks that a key keeps its generation if its rate keeps its name, its kind of window and its enforcement.
func (w *World) checkKept(k *key, last, next *ledger.Config) {
	was, _ := newKey(last.Rules(), k.Key)
	now, _ := newKey(next.Rules(), k.Key)
	if was == nil || now == nil || kindOf(was.first) != kindOf(now.first) {
		return
	}
	if rules.GenerationOf(was.key) != rules.GenerationOf(now.key) {
		w.violate("Anew", "configuration %d is an ordinary edit, and turns %s into %s", next.Version, was.key, now.key)
	}
}

// kind holds the properties of a limit that an ordinary edit preserves.
type kind struct {
	name           string
	enforcement    rules.Enforcement
	sliding, fixed quota.Micros
	isBudget       bool
}

func kindOf(l *rules.Limit) kind {
	k := kind{name: l.Name, enforcement: l.Enforcement, sliding: l.Window, isBudget: l.IsBudget()}
	if l.InFixedWindows() {
		k.fixed = l.Rate.Per
	}
	return k
}

// rateIn returns the rule's rate limit for a key, or nil.
func rateIn(c *ledger.Config, k quota.Key) *rules.Limit {
	if _, l := c.Rules().LimitOf(k); l != nil && !l.Override && !l.IsBudget() {
		return l
	}
	return nil
}
