package billing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Descriptor is a user-supplied descriptor, together with the rule that it matches.
type Descriptor struct {
	Config ledger.Config
	Domain string
	// Entries are in the order of the rule.
	Entries []rules.Entry
	// Rule is nil if none matches.
	Rule *rules.Rule
}

// Find resolves user-supplied entries. It prefers the literal interpretation, and falls back to the first one (see
// rules.Set.Readings). It returns an error if no limit applies.
func Find(c ledger.Config, domain string, typed []rules.Entry) (Descriptor, error) {
	readings := c.Rules().Readings(domain, typed)
	exact := slices.IndexFunc(readings, func(reading []rules.Entry) bool { return slices.Equal(reading, typed) })
	k := Descriptor{Config: c, Domain: domain, Entries: readings[max(exact, 0)]}
	var trace []string
	k.Rule, trace = c.Rules().ExplainAnyOrder(domain, k.Entries)
	if k.Rule == nil {
		return k, fmt.Errorf("%w: no rule counts it: %s", rules.ErrKeyLimit, trace[len(trace)-1])
	}
	if len(k.Rule.Limits) == 0 {
		return k, fmt.Errorf("%w: the rule %s is unlimited", rules.ErrKeyLimit, k.Rule.ID)
	}
	return k, nil
}

// Overrides returns the budget keys of k's possible per-request overrides with the given period. 0 means any period.
func (k Descriptor) Overrides(period quota.Micros) (keys []quota.Key) {
	for _, unit := range []rules.Unit{rules.UnitDay, rules.UnitWeek, rules.UnitMonth, rules.UnitYear} {
		o, _ := rules.NewOverride(1, unit) // cannot fail for these units
		rule, limit, key := k.Config.Rules().Overridden(k.Domain, k.Entries, o)
		if limit == nil || !limit.IsBudget() || period != 0 && period != limit.Rate.Per {
			continue
		}
		if k.Rule != nil && len(k.Rule.Limits) > 0 { // the caller may have given digests
			key = quota.Key(rules.EntriesOf(k.Rule.Key(k.Domain, k.Entries, 0)))
		}
		_, key = rule.AsBudget(limit, key)
		keys = append(keys, key)
	}
	return keys
}

// Shown formats entries for display, redacting the values that their rule hashes.
func Shown(set *rules.Set, domain string, entries []rules.Entry) string {
	rule := set.Match(domain, entries)
	var parts []string
	for i, e := range entries {
		if rule != nil && rules.DigestIn(e.Value) == "" {
			e.Value = rule.Shown(i, e.Value)
		}
		parts = append(parts, e.String())
	}
	return strings.Join(parts, ", ")
}
