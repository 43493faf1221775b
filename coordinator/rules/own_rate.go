package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/typed"
)

// A customer's custom rate limit is a per-key limit (temporary.go), so it belongs to one descriptor, whereas their
// record belongs to a budget account. With a counter, one descriptor per plan maps to the same account. This file
// converts between the two, using the EntriesOf format for descriptors.

// RateText formats a per-key limit in the syntax of ParseRate, like 5000/minute.
func RateText(kl quota.KeyLimit) string { return Override{uint32(kl.Requests), kl.Per}.String() }

// ParseRate parses a rate like 5000/minute for a descriptor. The rule must have exactly one rate limit with that
// period.
func (r *Rule) ParseRate(descriptor, text string) (quota.KeyLimit, error) {
	n, period, err := typed.Rate(text)
	if err != nil {
		return quota.KeyLimit{}, fmt.Errorf("the rate %w", err)
	}
	var rates []string
	isBudget := false
	var found []quota.KeyLimit
	for i := range r.Limits {
		l := &r.Limits[i]
		if l.IsBudget() {
			isBudget = isBudget || l.Rate.Per.Duration() == period
			continue
		}
		rates = append(rates, l.String())
		if l.Rate.Per.Duration() == period {
			key := quota.Key(appendLimit([]byte(descriptor), l.KeyName()))
			found = append(found, quota.KeyLimit{Key: key, Requests: int64(n), Per: l.Rate.Per})
		}
	}
	switch {
	case len(rates) == 0 && isBudget:
		err = fmt.Errorf("the limit of the rule %s is a budget, because it lasts a day or longer; "+
			"set `limit` instead of `rate` (--limit %d)", quoted(r.ID), n)
	case len(rates) == 0:
		err = fmt.Errorf("the rule %s has no rate limit that %s could replace; add one, or set `limit` for a budget "+
			"(--limit)", quoted(r.ID), quoted(text))
	case len(found) == 0 && isBudget:
		err = fmt.Errorf("the rule %s has no rate limit with the period of %s; use the period of %s, "+
			"or set `limit` for the budget (--limit %d)", quoted(r.ID), quoted(text), strings.Join(rates, " or "), n)
	case len(found) == 0:
		err = fmt.Errorf("the rule %s has no rate limit with the period of %s; use the period of %s",
			quoted(r.ID), quoted(text), strings.Join(rates, " or "))
	case len(found) > 1:
		err = fmt.Errorf("the rule %s has several rate limits with the period of %s; give this customer a rule instead",
			quoted(r.ID), quoted(text))
	default:
		return found[0], nil
	}
	return quota.KeyLimit{}, err
}

// Documents returns the same rules without per-key limits.
func (s *Set) Documents() *Set { return s.With(nil) }

// DescriptorsOf returns the descriptors that can be charged to a budget account.
func (s *Set) DescriptorsOf(account quota.Key) (all []string) {
	if !strings.Contains(string(account), "##") {
		return []string{EntriesOf(account)}
	}
	_, l := s.BudgetOf(account)
	id, err := DecodeBudgetKey(account)
	if l == nil || err != nil {
		return nil
	}
	for _, r := range s.budgets.plans[l.class] {
		if entries, ok := r.entriesFor(id.entries()); ok {
			all = append(all, EntriesOf(r.withDigests(entries).SingleKey(id.Domain, entries, 0)))
		}
	}
	return all
}

// AccountsOf returns the budget accounts that a descriptor is charged to.
func (s *Set) AccountsOf(descriptor string) (all []quota.Key) {
	id, err := DecodeKey(quota.Key(descriptor))
	rule := s.counting(id.Domain, id.Parts)
	if err != nil || rule == nil {
		return nil
	}
	entries := id.entries()
	for _, i := range rule.budgetIndexes() {
		all = append(all, quota.Key(rule.withDigests(entries).AppendBudgetKey(nil, id.Domain, entries, i)))
	}
	return all
}

func (r *Rule) budgetIndexes() (all []int) {
	for i := range r.Limits {
		if r.Limits[i].IsBudget() {
			all = append(all, i)
		}
	}
	return all
}

// entries returns the parts in command-line form, with digests for hashed values.
func (d Identity) entries() []Entry {
	entries := make([]Entry, len(d.Parts))
	for i, p := range d.Parts {
		entries[i] = Entry{p.Key, p.Value}
		if p.Digest != "" {
			entries[i].Value += "=" + p.Digest
		}
	}
	return entries
}

// RateKeyNames returns the descriptor keys used by a domain's rate limits, in rule order.
func (s *Set) RateKeyNames(domain string) (names []string) {
	for _, r := range s.Rules() {
		if r.Domain != domain || len(r.budgetIndexes()) == len(r.Limits) {
			continue
		}
		for _, e := range r.Path() {
			if !slices.Contains(names, e.Key) {
				names = append(names, e.Key)
			}
		}
	}
	return names
}
