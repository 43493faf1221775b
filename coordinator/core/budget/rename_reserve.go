package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file keeps a renamed budget from being spent twice. A region charges a customer's old key until it has the new
// rules, and then the new key, the successor. Its store does not know that the two are related. So the allowances under
// all names must together fit into what is left (R7 in doc.go):
//
//	left 900  ≥  under the old name: eu 300, us 300, ap 0  +  under the new name: eu 0, us 0, ap 300
//
// If the rename merges the budgets of several plans into one counter, this is checked for each plan separately, against
// that plan's limit. Otherwise the defaults of a large plan would leave nothing to the customers of a small one. The
// price is that a customer who spends under the old names of two plans can exceed the limit.

// oldKey is a customer's key under an old name of the budget.
type oldKey struct {
	key quota.Key
	// classes are those under which regions may count the key. plans indexes rules.Lineage.Plans.
	classes []string
	plans   []int
}

// oldKeys holds all old keys of one account. The zero value has none.
type oldKeys struct {
	keys []oldKey
	// surplus has, for each plan, by how much its limit exceeds the customer's. With plans of 100 and 1,000, a customer of
	// the first has 0 and 900. So allowances under the large plan's old name count against them only beyond 900.
	surplus []quota.Tokens
}

// oldKeysOf returns the old keys of an account, or none if the regions hold nothing under any old name.
func (b *Books) oldKeysOf(k quota.Key, a *account) oldKeys {
	if !b.renames.mayBeHeld() {
		return oldKeys{}
	}
	return b.allOldKeysOf(k, a)
}

func (b *Books) allOldKeysOf(k quota.Key, a *account) (old oldKeys) {
	lineage := b.renames.lineages[a.limit.Class()]
	if lineage == nil {
		return old
	}
	old.keys = b.renames.cache.oldKeys.get(keyInLineage{k, lineage}, b.oldKeysByRules)
	plan := cmp.Or(a.safePlan(), a.limit.Burst)
	if !a.hasPlan() && a.ownLimit() != usage.None { // that limit holds under whichever plan they have
		plan = quota.MaxTokens
	}
	old.surplus = surplusAbove(plan, lineage)
	return old
}

func (b *Books) oldKeysByRules(k keyInLineage) (all []oldKey) {
	for i, key := range k.lineage.Keys(k.key) {
		if key == "" || b.limitOf(key) != nil { // another rule can have the name for this one customer
			continue
		}
		name := k.lineage.Names[i]
		classes := b.appendOlderClasses([]string{name.Class}, key)
		all = append(all, oldKey{key: key, classes: classes, plans: name.Plans})
	}
	return all
}

// surplusAbove returns the surplus of each plan over the plan limit chosen. The edit may have changed that number, so
// the customer's plan is taken to be the smallest one that is not below it.
func surplusAbove(chosen quota.Tokens, lineage *rules.Lineage) []quota.Tokens {
	own := slices.Max(lineage.Plans)
	for _, limit := range lineage.Plans {
		if limit >= chosen {
			own = min(own, limit)
		}
	}
	surplus := make([]quota.Tokens, len(lineage.Plans))
	for i, limit := range lineage.Plans {
		surplus[i] = max(0, limit-own)
	}
	return surplus
}

// byPlan sums amount over the old keys of each plan, and subtracts the plan's surplus.
func (old oldKeys) byPlan(amount func(oldKey) quota.Tokens) []quota.Tokens {
	return old.sumInto(make([]quota.Tokens, 0, 4), amount) // this is inlined, so the buffer is on the caller's stack
}

func (old oldKeys) sumInto(sums []quota.Tokens, amount func(oldKey) quota.Tokens) []quota.Tokens {
	for _, surplus := range old.surplus {
		sums = append(sums, -surplus)
	}
	for _, f := range old.keys {
		n := amount(f)
		for _, plan := range f.plans {
			sums[plan] = usage.Add(sums[plan], n)
		}
	}
	return sums
}

// reserved returns how much of the remaining budget is unavailable to the successor, if each old key ties up amount.
func (old oldKeys) reserved(amount func(oldKey) quota.Tokens) quota.Tokens {
	if len(old.keys) == 0 {
		return 0
	}
	return max(0, slices.Max(old.byPlan(amount)))
}

// reservedBeside is reserved, for only the plans of the old key f. It is negative if they have surplus to spare.
func (old oldKeys) reservedBeside(f oldKey, amount func(oldKey) quota.Tokens) quota.Tokens {
	sums := old.byPlan(amount)
	largest := -quota.MaxTokens
	for _, plan := range f.plans {
		largest = max(largest, sums[plan])
	}
	return largest
}

// heldOfOldKey returns what all regions hold of an old key.
func (b *Books) heldOfOldKey(f oldKey) quota.Tokens {
	return b.heldByOthers(nil, b.placeOf(f.key), f.classes)
}

// renamedKey is an old key together with its successor.
type renamedKey struct {
	oldKey
	successor quota.Key
	// account is a copy of the successor's account, and siblings are all its old keys, including this one.
	account  account
	siblings oldKeys
}

// surplus returns the smallest surplus among the plans of the old key.
func (s *renamedKey) surplus() quota.Tokens {
	return -s.siblings.reservedBeside(s.oldKey, func(oldKey) quota.Tokens { return 0 })
}

// renamedKeyOf resolves an old key of a renamed budget. It returns nil for any other key.
func (b *Books) renamedKeyOf(k quota.Key) *renamedKey {
	if len(b.renames.lineages) == 0 {
		return nil
	}
	successor := b.successorOf(k)
	if successor == "" {
		return nil
	}
	s := &renamedKey{successor: successor, account: b.peek(successor)}
	s.siblings = b.allOldKeysOf(successor, &s.account)
	for _, f := range s.siblings.keys {
		if f.key == k {
			s.oldKey = f
			return s
		}
	}
	return nil
}

// grantOldKey caps a proposed allowance for an old key at what the successor has left, less all other allowances under
// any name. It returns None if the default gives the same result.
func (b *Books) grantOldKey(r *region, s *renamedKey, proposed quota.Tokens) quota.Tokens {
	usual := r.lines[usage.ShardOf(s.key)].largestDefault(s.classes)
	if proposed == usage.None && usual <= 0 { // the region has given up the old name, and needs no headroom
		return usage.None
	}
	underSuccessor := b.heldByOthers(nil, b.placeOf(s.successor), b.classesOf(nil, s.successor, &s.account))
	underOldKeys := s.siblings.reservedBeside(s.oldKey, func(f oldKey) quota.Tokens {
		if f.key == s.key {
			return b.heldByOthers(r, b.placeOf(f.key), f.classes)
		}
		return b.heldOfOldKey(f)
	})
	headroom := max(0, s.account.grantableAt(&b.accountContext)-underSuccessor-underOldKeys)
	if proposed == usage.None {
		proposed = usual
	}
	if n := min(proposed, headroom); n != usual {
		return n
	}
	return usage.None
}

// openSuccessorOf opens the account of an old key's successor. That is needed while the old key has a per-key
// allowance, because for keys without an account only the old defaults are reserved.
func (b *Books) openSuccessorOf(k quota.Key) {
	if len(b.renames.lineages) == 0 {
		return
	}
	successor := b.successorOf(k)
	if successor == "" {
		return
	}
	isNew := b.account(successor) == nil
	if a := b.open(successor); isNew {
		b.behaviour.requireFitAfterEdit(b, a)
	}
}

// anyHasPerKey reports whether any region holds a per-key allowance for one of the old keys.
func (b *Books) anyHasPerKey(old oldKeys) bool {
	return slices.ContainsFunc(old.keys, func(f oldKey) bool { return b.hasPerKey(f.key) })
}
