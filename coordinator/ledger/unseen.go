package ledger

import (
	"iter"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A key has no account until a region needs a lease of it: the ledger has not seen it. Regions serve it
// from their standing shares. When it gets an account, the pool begins full. That would be wrong after
// standing shares have become smaller: the pool has their capacity now, but regions may have spent their
// tokens just before.
//
// So the ledger keeps one more account for each limit, which stands for all its unseen keys. A new account
// begins as a copy of it. No region ever has a lease of it. Otherwise it is like any other account: when
// shares become smaller, its pool gets their capacity without tokens, and then refills.
//
// A single key that has a limit of its own also has such an account of its own. It begins as a copy of that of
// the key's rule. When the limit is removed, it follows the key back to the rule, until it is full. The account of a new
// rule begins as a copy, too, if another rule has counted its keys.

// resplit gives every account its split anew, after the rules or the shares that regions may be using
// have changed. used is false if there is a new configuration. Then no region can have adopted shares that have
// become smaller, so their tokens are not spent.
func (l *Ledger) resplit(used bool) {
	l.limits = l.oldest()
	l.splits = newSplits(l)
	moved := map[*split]*split{}
	for _, a := range l.accounts {
		next := moved[a.split]
		if next == nil {
			next = l.splits.next(a)
			if used && !a.split.Override { // the same limits count all its keys, as before
				moved[a.split] = next
			}
		}
		if next.value != a.split.value {
			at, unused := a.at, a.sliding() > 0 && len(a.held) == 0 && a.Level(l.clock) >= max(a.Pool().Burst, 0)
			l.change(a, func() {
				if a.adopt(next, used); a.remembers() || unused {
					a.at = at // nobody has used the window because of an edit
				}
			})
		} else {
			a.split = next
		}
	}
	if !used {
		l.keepAllUnseen()
	}
	for _, u := range l.unseen {
		next := l.splits.next(u)
		l.checkKeys(u, next)
		if u.remembers() && next.value == u.split.value {
			u.split = next // it remembers the last change
		} else {
			if u.over(l.clock) { // every agent is in a window that began after that
				l.change(u, u.beginWindow)
			}
			at, shrinks := u.at, next.Sum.Burst+next.Excess < u.split.Sum.Burst+u.split.Excess
			l.change(u, func() {
				if u.adoptUnseen(next, used); u.remembers() && !shrinks {
					u.at = at // only what shares have lost has to be remembered
				}
			})
		}
	}
	for id, u := range l.unseen {
		if (u.Orphaned() || id != u.split.limitID() && !l.hadOwn(u.Key)) && l.Idle(u) {
			l.uncount(u)
			delete(l.unseen, id)
		}
	}
}

// keepAllUnseen makes sure that each limit has an account for its unseen keys.
func (l *Ledger) keepAllUnseen() {
	var sets []*rules.Set
	for _, c := range l.configs {
		sets = append(sets, c.Rules())
	}
	for _, rule := range l.current().Rules().Rules() {
		for i := range rule.Limits {
			l.keepUnseen(rule.Sample(i, sets...))
		}
	}
	for _, rule := range l.current().Rules().Single() {
		for i := range rule.Limits {
			l.keepUnseen(rule.Sample(i))
		}
	}
}

// keepUnseen makes sure that a limit has an account for its unseen keys. k is one of them.
func (l *Ledger) keepUnseen(k quota.Key) {
	t := l.splits.of(k)
	id := t.limitID()
	u := l.unseen[id]
	switch {
	case id == "":
		return
	case u == nil || rules.ResetOf(k) > rules.ResetOf(u.Key): // a reset forgives also what regions may have spent
		if u != nil {
			l.uncount(u)
		}
		u = l.newAccount(k, t, id)
		switch was, counted := l.unseenBefore(t); {
		case rules.ResetOf(k) > 0:
		case was != nil:
			// The old split stays, because adoptUnseen needs it.
			own := *was
			own.Key, own.unseen = k, id
			u = &own
		case counted:
			u.doubt(l.clock)
		}
		l.unseen[id] = u
	default:
		l.uncount(u)
		u.Key = k
	}
	l.count(u)
}

// unseenBefore returns the account that stood for the keys of a new limit until now, nil if there is none. counted says that
// an older rule counts them.
func (l *Ledger) unseenBefore(t *split) (was *Account, counted bool) {
	if was = l.unseen[t.idOf(t.Rule)]; t.Only != "" && was != nil {
		return was, true
	}
	for _, e := range slices.Backward(t.counts[:len(t.counts)-1]) {
		if e.limit != nil {
			return l.unseen[t.idOf(e.rule.ID)], true
		}
	}
	return nil, false
}

// hadOwn reports whether some region may still use a limit of its own for a key.
func (l *Ledger) hadOwn(k quota.Key) bool {
	_, all := l.splits.branch(k, nil)
	return slices.ContainsFunc(all, func(e counted) bool { return e.rule != nil && e.rule.Only != "" })
}

// adoptUnseen gives the account of a limit's unseen keys a new split.
func (a *Account) adoptUnseen(next *split, used bool) {
	a.noteOrphan(next)
	was := a.split.Sum.Burst
	freed := max(0, was-next.Sum.Burst-max(0, next.Excess-a.split.Excess)) // regions that are away use the rest
	if used {
		freed = 0
	}
	if !a.remembers() {
		a.level += freed
		a.adopt(next, used)
		return
	}
	for i := range a.Most {
		if m := &a.Most[i]; m.Shares == was { // and not more at an earlier time
			m.Shares -= freed
		}
	}
	a.adoptWindow(next, was-freed)
}

// all returns the accounts of keys, and then those of unseen keys in a fixed order.
func (l *Ledger) all() iter.Seq[*Account] {
	return func(yield func(*Account) bool) {
		for _, a := range l.accounts {
			if !yield(a) {
				return
			}
		}
		for _, id := range slices.Sorted(maps.Keys(l.unseen)) {
			if !yield(l.unseen[id]) {
				return
			}
		}
	}
}

// Opening returns the account that a key without one would get now, nil if no rule counts the key. Read
// only: the account is not in the ledger.
func (l *Ledger) Opening(k quota.Key) *Account {
	t := l.splits.find(k)
	if t == nil {
		t = newSplits(l).of(k) // l.splits must not change here
	}
	return l.open(k, t)
}

// open returns a new account for a key, nil when no rule counts it (I7).
func (l *Ledger) open(k quota.Key, t *split) *Account {
	if t.Orphaned {
		return nil
	}
	a := l.newAccount(k, t, "")
	u := l.unseenLike(a)
	if u != nil && l.clock < u.doubtUntil {
		a.doubtUntil = u.doubtUntil
	}
	switch {
	case u == nil:
	case a.InFixedWindow():
		a.openWindow(u, l.clock)
	case u.over(l.clock):
	case a.sliding() > 0:
		a.base = max(a.base, u.Most[0].Limit)
		a.change(moment{clock: u.at}, func() { a.level = u.Whole }) // the other slots return one window after the edit
	default:
		now := *u // its base as it is now, and not at the last edit
		now.refill(l.clock)
		if a.base = now.base; !u.idle(l.clock) || u.overflow.Tokens > 0 {
			a.level, a.at, a.returns, a.overflow = u.level, u.at, u.returns, u.overflow
			a.change(l.now(), func() {})
		}
	}
	return a
}

// unseenLike returns the account of the unseen keys that a key belongs to, nil if there is none.
func (l *Ledger) unseenLike(a *Account) *Account {
	if u := l.unseen[a.split.idOf(single(rules.EntriesOf(a.Key)))]; u != nil {
		return u
	}
	return l.unseen[a.split.limitID()]
}

// newAccount returns an account with a full pool. With the name of a limit in unseen, it is the account of
// the limit's unseen keys.
func (l *Ledger) newAccount(k quota.Key, t *split, unseen string) *Account {
	a := &Account{Key: k, split: t, unseen: unseen, at: l.clock}
	a.Least = t.Sum.Burst
	switch w := rules.WindowOf(k); {
	case !w.IsZero() && unseen != "":
		a.keepFor = beginsAfter(t.Limit.Rate.Per)
	case !w.IsZero():
		a.keepFor, a.Window = windowSpan(w.Length()), w.Start
	case t.Limit.Window > 0 && unseen != "":
		a.keepFor = mayLast(t.Limit.Window)
	}
	if a.remembers() {
		a.beginWindow()
		return a
	}
	a.level, a.base = max(a.Pool().Burst, 0), t.Limit.Burst
	return a
}
