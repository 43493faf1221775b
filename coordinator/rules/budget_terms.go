package rules

import (
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// This file handles the billing settings of a budget: prepaid balances, overage and notification thresholds.

// maxThresholds caps the length of notify_at, and maxPercent caps each threshold.
const maxThresholds, maxPercent = 8, 1000

// prepaidKeys are the `quota` fields that are valid for a prepaid budget.
var prepaidKeys = []string{
	"prepaid", "notify_at", "max_debt", "settle", "hits_per_request", "standing_share", "weights", "on_disconnect",
	"on_store_failure", "cold_start_wait", "was", "enforcement", "costs",
}

// Prepaid reports whether customers spend only from their balances, with no period or limit. In other respects a
// prepaid budget is a bucket that never refills.
func (l *Limit) Prepaid() bool { return l.prepaid }

// ServesOverage reports whether the budget has `overage: true`: what exceeds it is served, and counted for the invoice.
func (l *Limit) ServesOverage() bool { return l.overage }

// NeverDenies reports whether the limit only records usage, because it is a meter or serves overage.
func (l *Limit) NeverDenies() bool { return l.meter || l.overage }

// SoleName returns the `name` of a budget that is its rule's only limit. Name and the keys lack it. It is empty if
// a counter or an override names the budget, or if l is nil. It is for quorate's own use.
func (l *Limit) SoleName() string {
	if l == nil || l.Chosen() {
		return ""
	}
	return l.soleName
}

// IsTemporary reports whether the limit is a temporary one that replaces its rule's. It is for quorate's own use.
func (l *Limit) IsTemporary() bool { return l.temporary }

// NotifyAt returns the usage percentages that trigger an event, in ascending order. The caller must not modify the
// slice.
func (l *Limit) NotifyAt() []uint32 { return l.notifyAt }

// ForCustomer returns the budget with a customer's custom limit. The burst scales proportionally.
func (l *Limit) ForCustomer(requests quota.Tokens) Limit {
	custom := l.allowing(uint32(requests / quota.Token))
	custom.MaxDebt = l.MaxDebt
	custom.Settle = l.Settle
	return custom
}

// IsFinal reports whether a customer record cannot raise the budget's limit. This holds for an override, which has a
// separate account, and for a temporary limit of 0, which suspends a single key.
func (l *Limit) IsFinal() bool {
	return l.Override || l.Burst <= 0 && !l.NeverDenies() && l.temporary
}

// IsEmptyPlan reports whether the limit is a plan that includes nothing and has no overage, so that its customers spend
// only their balance or a custom limit. It is for quorate's own use.
func (l *Limit) IsEmptyPlan() bool { return l.Counter != "" && l.Burst <= 0 && !l.NeverDenies() }

// prepay finishes parsing a limit with `prepaid: true`. It rejects the unwanted fields, which would set a period.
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
	l.Unit = UnitYear
	l.Rate.Per = UnitYear.Period()
	l.prepaid = true
	if l.OnDisconnect == OnDisconnectHold {
		q.Get("on_disconnect").Problem("`on_disconnect: hold` does not work with `prepaid: true`; use standing, " +
			"deny or allow")
	}
	l.check(q)
}

// overage parses the `overage` field. The rest of the limit must already be parsed.
func (b *builder) overage(f field, l *Limit) {
	l.overage = b.since(quota.DefaultsVersion, f).Bool()
	switch {
	case !l.overage || l.Rate.Per == 0:
	case !l.IsBudget():
		f.KeyProblem("`overage` requires a period of a day or longer, without `shape` or `on_disconnect: hold`; remove it")
	case !l.InFixedWindows():
		f.KeyProblem("`overage` is billed by period, so it requires `algorithm: fixed_window`, without `burst` or " +
			"`max_debt`")
	}
}

// notify parses the `notify_at` field. The rest of the limit must already be parsed.
func (b *builder) notify(f field, l *Limit) {
	f = b.since(quota.CustomerVersion, f)
	if !f.Exists() || l.Rate.Per == 0 {
		return
	}
	if !l.IsBudget() {
		f.KeyProblem("`notify_at` requires a period of a day or longer, without `shape` or `on_disconnect: hold`; remove it")
		return
	}
	items := []field{f}
	if f.Value.Value == "" { // not a scalar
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
