package console

import (
	"context"
	"errors"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// People paste API keys into the search, in any spelling, and no parser can tell where the secret is: in
// "account=acme&api_key=sk-7f3a" it is part of the account's name. So if any rule hashes a value, no answer repeats
// typed text. The console looks for a request, a record or a block that has the typed keys, and shows the keys of
// that: their stored form. If there is none, the answer names no key, and the page's URL gets none.

// hasSecrets reports whether any rule hashes values. That is assumed if set is nil, because the rules are unavailable.
// All domains count, because a secret can be typed under the keys of the wrong one.
func hasSecrets(set *rules.Set) bool {
	return set == nil || slices.ContainsFunc(set.Rules(), func(rule *rules.Rule) bool {
		return slices.ContainsFunc(rule.Path(), func(e rules.Entry) bool { return set.Root(rule.Domain).Hides(e.Key) })
	})
}

// withoutTypedText replaces a refusal by the leader if it could quote a secret.
func withoutTypedText(set *rules.Set, err error) error {
	var refused refusal
	if errors.As(err, &refused) && refused.byLeader && hasSecrets(set) {
		return refusal{why: "the leader has refused this question. Its reason is not shown, because it could repeat " +
			"a secret; ask with quoratectl to see it"}
	}
	return err
}

// storedKeys has the keys of requests, records and blocks, as the leader has sent them. Typed text never enters it.
type storedKeys []map[string]string

// forms yields the stored form of typed keys from each element that has them all, apart from values that the rules
// name, such as a plan.
func (all storedKeys) forms(set *rules.Set, typed customer) iter.Seq[customer] {
	return func(yield func(customer) bool) {
		inRules := valuesInRules(set, typed)
		for _, keys := range all {
			found := typed.valuesAmong(set, keys)
			stored := customer{domain: typed.domain, keys: maps.Clone(inRules)}
			maps.Copy(stored.keys, found)
			if len(found) > 0 && len(stored.keys) == len(typed.keys) && !yield(stored) {
				return
			}
		}
	}
}

// formOf returns the first of forms.
func (all storedKeys) formOf(set *rules.Set, typed customer) (_ customer, ok bool) {
	for stored := range all.forms(set, typed) {
		return stored, true
	}
	return customer{}, false
}

func (all storedKeys) has(set *rules.Set, typed customer) bool {
	_, ok := all.formOf(set, typed)
	return ok
}

// hasExactly reports whether keys are in their stored form already, so that they can be shown as they are.
func (all storedKeys) hasExactly(set *rules.Set, c customer) bool {
	for stored := range all.forms(set, c) {
		if maps.Equal(stored.keys, c.keys) {
			return true
		}
	}
	return false
}

// valuesAmong returns those stored values that c has. A client under a `range` is stored with that range, like
// 10.9.1.1@10.9.0.0/16, and can be typed without it.
func (c customer) valuesAmong(set *rules.Set, stored map[string]string) map[string]string {
	found := map[string]string{}
	for key, value := range stored {
		withoutRange := rules.WithoutRanges([]rules.Entry{{Key: key, Value: value}})[0].Value
		for _, form := range []string{withoutRange, value} {
			if c.hasValue(set, key, form) {
				found[key] = form
			}
		}
	}
	return found
}

// hasValue reports whether c's typed value of a key is a stored one, or has its digest.
func (c customer) hasValue(set *rules.Set, key, stored string) bool {
	typed, ok := c.keys[key]
	if !ok {
		return false
	}
	folded := foldedValue(set, c.domain, key, typed)
	if digest := rules.DigestIn(stored); digest != "" {
		digests := []string{rules.DigestIn(rules.ShortDigest(typed)), rules.Digest(typed), rules.Digest(folded)}
		return slices.Contains(digests, digest)
	}
	return stored == typed || stored == folded
}

// valuesInRules returns the stored form of those typed values that the rules name.
func valuesInRules(set *rules.Set, typed customer) map[string]string {
	found := map[string]string{}
	for _, rule := range set.Rules() {
		for _, e := range rule.Path() {
			if rule.Domain == typed.domain && isFixed(e) && typed.hasValue(set, e.Key, e.Value) {
				found[e.Key] = shownValue(set, typed.domain, e.Key, e.Value)
			}
		}
	}
	return found
}

// customerOfKey decodes the key of a limit. An invalid one has no keys.
func customerOfKey(k quota.Key) customer {
	id, _ := rules.DecodeBudgetKey(k)
	var entries []*quoratev1.Entry
	for _, p := range id.Parts {
		entries = append(entries, &quoratev1.Entry{Key: p.Key, Value: strings.ToValidUTF8(valueOf(p), "�")})
	}
	return customerWith(id.Domain, entries)
}

// storedInExplanation returns the keys of the denials in an explanation, and of those limits that are in use. The other
// limits are made from the question.
func storedInExplanation(x *quoratev1.ExplainResponse) (all storedKeys) {
	for _, l := range x.GetLimits() {
		if l.GetAccountOpen() || len(l.GetTemporary()) > 0 || l.GetBudget().GetHeldMicrotokens() > 0 {
			all = append(all, customerOfKey(quota.Key(l.GetAccount().GetKey())).keys)
		}
	}
	for _, d := range x.GetDenials() {
		all = append(all, d.GetKeys())
	}
	return all
}

// storedInCustomer returns a customer's keys, if they are not merely those of the question.
func storedInCustomer(resp *quoratev1.GetCustomerResponse) storedKeys {
	if hasRecordOrUsage(resp) || resp.GetCustomer().GetRate() != "" {
		return storedKeys{resp.GetCustomer().GetKeys()}
	}
	return nil
}

func storedInAccounts(accounts []*quoratev1.BudgetUsage) (all storedKeys) {
	for _, b := range accounts {
		all = append(all, b.GetKeys())
	}
	return all
}

// lookUp adds to some stored keys what else the leader has of typed keys. It stops once it has their stored form.
func (s *Server) lookUp(ctx context.Context, set *rules.Set, typed customer, all storedKeys) (storedKeys, error) {
	if len(typed.keys) == 0 || all.has(set, typed) {
		return all, nil
	}
	owner := typed.owner(set)
	accounts, _, err := s.accountsBelow(ctx, typed.domain, owner.entries())
	if err != nil && !isRefusal(err) { // a domain without budgets has no accounts
		return all, err
	}
	all = append(all, storedInAccounts(accounts)...)
	if all.has(set, typed) {
		return all, nil
	}
	limits, err := s.temporaryLimits(ctx, typed.domain)
	if err != nil && !isRefusal(err) {
		return all, err
	}
	for _, t := range limits {
		all = append(all, customerOfKey(quota.Key(t.GetKeyLimit().GetKey())).keys)
	}
	if all.has(set, typed) {
		return all, nil
	}
	last := owner.entries()[len(owner.keys)-1]
	find := shownValue(set, typed.domain, last.GetKey(), last.GetValue())
	others, _, err := s.lookUpWithoutAccounts(ctx, set, s.newKeySearch(ctx), typed, find)
	return append(all, others...), err
}

// lookUpWithoutAccounts returns the keys of the blocks, denials, recent requests and custom rate limits that may be
// those of typed keys, and the blocks themselves. The leader searches recent requests for find.
func (s *Server) lookUpWithoutAccounts(
	ctx context.Context, set *rules.Set, search keySearch, typed customer, find string,
) (all storedKeys, blocks []*quoratev1.Block, err error) {
	blocks, err = s.blocks(ctx, typed.domain, typed.entries())
	if err != nil && !isRefusal(err) {
		return nil, nil, err
	}
	for _, b := range blocks {
		all = append(all, customerWith(typed.domain, b.GetEntries()).keys)
	}
	denials, _ := s.denials(ctx, typed) // the customer's page reports this error
	all = append(all, storedInExplanation(denials)...)
	active, err := search(find)
	for _, k := range active {
		if c := customerOfKey(quota.Key(k.GetKey())); c.domain == typed.domain {
			all = append(all, c.keys)
		}
	}
	if all.has(set, typed) {
		return all, blocks, nil
	}
	if err != nil || denials.GetNoKeyLimits() {
		return all, blocks, err
	}
	rates, err := s.explainRates(ctx, set, typed, nil)
	for _, r := range rates {
		if r.isCustom {
			all = append(all, customerOfKey(r.key).keys)
		}
	}
	return all, blocks, err
}
