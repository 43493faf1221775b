package billing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
)

// maxAdvisedRules bounds the rules in one error. There is one for each plan, unless the keys name it.
const maxAdvisedRules = 3

// checkRatesAreNotBelow refuses a rate for a customer whose rate limits all count by a further key, and says which rule
// would give it to them. descriptors are the customer's own.
func (k Descriptor) checkRatesAreNotBelow(descriptors []string, text string) error {
	set := k.Config.Rules().Documents()
	hasRate := func(descriptor string) bool {
		rule := set.OnlyFor(descriptor)
		return rule != nil && slices.ContainsFunc(rule.Limits, func(l rules.Limit) bool { return !l.IsBudget() })
	}
	if text == "" || slices.ContainsFunc(descriptors, hasRate) {
		return nil
	}
	var advice []string
	var ids []string
	var wrongRate error
	for _, rule := range lint.RatesBelow(set, k.Domain, k.Entries) {
		rates, err := parseRatesOfRule(rule, text)
		wrongRate = cmp.Or(wrongRate, err)
		if err != nil || len(ids) == maxAdvisedRules {
			continue
		}
		ids = append(ids, rule.ID)
		if how := lint.AdviseRate(rule, k.Config.Sources, k.Entries, rates); how != "" {
			advice = append(advice, "\nto replace "+rule.ID+", "+how)
		}
	}
	if len(ids) == 0 {
		return wrongRate
	}
	return invalidf("the rate limit of %s counts each of this customer's keys, and a custom rate needs all keys of a "+
		"rule; set it for each key, or give the customer a rule for all of them%s",
		strings.Join(ids, " or "), strings.Join(advice, ""))
}

// parseRatesOfRule fails unless the rule has a rate limit for each period in the text.
func parseRatesOfRule(rule *rules.Rule, text string) (rates []quota.KeyLimit, err error) {
	descriptor := string(rules.Identity{Domain: rule.Domain, Parts: []rules.Part{{Key: rule.Path()[0].Key}}}.Key())
	for field := range strings.SplitSeq(text, rateSeparator) {
		rate, err := rule.ParseRate(descriptor, field)
		if err != nil {
			return nil, invalidf("%w", err)
		}
		rates = append(rates, rate)
	}
	return rates, nil
}
