package ledger

import "github.com/quorate/quorate/coordinator/quota"

// This file is frozen: it migrates a cluster from the accounts of unseen keys (the guesses) to the journal. The journal
// knows no edit from before the upgrade, so those accounts stay until the limits that were edited have refilled. If a
// token bucket of 200 an hour was lowered to 100 just before the upgrade, that takes about two hours, in which the new
// rate refills the old burst. Meanwhile, a key of such a limit gets no more than it would without the upgrade.

// needsGuesses reports whether the accounts of unseen keys are still in use.
func (t *accountTable) needsGuesses() bool {
	for _, g := range t.journal.gaps {
		if g.isGuessed {
			return true
		}
	}
	return !t.journal.hasBegun()
}

// resplitGuesses keeps the accounts of unseen keys up to date, and deletes them when they are no longer needed.
func (t *accountTable) resplitGuesses(now moment, used bool) {
	if !t.needsGuesses() {
		for _, u := range t.unseen {
			t.uncount(u)
		}
		clear(t.unseen)
		t.removed = nil
		return
	}
	t.resplitUnseen(now, used)
	if hasJournal(t.version) && !t.journal.hasBegun() {
		t.leaveGapsAtUpgrade(now)
	}
}

func (t *accountTable) leaveGapsAtUpgrade(now moment) {
	const hour = 3600 * quota.Second
	for _, u := range t.unseen {
		if u.Orphaned() || !u.remembersEdit(now) {
			continue
		}
		// The rate of an earlier, higher limit is not known. The present one is usually slower.
		highest := u.Limit()
		highest.Burst = max(highest.Burst, u.peak())
		lasts := max(inUseFor(&u.split.Limit), mayLast(u.aftermath.oldFill), min(inUseFor(&highest), 24*hour))
		if counts := u.split.counts; counts[len(counts)-1].limit.IsBudget() {
			lasts = hour // only a region that does not know of budgets yet asks for its leases
		}
		g := gap{version: t.splits.roster.current().Version, at: now.clock, lasts: lasts, isGuessed: true}
		t.journal.widenGap(limitName{owner: u.split.Rule, name: u.split.Name}, g)
	}
}

// remembersEdit reports whether an account of unseen keys can differ from that of a limit that was never edited.
func (a *Account) remembersEdit(now moment) bool {
	if !a.split.isSteady() || now.clock < a.aftermath.doubtUntil || !a.idle(now.clock) {
		return true
	}
	if a.split.algorithm == (bucketPool{}) {
		return a.aftermath.base > a.Capacity().Burst || a.overflowAt(now) > 0
	}
	return a.InFixedWindow() && a.Least < a.split.Sum.Burst
}

// capByGuess returns a, which comes from the journal, or the guess for its key if that has fewer tokens. The guess also
// applies if the journal has no edit of the key, so that a raise just before the upgrade is still delivered.
func (t *accountTable) capByGuess(a *Account, past *timeline, now moment) *Account {
	guess := t.openByGuess(a.Key, a.split, now)
	tokens := func(a *Account) quota.Tokens { return a.Level(now.clock) + a.overflowAt(now) }
	if len(past.edits) == 0 {
		return guess
	}
	if tokens(guess) <= tokens(a) {
		guess.keepPeakOf(a)
		return guess
	}
	a.keepPeakOf(guess)
	return a
}
