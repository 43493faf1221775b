package billing

import (
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// rateHasNoEffect begins the reasons why an own rate does not count.
const rateHasNoEffect = "the custom rate has no effect: "

func isAboutRate(noEffect string) bool { return strings.HasPrefix(noEffect, rateHasNoEffect) }

// descriptors returns those that lead to the customer's account.
func (f foundCustomer) descriptors(c *ledger.Config) []string { return c.Rules().DescriptorsOf(f.Key) }

// rateOnlyCustomer returns the message for a customer without an account.
func rateOnlyCustomer(descriptor string) *quoratev1.Customer {
	o := whose(quota.Key(descriptor))
	return &quoratev1.Customer{Id: descriptor, Domain: o.domain, Keys: o.keys}
}

// showRate gives a message the own rates of the customer's descriptors. It returns why they have no effect.
func showRate(m *quoratev1.Customer, c *ledger.Config, descriptors []string) (warnings []string) {
	rates := ratesOf(c, descriptors)
	m.Rate = rateText(rates)
	m.RateKeys = nil
	if isAboutRate(m.GetNoEffect()) {
		m.NoEffect = ""
	}
	for _, l := range rates {
		m.RateKeys = whose(l.Key).keys
		if _, _, err := c.Rules().Replaced(l.KeyLimit); err != nil {
			warnings = append(warnings, rateHasNoEffect+strings.TrimPrefix(err.Error(), rules.ErrKeyLimit.Error()+": "))
		} else if c.Suspends(l) {
			warnings = append(warnings, rateHasNoEffect+"a temporary limit overrides it; remove that with quoratectl limits rm")
		}
	}
	if len(warnings) > 0 && m.GetNoEffect() == "" {
		m.NoEffect = warnings[0]
	}
	return warnings
}

// isOnRecord reports whether a budget of a descriptor has a record, which then shows the descriptor's own rate.
func isOnRecord(v View, descriptor string) bool {
	return slices.ContainsFunc(v.Ledger.Current().Rules().AccountsOf(descriptor), func(k quota.Key) bool {
		return v.Ledger.Books().Usage(k).Customer.Record != nil
	})
}

// addLooseRates adds the descriptors with an own rate and no record to the copies of some shards, as if they were
// accounts.
func addLooseRates(v View, shards [][]budget.Usage, first int, wanted func(budget.Usage) bool) {
	seen := map[quota.Key]bool{}
	for _, l := range v.Ledger.Current().Limits {
		u := budget.Usage{Key: quota.Key(rules.EntriesOf(l.Key))}
		i := budget.ShardOf(u.Key) - first
		if !l.IsOwnRate() || i < 0 || i >= len(shards) || !wanted(u) || seen[u.Key] {
			continue
		}
		seen[u.Key] = true
		isStranded := v.Ledger.Books().Usage(u.Key).Customer.Record != nil // such a record shows the rate, too
		if !isStranded && !isOnRecord(v, string(u.Key)) {
			shards[i] = append(shards[i], u)
		}
	}
}

// appendRateKeyNames appends the keys that only own rates have.
func appendRateKeyNames(names []string, c *ledger.Config, wanted func(budget.Usage) bool) []string {
	more := map[string]bool{}
	for _, l := range c.Limits {
		if !l.IsOwnRate() || !wanted(budget.Usage{Key: l.Key}) {
			continue
		}
		for name := range whose(l.Key).keys {
			if !slices.Contains(names, name) {
				more[name] = true
			}
		}
	}
	return append(names, slices.Sorted(maps.Keys(more))...)
}
