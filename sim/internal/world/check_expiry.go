package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/ratecheck"
)

// This file sets temporary rate limits that have an end, and checks the promise Expiry.

var _ = activity(draw.ExpiringLimits, func(w *World) {
	w.removeExpiredLimits()
	w.often(6*quota.Second, func() {
		keys := w.rateKeys()
		if len(keys) == 0 { // a scenario can have only budgets
			return
		}
		k := draw.OneOf(w.rand, keys...)
		usual := int64(k.first.RequestsPerUnit)
		until := (w.wall() + w.between(quota.Second, 12*quota.Second)) / quota.Second
		w.count("temporary limits with an end")
		w.setLimit(k, int64(until), draw.OneOf(w.rand, 0, usual/2, 2*usual, 5*usual), false)
	})
})

func hasExpired(l ledger.KeyLimit, wall quota.Micros) bool {
	return l.Until > 0 && wall >= quota.Micros(l.Until)*quota.Second
}

// removeExpiredLimits does once a second what the leader does.
func (w *World) removeExpiredLimits() {
	config := w.truth.Current()
	lasts := func(l ledger.KeyLimit) bool { return !hasExpired(l, w.wall()) }
	if expired := slices.DeleteFunc(slices.Clone(config.Limits), lasts); len(expired) > 0 {
		w.propose(ledger.SetLimits{Config: config.Version, Remove: expired}, func() {})
	}
	w.loop.After(quota.Second, w.removeExpiredLimits)
}

// expiringLimit is a temporary limit of a configuration, whose end no agent's clock has shown yet.
type expiringLimit struct {
	ledger.KeyLimit
	config *ledger.Config
}

// expiredConfig is a configuration as an agent has had it after the end of a temporary limit.
type expiredConfig struct {
	rules  *rules.Set
	shares quota.Shares
}

func (w *World) noteExpiringLimits(config *ledger.Config) {
	for _, l := range config.Limits {
		if l.Until > 0 {
			w.expiring = append(w.expiring, expiringLimit{l, config})
		}
	}
}

// auditExpiries tells the rate checker of the limits that end when an agent's clock shows wall.
func (w *World) auditExpiries(wall quota.Micros) {
	w.expiring = slices.DeleteFunc(w.expiring, func(l expiringLimit) bool {
		if !hasExpired(l.KeyLimit, wall) {
			return false
		}
		after := rulesAt(l.config, wall)
		w.afterExpiry = append(w.afterExpiry, expiredConfig{after, l.config.Shares})
		w.rates.Expired(l.config.Version, l.Key, after)
		return true
	})
}

// largestPartAfterExpiry is largestPart for the limits that have followed temporary ones.
func (r *region) largestPartAfterExpiry(k quota.Key, agents int) (most quota.Capacity) {
	for _, config := range r.w.afterExpiry {
		if _, l := config.rules.LimitOf(k); l != nil && l.Whole { // a strict share grows only by the leader
			part := ratecheck.PartOf(l.Capacity, l.StandingShare(r.name, config.shares), agents)
			most = ratecheck.Higher(part, most)
		}
	}
	return most
}

// rulesAt returns the rules that a leader would make of a configuration by removing the expired limits.
func rulesAt(config *ledger.Config, wall quota.Micros) *rules.Set {
	var later ledger.Config
	later.Limits = slices.DeleteFunc(slices.Clone(config.Limits), func(l ledger.KeyLimit) bool {
		return hasExpired(l, wall)
	})
	return config.Rules().Documents().With(later.KeyLimits())
}

// checkExpiry checks that an agent decides a rate limit that is not strict by the number that applies at its own time.
func (a *agent) checkExpiry(c *caller, d *enforce.Decision) {
	w := a.region.w
	config := w.onlyConfigOf(c.config)
	if config == nil || !slices.ContainsFunc(config.Limits, func(l ledger.KeyLimit) bool { return l.Until > 0 }) {
		return
	}
	if a.enforcer.InForce().Version != c.config || d.Degraded && w.truth.Current() != config {
		return // other rules may have decided it
	}
	for i := range d.Statuses {
		l := d.Statuses[i].Limit
		if l == nil || !l.Whole || l.Override {
			continue
		}
		entries := c.req.Descriptors[i].Entries
		isRightAt := func(wall quota.Micros) bool {
			rule := rulesAt(config, wall).Match(c.req.Domain, entries)
			return rule != nil && slices.ContainsFunc(rule.Limits, func(want rules.Limit) bool {
				return want.Name == l.Name && want.Capacity == l.Capacity
			})
		}
		if !isRightAt(a.wall()) && (c.wall == 0 || !isRightAt(c.wall)) {
			w.violate("Expiry", "%s decides %v by %v, which does not apply at its time", a.name, entries, l)
		}
	}
}

// onlyConfigOf returns the configuration with a version, or nil unless there has been exactly one.
func (w *World) onlyConfigOf(version uint64) (found *ledger.Config) {
	for _, config := range w.audit.configs {
		if config.Version != version {
			continue
		}
		if found != nil {
			return nil
		}
		found = config
	}
	return found
}
