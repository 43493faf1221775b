package billing

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/rules"
)

// A key can have up to three readings: ip=2001:DB8::5 as typed, ip=2001:db8::5 as Envoy sends it, and ip=2001:db8::/64
// from client:ip. The coordinators cannot know which one requests use, so a custom rate is stored for all. The first
// reading is the owner, under which the rate is listed and exported. The others are its aliases, and have the owner's
// descriptor in Origin.Change, because the key of a hashed value does not tell what it was normalized from.
//
// Several keys can have the same alias. Like a temporary limit, a change to one customer takes it over. An import does
// not, so that importing an export changes nothing, in whatever order its rows are.

// ownerOf returns the descriptor that a custom rate is an alias of, or "".
func ownerOf(l ledger.KeyLimit) string {
	if !l.IsOwnRate() {
		return ""
	}
	return l.Origin.Change
}

// isAlias reports whether the rates of a descriptor only repeat those of their owner.
func isAlias(c *ledger.Config, rates []ledger.KeyLimit) bool {
	if len(rates) == 0 || ownerOf(rates[0]) == "" {
		return false
	}
	return rateText(c.OwnRates(ownerOf(rates[0]))) == rateText(rates)
}

// withOtherReadings returns k, followed by the other readings of the keys that it was found for.
func (k Descriptor) withOtherReadings(keys map[string]string) []Descriptor {
	if !k.hasLimits() { // the keys of a counter need those of a plan to match a rule
		plans := readingRates{descriptors: k.descriptors()}
		if len(plans.descriptors) > 0 {
			keys = withPlan(keys, plans.planOf(k))
		}
	}
	all := []Descriptor{k}
	for _, entries := range k.Config.Rules().Readings(k.Domain, rules.WithoutRanges(entriesOfKeys(keys)))[1:] {
		other, _ := Find(k.Config, k.Domain, entries) // parseRates reports a rule without limits
		all = append(all, other)
	}
	return all
}

// planOf returns the descriptor that a rate for k belongs to, or any if that is ambiguous.
func (r readingRates) planOf(k Descriptor) string {
	if descriptor, err := r.target(k); err == nil {
		return descriptor
	}
	return r.descriptors[0]
}

// withPlan returns keys with the additional ones of a descriptor.
func withPlan(keys map[string]string, descriptor string) map[string]string {
	all := rateOnlyCustomer(descriptor).GetKeys()
	maps.Copy(all, keys)
	return all
}

// addReading adds the change for one more reading, unless r covers it already.
func (r *rateChange) addReading(next readingRates) {
	covers := func(reading readingRates) bool { return slices.Contains(reading.descriptors, next.descriptors[0]) }
	switch {
	case len(r.descriptors) == 0:
		r.readingRates = next
	case !slices.ContainsFunc(r.readings(), covers):
		r.aliases = append(r.aliases, next)
	}
}

// addStoredAliases extends r to the aliases that the customer owns in c. It finds those that the request does not
// reveal, because it has a digest or an id. It takes time in the number of all custom rates.
func (r *rateChange) addStoredAliases(c *ledger.Config, text string) {
	r.addAliasesOf(c, r.descriptors, text)
}

func (r *rateChange) addAliasesOf(c *ledger.Config, owners []string, text string) {
	for i := range c.Limits {
		if c.Limits[i].Origin.Change == "" || !slices.Contains(owners, ownerOf(c.Limits[i])) {
			continue
		}
		descriptor := rules.EntriesOf(c.Limits[i].Key)
		alias := readingRates{descriptors: []string{descriptor}}
		if text != "" {
			alias.want, _ = parseRatesOf(c, descriptor, text) // if its rule cannot have the rate, the alias is removed
		}
		r.addReading(alias)
	}
}

// addOwner extends a removal to the owner and its other aliases, if the request names an alias.
func (r *rateChange) addOwner(c *ledger.Config) {
	if rates := ratesOf(c, r.descriptors); len(r.want) == 0 && isAlias(c, rates) {
		owner := []string{ownerOf(rates[0])}
		r.addReading(readingRates{descriptors: owner})
		r.addAliasesOf(c, owner, "")
	}
}

// listedAs returns the descriptor that has the customer's new rates.
func (r readingRates) listedAs() string {
	if len(r.want) == 0 {
		return r.descriptors[0]
	}
	return rules.EntriesOf(r.want[0].Key)
}

// foreignRates returns the rates that an alias has in c, unless they are this customer's.
func (r rateChange) foreignRates(c *ledger.Config, alias readingRates) []ledger.KeyLimit {
	rates := ratesOf(c, alias.descriptors)
	if len(rates) == 0 || slices.Contains(r.descriptors, ownerOf(rates[0])) {
		return nil
	}
	return rates
}

// describe says for a warning which requests have an alias.
func (r readingRates) describe() string {
	if r.isFromEnvoy {
		return "from Envoy, this key is " + shownDescriptor(r.listedAs())
	}
	return "from a source like client:ip or request:path, this key is " + shownDescriptor(r.listedAs())
}

// aliasWarnings says which other keys a change to one customer reaches.
func (r rateChange) aliasWarnings(c *ledger.Config) (warnings []string) {
	for _, alias := range r.aliases {
		switch foreign := r.foreignRates(c, alias); {
		case len(foreign) > 0 && alias.differs(c):
			warnings = append(warnings, alias.describe()+", which no longer has its custom rate limit of "+rateText(foreign))
		case len(alias.want) > 0:
			warnings = append(warnings, alias.describe()+", so the rate limit applies to that too")
		}
	}
	return warnings
}

// mismatchWarnings says which readings of the key have other rates than the customer.
func (r rateChange) mismatchWarnings(c *ledger.Config) (warnings []string) {
	own := rateText(ratesOf(c, r.descriptors))
	for _, alias := range r.aliases {
		if rates := ratesOf(c, alias.descriptors); rateText(rates) != own {
			warnings = append(warnings, fmt.Sprintf("%s, which has %s; `quoratectl customers set --rate` sets both",
				alias.describe(), describeRates(rates)))
		}
	}
	return warnings
}

func describeRates(rates []ledger.KeyLimit) string {
	if len(rates) == 0 {
		return "no custom rate limit"
	}
	return "the custom rate limit " + rateText(rates)
}

// dropTakenAliases removes the aliases from r that have another customer's rates, in c or from an earlier row.
func (rs *rateChanges) dropTakenAliases(c *ledger.Config, r *rateChange) {
	var free []readingRates
	for _, alias := range r.aliases {
		descriptor := alias.descriptors[0]
		taken, isTaken := rs.wanted[descriptor]
		if !isTaken {
			taken, isTaken = rs.aliased[descriptor]
		}
		if !isTaken {
			taken = r.foreignRates(c, alias)
			isTaken = len(taken) > 0
		}
		switch {
		case !isTaken:
			free = append(free, alias)
			if len(alias.want) > 0 {
				rs.aliased[descriptor] = alias.want
			}
		case !sameRates(taken, alias.want):
			r.warnings = append(r.warnings, fmt.Sprintf("%s, which keeps %s; add a row for that key to change it",
				alias.describe(), describeRates(taken)))
		}
	}
	r.aliases = free
}
