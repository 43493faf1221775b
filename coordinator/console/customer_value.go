package console

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// holder is a key that has the searched value, like org=acme for "acme".
type holder struct {
	customer
	// accounts are the matching budgets and meters. There are none if the customer only has blocks or rate limits.
	accounts []*quoratev1.BudgetUsage
}

// keySearch is Server.activeKeys for one search by a user.
type keySearch func(find string) ([]*quoratev1.KeyActivity, error)

// newKeySearch returns a keySearch that asks the leader once for each text, because the answer is for all domains.
func (s *Server) newKeySearch(ctx context.Context) keySearch {
	var mu sync.Mutex
	answers := map[string]func() ([]*quoratev1.KeyActivity, error){}
	return func(find string) ([]*quoratev1.KeyActivity, error) {
		mu.Lock()
		if answers[find] == nil {
			answers[find] = sync.OnceValues(func() ([]*quoratev1.KeyActivity, error) { return s.activeKeys(ctx, find) })
		}
		answer := answers[find]
		mu.Unlock()
		return answer()
	}
}

// holdersOf returns the keys that have value in any of the domains. The value can also be a digest, as a list shows it.
func (s *Server) holdersOf(ctx context.Context, set *rules.Set, domains []string, value string) ([]holder, error) {
	holders, err := s.holdersOfExactly(ctx, set, domains, value)
	asDigest := "=" + strings.TrimLeft(value, "=")
	if err != nil || len(holders) > 0 || asDigest == value || rules.DigestIn(asDigest) == "" {
		return holders, err
	}
	return s.holdersOfExactly(ctx, set, domains, asDigest)
}

func (s *Server) holdersOfExactly(
	ctx context.Context, set *rules.Set, domains []string, value string,
) ([]holder, error) {
	search := s.newKeySearch(ctx)
	found, err := askEach(domains, func(domain string) ([]holder, error) {
		for _, spelled := range spellingsOf(set, domain, value) {
			accounts, _, err := s.accountsBelow(ctx, domain, []*quoratev1.Entry{{Value: spelled}})
			if err != nil && !isRefusal(err) { // a domain without budgets has no accounts
				return nil, err
			}
			if matches := groupByKey(domain, accounts, spelled); len(matches) > 0 {
				return matches, nil
			}
		}
		return s.findWithoutAccounts(ctx, set, search, domain, value)
	})
	return slices.Concat(found...), err
}

// spellingsOf returns the forms of value to search for. The case-folded form comes first, if any key of the domain
// ignores case.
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

// groupByKey groups accounts by the key that has value. A hashed value remains a digest.
func groupByKey(domain string, accounts []*quoratev1.BudgetUsage, value string) (all []holder) {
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

// findWithoutAccounts searches for value in blocks, custom rate limits, and recent requests and denials.
func (s *Server) findWithoutAccounts(
	ctx context.Context, set *rules.Set, search keySearch, domain, value string,
) ([]holder, error) {
	keys := slices.Sorted(maps.Keys(variableKeys(set, domain)))
	found, err := askEach(keys, func(key string) ([]holder, error) {
		c := customer{domain: domain, keys: map[string]string{key: shownValue(set, domain, key, value)}}
		return s.holderIfSeen(ctx, set, search, c, c.keys[key]) // the leader tracks few searches, so all keys share one
	})
	return slices.Concat(found...), err
}

// holderIfSeen returns the stored form of c, if they have a block, a custom rate limit, or recent requests or denials.
// Otherwise it returns the keys of a block that covers them, such as a range. find is as in ratesOf.
func (s *Server) holderIfSeen(
	ctx context.Context, set *rules.Set, search keySearch, c customer, find string,
) ([]holder, error) {
	all, blocks, err := s.lookUpWithoutAccounts(ctx, set, search, c, find)
	if stored, ok := all.formOf(set, c); ok {
		return []holder{{customer: stored}}, nil
	}
	if len(blocks) > 0 {
		return []holder{{customer: customerWith(c.domain, blocks[0].GetEntries())}}, nil
	}
	return nil, err
}

// shownCustomer is customerWith for typed entries, whose secrets it replaces by their digests.
func shownCustomer(set *rules.Set, domain string, entries []*quoratev1.Entry) customer {
	var shown []*quoratev1.Entry
	for _, e := range entries {
		shown = append(shown, &quoratev1.Entry{Key: e.GetKey(), Value: shownValue(set, domain, e.GetKey(), e.GetValue())})
	}
	return customerWith(domain, shown)
}

// shownValue returns value, or its digest if it is too long or a rule hashes this key.
func shownValue(set *rules.Set, domain, key, value string) string {
	if rules.DigestIn(value) != "" {
		return value
	}
	value = foldedValue(set, domain, key, value)
	if rules.IsTooLong(value) {
		return "=" + rules.Digest(value)
	}
	for _, rule := range set.Rules() {
		if rule.Domain != domain {
			continue
		}
		for depth, e := range rule.Path() {
			if e.Key == key && rule.Shown(depth, value) != value {
				return "=" + rules.Digest(value)
			}
		}
	}
	return value
}

// listed returns a search result that links to the only account, or else to the page that lists them all.
func (h holder) listed() listed {
	out := listed{Customer: h.query(), Text: h.String(), Where: h.domain, of: h.customer}
	switch {
	case len(h.accounts) == 1 && !h.accounts[0].GetOverride():
		return listedOf(h.domain, h.accounts[0])
	case len(h.accounts) == 0:
	default:
		out.Terms = fmt.Sprintf("in %s budgets and meters", number(float64(len(h.accounts))))
	}
	return out
}

// linkOfValue returns what a URL keeps of a search for a value: the stored form that its first holder has.
func linkOfValue(holders []holder) string {
	if len(holders) == 0 {
		return ""
	}
	if entries := holders[0].entries(); len(entries) == 1 {
		return entries[0].GetValue()
	}
	return holders[0].String()
}

// nobodyHasTheKeys is the message for keys without a stored form.
const nobodyHasTheKeys = "No customer has these keys: there is no record, usage or block for them. " +
	"Check the spelling, and separate pairs with a comma."

// nobodyHasTheValue is the message for a search without results. It does not repeat the value, which may be a secret.
const nobodyHasTheValue = "No customer has this value: there is no record, usage or block for it. " +
	"The search needs the whole value, and is case-sensitive."
