package world

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/draw"
)

// life resolves a key under the newest rules. If no rule matches, it returns k.
func (w *World) life(k *key) *key {
	config := w.truth.Current()
	if k.account != "" {
		return k
	}
	if k.lifeIn != config {
		k.lifeIn = config
		k.life, _ = newKey(config.Rules(), k.Key)
	}
	return cmp.Or(k.life, k)
}

// rateKeys returns the keys whose first limit is a rate, as the newest rules count them.
func (w *World) rateKeys() (keys []*key) {
	for _, k := range w.keys {
		if k.account == "" {
			keys = append(keys, w.life(k))
		}
	}
	return keys
}

// limitKey sets or removes a temporary limit for a random key.
func (w *World) limitKey() {
	k := w.life(draw.OneOf(w.rand, w.keys...))
	usual := int64(k.first.RequestsPerUnit)
	w.count("temporary limits")
	w.setLimit(k, 0, draw.OneOf(w.rand, 0, usual/2, max(0, usual-1), usual, 2*usual), w.rand.IntN(2) == 0)
}

// raise doubles the limit of the first key, or reverts that.
func (w *World) raise(double bool) {
	w.count("temporary limits")
	w.setLimit(w.keys[0], 0, 2*int64(w.keys[0].first.RequestsPerUnit), !double)
}

var _ = activity(draw.OwnRates, func(w *World) {
	w.often(6*quota.Second, func() {
		k := draw.OneOf(w.rand, w.rateKeys()...)
		usual := int64(k.first.RequestsPerUnit)
		w.count("own rates")
		w.setLimit(k, ledger.NoEnd, draw.OneOf(w.rand, 1+usual/2, 2*usual, 5*usual), w.rand.IntN(3) == 0)
	})
})

func (w *World) setLimit(k *key, until, requests int64, remove bool) {
	if k.first.Override {
		return
	}
	limit := quota.KeyLimit{Key: k.rule.SingleKey(k.Domain, k.Entries, 0), Per: k.first.Rate.Per, Requests: requests}
	one := []ledger.KeyLimit{{KeyLimit: limit, Until: until}}
	op := ledger.SetLimits{Set: one}
	if remove {
		op = ledger.SetLimits{Remove: one}
	}
	w.propose(op, func() {})
}

var _ = activity(draw.RateResets, func(w *World) { w.often(10*quota.Second, w.resetRate) })

// resetRate resets a key's usage, as package rpc does.
func (w *World) resetRate() {
	k := draw.OneOf(w.rand, w.rateKeys()...)
	if k.first.Override {
		return
	}
	version := w.truth.Current().Version
	reset := quota.KeyLimit{Key: rules.Renamed(w.current(k), 0), Reset: version + 1}
	op := ledger.SetLimits{Config: version, Set: []ledger.KeyLimit{{KeyLimit: reset}}}
	w.propose(op, func() { w.count("rates reset") })
}
