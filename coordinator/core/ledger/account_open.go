package ledger

import "github.com/quorate/quorate/coordinator/quota"

// open returns a new account for a key, or nil if no rule counts the key (I7). It does not add it to the table.
//
// The pool usually starts full. But if a recent edit has shrunk the standing shares, the key may have spent their
// tokens already, and the pool starts without those. See journal for an example.
func (t *accountTable) open(k quota.Key, s *split, now moment) *Account {
	if s.Orphaned {
		return nil
	}
	if !t.journal.hasBegun() {
		return t.openByGuess(k, s, now)
	}
	a := newAccount(k, s, "", now.clock)
	if s.Override { // no region has a standing share of it
		return a
	}
	timeline := t.timelineOf(k, s, now.clock)
	if timeline.past == unknown {
		a.spendAll(now)
		return a
	}
	if u := t.journal.cachedReplay(&timeline).account; u != nil {
		s.algorithm.inherit(a, u, now)
	}
	if timeline.past == guessed {
		return t.capByGuess(a, &timeline, now)
	}
	return a
}

// timelineOf returns a key's timeline, whose replay begins after the last census that has found the key unused.
func (t *accountTable) timelineOf(k quota.Key, s *split, clock quota.Micros) timeline {
	timeline := t.journal.timelineOf(k, s, clock)
	timeline.unusedAt = t.census.unusedAt(k, s)
	return timeline
}

// maxOpeningOverflow returns an upper bound of the Overflow that a new account for the key of a could get, now or
// later. An account with less must be kept, because dropping and reopening it would hand out the same tokens again.
func (t *accountTable) maxOpeningOverflow(a *Account, now moment) quota.Tokens {
	if a.split.Override {
		return 0
	}
	timeline := t.timelineOf(a.Key, a.split, now.clock)
	maximum := t.journal.cachedReplay(&timeline).maxOverflow.leftAt(a.split, now)
	if timeline.past == guessed {
		maximum = max(maximum, t.openByGuess(a.Key, a.split, now).overflowAt(now))
	}
	return maximum
}

// add adds an account that open has returned.
func (t *accountTable) add(a *Account) {
	t.byKey[a.Key] = a
	t.journal.noteWindow(a)
	t.noteUnseenWindow(a)
}

// spendAll is the safe start for a new account whose history is unknown (see gap): it empties the pool. The key may
// have spent the tokens of any earlier limit, however high, so a later raise adds none either.
func (a *Account) spendAll(now moment) {
	if a.InFixedWindow() {
		a.Most[0] = Most{Limit: quota.MaxTokens, Shares: quota.MaxTokens}
		a.Whole = a.whole()
		a.level = a.Whole
		return
	}
	a.aftermath.keep(quota.MaxTokens)
	a.change(now, func() { a.level = 0 })
}
