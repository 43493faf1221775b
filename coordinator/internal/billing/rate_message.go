package billing

import (
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// rateHasNoEffect is the prefix of all warnings about an ineffective custom rate.
const rateHasNoEffect = "the custom rate has no effect: "

func isRateWarning(noEffect string) bool { return strings.HasPrefix(noEffect, rateHasNoEffect) }

// descriptors returns the descriptors that map to the customer's account.
func (f foundCustomer) descriptors(c *ledger.Config) []string { return c.Rules().DescriptorsOf(f.Key) }

// rateOnlyCustomer returns the message for a customer without an account.
func rateOnlyCustomer(descriptor string) *quoratev1.Customer {
	o := decodeKey(quota.Key(descriptor))
	return &quoratev1.Customer{Id: descriptor, Domain: o.domain, Keys: o.keys}
}

// fillRate sets the customer's custom rates in m, and returns a warning for each one that has no effect.
func fillRate(m *quoratev1.Customer, c *ledger.Config, descriptors []string) (warnings []string) {
	rates := ratesOf(c, descriptors)
	m.Rate = rateText(rates)
	m.RateKeys = nil
	if isRateWarning(m.GetNoEffect()) {
		m.NoEffect = ""
	}
	for _, l := range rates {
		m.RateKeys = decodeKey(l.Key).keys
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

// rateEdit returns who set a customer's custom rates, or nil if that is unknown.
func rateEdit(c *ledger.Config, descriptors []string) *quoratev1.CustomerEdit {
	rates := ratesOf(c, descriptors)
	if len(rates) == 0 {
		return nil
	}
	origin := rates[0].Origin
	at, err := time.Parse(time.RFC3339, origin.Time)
	if err != nil { // releases before 0.10.0 stored no origin
		return nil
	}
	if !origin.Proven {
		origin.Who += NotProven
	}
	return &quoratev1.CustomerEdit{Time: timestamppb.New(at), Who: origin.Who, Reason: origin.Message}
}

// isOnRecord reports whether any of a descriptor's budgets has a record. If so, the custom rate is listed with it.
func isOnRecord(v View, descriptor string) bool {
	return slices.ContainsFunc(v.Ledger.Current().Rules().AccountsOf(descriptor), func(k quota.Key) bool {
		return v.Ledger.Books().Usage(k).Customer.Record != nil
	})
}

// addRateOnlyCustomers adds a placeholder account to the copied shards for each descriptor that has a custom rate but
// no record. It omits aliases.
func addRateOnlyCustomers(v View, shards [][]budget.Usage, first int, wanted func(budget.Usage) bool) {
	seen := map[quota.Key]bool{}
	for _, l := range v.Ledger.Current().Limits {
		u := budget.Usage{Key: quota.Key(rules.EntriesOf(l.Key))}
		i := usage.ShardOf(u.Key) - first
		if !l.IsOwnRate() || i < 0 || i >= len(shards) || !wanted(u) || seen[u.Key] {
			continue
		}
		seen[u.Key] = true
		if isAlias(v.Ledger.Current(), v.Ledger.Current().OwnRates(string(u.Key))) {
			continue
		}
		isStranded := v.Ledger.Books().Usage(u.Key).Customer.Record != nil // a stranded record also lists the rate
		if !isStranded && !isOnRecord(v, string(u.Key)) {
			shards[i] = append(shards[i], u)
		}
	}
}

// appendRateKeyNames appends the key names that occur only in custom rates.
func appendRateKeyNames(names []string, c *ledger.Config, wanted func(budget.Usage) bool) []string {
	extra := map[string]bool{}
	for _, l := range c.Limits {
		if !l.IsOwnRate() || !wanted(budget.Usage{Key: l.Key}) {
			continue
		}
		for name := range decodeKey(l.Key).keys {
			if !slices.Contains(names, name) {
				extra[name] = true
			}
		}
	}
	return append(names, slices.Sorted(maps.Keys(extra))...)
}
