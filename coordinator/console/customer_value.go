package console

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// holder is a key of a domain that has the value of a search, like org=acme for acme.
type holder struct {
	customer
	// accounts are those of its budgets and meters that were found. It has none if it is only blocked, or only has rates.
	accounts []*quoratev1.BudgetUsage
}

// holdersOf returns who has a value in these domains.
func (s *Server) holdersOf(ctx context.Context, set *rules.Set, domains []string, value string) ([]holder, error) {
	found, err := askEach(domains, func(domain string) ([]holder, error) {
		for _, spelled := range spellingsOf(set, domain, value) {
			accounts, _, err := s.below(ctx, domain, []*quoratev1.Entry{{Value: spelled}})
			if err != nil && !isRefusal(err) { // a domain without budgets has no accounts
				return nil, err
			}
			if holders := holdersAmong(domain, accounts, spelled); len(holders) > 0 {
				return holders, nil
			}
		}
		return s.holdersWithoutAccounts(ctx, set, domain, value)
	})
	return slices.Concat(found...), err
}

// spellingsOf returns a value, after its folded form if some key of the domain ignores case.
func spellingsOf(set *rules.Set, domain, value string) []string {
	for key := range variableKeys(set, domain) {
		if folded := foldedValue(set, domain, key, value); folded != value {
			return []string{folded, value}
		}
	}
	return []string{value}
}

func foldedValue(set *rules.Set, domain, key, value string) string {
	return set.Folded(domain, []rules.Entry{{Key: key, Value: value}})[0].Value
}

// holdersAmong groups accounts by the key that has the value. A hidden value stays a digest.
func holdersAmong(domain string, accounts []*quoratev1.BudgetUsage, value string) (all []holder) {
	for _, b := range accounts {
		for _, key := range slices.Sorted(maps.Keys(b.GetKeys())) {
			have := b.GetKeys()[key]
			if have != value && rules.DigestIn(have) != rules.Digest(value) {
				continue
			}
			i := slices.IndexFunc(all, func(h holder) bool { return h.keys[key] == have })
			if i < 0 {
				i = len(all)
				all = append(all, holder{customer: customer{domain: domain, keys: map[string]string{key: have}}})
			}
			all[i].accounts = append(all[i].accounts, b)
		}
	}
	return all
}

// holdersWithoutAccounts finds those who have the value in a block, in an own rate, or in a recent request or
// denial.
func (s *Server) holdersWithoutAccounts(ctx context.Context, set *rules.Set, domain, value string) ([]holder, error) {
	keys := slices.Sorted(maps.Keys(variableKeys(set, domain)))
	found, err := askEach(keys, func(key string) ([]holder, error) {
		c := customer{domain: domain, keys: map[string]string{key: shownValue(set, domain, key, value)}}
		blocks, err := s.blocks(ctx, domain, c.entries())
		if err != nil && !isRefusal(err) {
			return nil, err
		}
		// The leader follows only a few searches at a time, so all keys share one.
		rates, err := s.ratesOf(ctx, set, c, c.keys[key])
		denials, _ := s.denials(ctx, c) // the page says if they are not known
		if len(blocks)+len(denials) > 0 || slices.ContainsFunc(rates, rate.isSeen) {
			return []holder{{customer: c}}, nil
		}
		return nil, err
	})
	return slices.Concat(found...), err
}

// shownValue returns the digest of a value that a rule hides under this key, so that no address of a page has it.
func shownValue(set *rules.Set, domain, key, value string) string {
	value = foldedValue(set, domain, key, value)
	for _, rule := range set.Rules() {
		for depth, e := range rule.Path() {
			if rule.Domain == domain && e.Key == key && rule.Shown(depth, value) != value {
				return "=" + rules.Digest(value)
			}
		}
	}
	return value
}

// listed leads to the holder's only account, or else to the page that has them all.
func (h holder) listed() listed {
	out := listed{Customer: h.query(), Text: h.String(), Where: h.domain}
	switch {
	case len(h.accounts) == 1 && !h.accounts[0].GetOverride():
		return listedOf(h.domain, h.accounts[0])
	case len(h.accounts) == 0:
		out.Terms = "no budget usage"
	default:
		out.Terms = fmt.Sprintf("in %s budgets and meters", number(float64(len(h.accounts))))
	}
	return out
}

// nobodyHas is the answer to a search without a result.
func nobodyHas(value string) string {
	return "No customer has the value " + strconv.Quote(value) + ": there is no record, usage or block for it. " +
		"The search needs the whole value, and is case-sensitive."
}
