package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file and the other frozen_unseen files are frozen: they are kept for older clusters and to replay old logs. From
// quota.StrictVersion on, the journal takes their place. They guess a key's past from one sample key for each rule, so
// a key that moves between overlapping or nested rules can get spent tokens again.
//
// A key is unseen until a region needs a lease of it: it has no account, and regions serve it from their standing
// shares. When it gets an account, the pool starts full. That would be wrong just after the standing shares have
// shrunk, say from 90 to 30 of a limit of 100. The pool's burst is 70 now, but the key may have spent 90 a moment ago,
// so the pool may start with only 10.
//
// So the ledger keeps a template account for each limit, which stands for all its unseen keys. The templates are in
// accountTable.unseen. A new account starts as a copy of its template, which the code calls a guess. No region ever has
// a lease of the template. Otherwise it is like any other account: when shares shrink, its pool gets their capacity
// without tokens, and then refills.
//
// A key with a per-key limit has a template of its own, which starts as a copy of its rule's. When that limit is
// removed, the template follows the key back to the rule, until it is full. The template of a new rule starts as a copy
// too, if another rule has counted its keys.

// openByGuess returns a new account for a key, with the pool level of its template. It does not store the account.
func (t *accountTable) openByGuess(k quota.Key, s *split, now moment) *Account {
	a := newAccount(k, s, "", now.clock)
	if u := t.orRemoved(t.unseenLike(a), k, now.clock); u != nil {
		if until := u.aftermath.doubtUntil; now.clock < until {
			a.aftermath.doubtUntil = until
		}
		s.algorithm.inherit(a, u, now)
		t.keepPeakOfRemoved(a, now.clock)
		t.capWhileMoving(a, now)
	}
	return a
}

// hasGuessedOverflow reports whether an account has at least the overflow of its template. Otherwise it must not be
// dropped, because reopening it from the template would create tokens.
func (t *accountTable) hasGuessedOverflow(a *Account, now moment) bool {
	u := t.unseenLike(a)
	if a.isForReset() {
		u = t.unseenOfKey(a)
	} else if u == a {
		u = t.unseen[a.split.limitID()]
	}
	if a.unseen == "" {
		u = t.orRemoved(u, a.Key, now.clock)
	}
	return u == nil || a.overflowAt(now) >= u.overflowAt(now)
}

// noteUnseenWindow records the fixed window of a new account in its template, if it is later than the template's. The
// ledger has no wall clock, so this is how it learns that a window has begun.
func (t *accountTable) noteUnseenWindow(a *Account) {
	if len(t.unseen) == 0 {
		return
	}
	if u := t.unseenLike(a); u != nil && a.Window > u.Window {
		t.uncount(u)
		u.Window, u.Least = a.Window, u.split.Sum.Burst
		t.count(u)
	}
}

// unseenLike returns the most specific template for an account's key: that of its reset, of its per-key limit, or of
// its rule. It returns nil if there is none.
func (t *accountTable) unseenLike(a *Account) *Account {
	if u := t.unseen[a.split.resetID(a.Key)]; u != nil {
		return u
	}
	return t.unseenOfKey(a)
}

// unseenOfKey is unseenLike, but ignores the template of a reset.
func (t *accountTable) unseenOfKey(a *Account) *Account {
	if u := t.unseen[a.split.idOf(single(rules.EntriesOf(a.Key)))]; u != nil {
		return u
	}
	return t.unseen[a.split.limitID()]
}

// resplitUnseen applies a change of the rules or shares to all templates, as resplit does to accounts. It also creates
// the templates of new limits, and drops those of removed limits once they have refilled.
func (t *accountTable) resplitUnseen(now moment, used bool) {
	t.dropRefilled(now)
	if !used {
		t.keepAllUnseen(now.clock)
	}
	var obsolete, removed []string
	for id, u := range t.unseen {
		var known counts
		if used { // otherwise keepUnseen may have given it another key
			known = u.split.counts
		}
		e := splitChange{u.split, t.splits.nextWith(u, known), now, used, t.version}
		t.uncount(u)
		doubtJoined(u, e)
		countDownRefill(u, e)
		u.pool().adopt(u, e)
		t.count(u)
		if t.isObsolete(u) {
			obsolete = append(obsolete, id)
		}
		if u.outlivesRule(u.split) {
			removed = append(removed, id)
		}
	}
	slices.Sort(obsolete) // whether one is idle can depend on another
	for _, id := range obsolete {
		if u := t.unseen[id]; t.idle(u, now) {
			t.uncount(u)
			delete(t.unseen, id)
		}
	}
	slices.Sort(removed)
	t.indexRemoved(removed)
}

// isObsolete reports whether all regions have stopped using the limit of a template.
func (t *accountTable) isObsolete(u *Account) bool {
	if u.isForReset() {
		return !u.hasCurrentName()
	}
	if u.Orphaned() {
		return true
	}
	return u.unseen != u.split.limitID() && !t.hadOwn(u.Key) && !u.hasRuleInUse()
}

// keepAllUnseen creates the missing templates, for the limits of rules and for per-key limits.
func (t *accountTable) keepAllUnseen(clock quota.Micros) {
	var sets []*rules.Set
	for _, c := range t.splits.roster.configs {
		sets = append(sets, c.Rules())
	}
	for _, rule := range sets[len(sets)-1].Rules() {
		for i := range rule.Limits {
			t.keepUnseen(rule.Sample(i, sets...), clock)
		}
	}
	for rule, i := range t.splits.roster.current().singleLimits {
		k := rule.Sample(i)
		if keepsUsageBeforeReset(t.version) && rules.ResetOf(k) > 0 {
			t.keepReset(k, clock)
			k = rules.Renamed(k, 0)
		}
		t.keepUnseen(k, clock)
	}
}

// keepUnseen creates the template of a limit, or updates its sample key. k is any key that the limit counts.
func (t *accountTable) keepUnseen(k quota.Key, clock quota.Micros) {
	s := t.splits.of(k)
	id := s.limitID()
	u := t.unseen[id]
	switch {
	case id == "":
		return
	case u == nil || rules.ResetOf(k) > rules.ResetOf(u.Key): // after a reset, the template starts full
		if u != nil {
			t.uncount(u)
		}
		u = newAccount(k, s, id, clock)
		switch was, counted := t.unseenBefore(s); {
		case rules.ResetOf(k) > 0:
		case was != nil:
			// The old split stays, because adopt needs it.
			own := *t.orRemoved(was, k, clock)
			own.Key, own.unseen = k, id
			u = &own
		case counted:
			doubt(u, clock)
		}
		t.unseen[id] = u
	case keepsSampleKeys(t.version) && s.Only == "" && t.splits.of(u.Key).limitID() == id:
		// k may come from a removed wildcard, whose limit and shares must not count for the other keys.
		return
	default:
		t.uncount(u)
		u.Key = k
	}
	t.count(u)
}

// unseenBefore returns the template that the keys of a new limit had until now, or nil. counted says that an earlier
// rule has counted these keys, so that they may have spent tokens.
func (t *accountTable) unseenBefore(s *split) (was *Account, counted bool) {
	if was = t.unseen[s.idOf(s.Rule)]; s.Only != "" && was != nil {
		return was, true
	}
	for _, e := range slices.Backward(s.counts[:len(s.counts)-1]) {
		if e.limit != nil {
			return t.unseen[s.idOf(e.rule.ID)], true
		}
	}
	return nil, false
}

// hadOwn reports whether some region may still use a per-key limit for k.
func (t *accountTable) hadOwn(k quota.Key) bool {
	_, all := t.splits.branch(k, nil)
	return slices.ContainsFunc(all, func(e counted) bool { return e.rule != nil && e.rule.Only != "" })
}
