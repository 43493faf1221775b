package rules

import (
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// What a rule says about the customers who pay for a budget.

// maxThresholds bounds the list of notify_at, and maxPercent each of its numbers.
const maxThresholds, maxPercent = 8, 1000

// prepaidKeys are those of the block `quota` that have a meaning without a period.
var prepaidKeys = []string{
	"prepaid", "notify_at", "max_debt", "settle", "hits_per_request", "standing_share", "weights", "on_disconnect",
	"on_store_failure", "cold_start_wait", "was", "enforcement", "costs",
}

// Prepaid reports whether the budget has no period and no number: customers spend only their balances. It is a bucket without
// a refill otherwise.
func (l *Limit) Prepaid() bool { return l.prepaid }

// NotifyAt returns the percentages of a budget at which a customer's use is an event, in ascending order. Read only.
func (l *Limit) NotifyAt() []uint32 { return l.notifyAt }

// ForCustomer returns the budget with a customer's own number of requests. The burst stays the same multiple of it.
func (l *Limit) ForCustomer(requests quota.Tokens) Limit {
	own := l.allowing(uint32(requests / quota.Token))
	own.MaxDebt, own.Settle = l.MaxDebt, l.Settle
	return own
}

// IsFinal reports whether no record of a customer raises the number of a budget: an override has an account of its own, and 0 bans
// one of a counter's plans, or a single key.
func (l *Limit) IsFinal() bool {
	return l.Override || l.Burst <= 0 && !l.meter && (l.Counter != "" || l.temporary)
}

// prepay completes a limit with `prepaid: true`. unwanted are the keys that give it a period.
func (l *Limit) prepay(q strictyaml.Fields, unwanted ...field) {
	for _, f := range q {
		if !slices.Contains(prepaidKeys, f.Key) {
			unwanted = append(unwanted, f)
		}
	}
	for _, f := range unwanted {
		if f.Exists() {
			f.KeyProblem("%s cannot be used with `prepaid: true`; remove one of them. "+
				"A budget with a period can also have balances", f)
		}
	}
	l.Unit, l.Rate.Per, l.prepaid = UnitYear, UnitYear.Period(), true
	if l.OnDisconnect == OnDisconnectHold {
		q.Get("on_disconnect").Problem("`on_disconnect: hold` does not work with `prepaid: true`; use standing, " +
			"deny or allow")
	}
	l.check(q)
}

// notify reads the key `notify_at` of a limit that is complete otherwise.
func (b *builder) notify(f field, l *Limit) {
	if f = b.since(quota.CustomerVersion, f); !f.Exists() || l.Rate.Per == 0 {
		return
	}
	if !l.IsBudget() {
		f.KeyProblem("`notify_at` requires a period of a day or longer, without `shape` or `on_disconnect: hold`; remove it")
		return
	}
	items := []field{f}
	if f.Value.Value == "" { // no single number
		items = f.List()
	}
	if len(items) > maxThresholds {
		f.Problem("`notify_at` has %d thresholds, but the maximum is %d", len(items), maxThresholds)
		return
	}
	for _, item := range items {
		n, err := strconv.ParseUint(strings.TrimSpace(strings.TrimSuffix(item.Value.Value, "%")), 10, 32)
		if err != nil || n < 1 || n > maxPercent {
			item.Want("a whole percentage from 1% to 1000%, like 80%")
		}
		l.notifyAt = append(l.notifyAt, uint32(n))
	}
	slices.Sort(l.notifyAt)
	l.notifyAt = slices.Compact(l.notifyAt)
}
