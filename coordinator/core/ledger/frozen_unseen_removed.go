package ledger

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Say a tenant's override of 3,000 an hour is removed, so that its users fall back to the general rule of 100. They may
// have spent the override's standing shares, which the ledger does not see. If the override is added again a minute
// later, it must not bring those tokens a second time.
//
// So the override's account of unseen keys follows them to the general rule, and stands for them there until the old
// limit has had time to refill. The other keys of the general rule keep their own account, and notice nothing.

// removedRule is the account of unseen keys of a rule that no longer exists, with the keys that the rule matched.
type removedRule struct {
	account *Account
	keys    rules.KeyGroup
}

// mayBeSpent reports whether the rule's tokens may be spent: some region still has the rule, or it has not refilled.
func (r removedRule) mayBeSpent(clock quota.Micros) bool {
	return r.account.hasRuleInUse() || !r.account.idle(clock)
}

// outlivesRule reports whether an account of unseen keys belongs to a removed rule, if its keys have the split s.
func (a *Account) outlivesRule(s *split) bool {
	if s.Orphaned || s.Only != "" || strings.HasPrefix(a.unseen, single("")) {
		return false
	}
	return a.unseen != s.limitID() && strings.HasSuffix(a.unseen, s.idOf(""))
}

// takesOver reports whether the account of a removed rule follows its keys to the split s.
func (t *splits) takesOver(s *split, u *Account) bool {
	return remembersRemovedRules(t.roster.version) && u.outlivesRule(s)
}

// hasRuleInUse reports whether some region may still count by the rule for whose unseen keys an account stands.
func (a *Account) hasRuleInUse() bool {
	return slices.ContainsFunc(a.split.counts, func(e counted) bool {
		return e.limit != nil && a.unseen == a.split.idOf(e.rule.ID)
	})
}

// indexRemoved rebuilds accountTable.removed. ids are sorted, and include the accounts of all removed rules.
func (t *accountTable) indexRemoved(ids []string) {
	t.removed = map[string][]removedRule{}
	for _, id := range ids {
		u := t.unseen[id]
		if u == nil || !u.outlivesRule(u.split) {
			continue
		}
		if !t.isObsolete(u) && !u.hasRuleInUse() {
			continue
		}
		successor := u.split.limitID()
		ruleID := strings.TrimSuffix(id, u.split.idOf(""))
		t.removed[successor] = append(t.removed[successor], removedRule{u, keysOfRule(ruleID, u.Key)})
	}
}

// keysOfRule returns a group with all keys of a rule, given its id and one of its keys. The id "api/tenant=acme|user"
// gives "api|tenant=acme|user*". A wildcard that ids and keys spell differently is widened to all values.
func keysOfRule(id string, sample quota.Key) rules.KeyGroup {
	_, path, _ := strings.Cut(id, "/")
	descriptors := strings.Split(path, "|")
	parts := strings.Split(rules.EntriesOf(sample), "|")
	for i, part := range parts[1:min(len(parts), len(descriptors)+1)] {
		_, value, hasValue := strings.Cut(descriptors[i], "=")
		switch {
		case hasValue && !strings.Contains(value, "*"):
		case hasValue && rules.KeyGroup(descriptors[i]).Has(part):
			parts[i+1] = descriptors[i]
		default:
			name, _, _ := strings.Cut(part, "=")
			parts[i+1] = name + "*"
		}
	}
	return rules.KeyGroup(strings.Join(parts, "|"))
}

// orRemoved returns u, the account of unseen keys of k's limit, unless k may still have spent tokens of a removed rule
// with a higher limit. Then it returns that rule's account. u may be nil.
func (t *accountTable) orRemoved(u *Account, k quota.Key, clock quota.Micros) *Account {
	if u == nil {
		return u
	}
	for _, r := range t.removed[u.unseen] {
		if r.keys.Has(rules.EntriesOf(k)) && r.account.peak() > u.peak() && r.mayBeSpent(clock) {
			u = r.account
		}
	}
	return u
}

// keepPeakOfRemoved keeps a later raise from bringing a new account the tokens of a removed rule again. orRemoved knows
// only the rule that took over most of its keys, but wildcards overlap: without "a*", the tenant "apex-trial" falls to
// "*-trial". A rule that may have gained keys is in doubt, so others need no search.
func (t *accountTable) keepPeakOfRemoved(a *Account, clock quota.Micros) {
	if clock >= a.aftermath.doubtUntil {
		return
	}
	entries := rules.EntriesOf(a.Key)
	limit := a.split.idOf("")
	for _, all := range t.removed {
		for _, r := range all {
			if r.keys.Has(entries) && r.account.split.idOf("") == limit && r.mayBeSpent(clock) {
				a.keepPeakOf(r.account)
			}
		}
	}
}

// keepPeakOf raises the account's high-water marks to those of u, so that a later raise does not add tokens that u has
// had. It leaves the level as it is.
func (a *Account) keepPeakOf(u *Account) {
	if !a.InFixedWindow() {
		a.aftermath.keep(u.peak())
		return
	}
	oldest := &a.Most[0]
	oldest.Limit = max(oldest.Limit, u.Most[0].Limit)
	oldest.Shares = max(oldest.Shares, u.Most[0].Shares)
}

// peak returns the highest burst whose tokens the keys of an account may have spent.
func (a *Account) peak() quota.Tokens { return max(a.aftermath.base, a.Most[0].Limit) }

// dropRefilled deletes the accounts of removed rules whose limits have refilled, so that such a rule returns full.
func (t *accountTable) dropRefilled(now moment) {
	for successor, all := range t.removed {
		t.removed[successor] = slices.DeleteFunc(all, func(r removedRule) bool {
			if r.account.hasRuleInUse() || !t.idle(r.account, now) {
				return false
			}
			t.uncount(r.account)
			delete(t.unseen, r.account.unseen)
			return true
		})
	}
}

// countDownRefill sets oldFill to the time that a removed rule's token bucket still needs to refill. It has to count
// down, because every edit moves the account's time, from which oldFill is measured.
func countDownRefill(u *Account, e splitChange) {
	m := &u.aftermath
	isUnaffected := m.oldFill == 0 && e.next.Rule == e.was.Rule && e.next.Limit.Burst >= e.was.Limit.Burst
	switch {
	case isUnaffected, u.split.algorithm != bucketPool{}:
	case !u.outlivesRule(e.next):
		m.oldFill = 0
	case !u.outlivesRule(e.was):
		m.oldFill = fillTime(e.was.Limit)
	default:
		m.oldFill = max(0, m.oldFill-(e.now.clock-u.at))
		m.noteFill(e)
	}
}
