package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file tells the planner which keys a command has changed, so that no operation has to remember that. The books
// summarize an account when a command first touches it, and compare that with the account when the command ends. Keys
// that differ go into a change feed, which the planner reads (Planner.takeChanges).
//
// The feed is no part of the replicated state. It is bounded, because nobody reads it on a follower. A planner that has
// missed a part of it scans all accounts instead.

// keptChanges is how many changes the feed keeps at least. It is more than a rollover or a round usually makes.
const keptChanges = 1 << 15

// changeFeed has the recent changes of the books.
type changeFeed struct {
	// touched has the accounts that the running command may change. It is empty between two commands.
	touched []touchedAccount
	// recent has the last changes, the oldest first. dropped counts those before them.
	recent  []keyChange
	dropped uint64
	// rescans counts the changes that concern accounts without touching them, such as a higher limit or a new window.
	rescans uint64
}

// keyChange says that the allowances of a key need a review.
type keyChange struct {
	key   quota.Key
	shard uint8
	// needsHint says that the regions need its hint, too. isUrgent says that they should not wait for their next round.
	needsHint, isUrgent bool
}

func (f *changeFeed) add(c keyChange) {
	if len(f.recent) == 2*keptChanges {
		f.recent = slices.Delete(f.recent, 0, keptChanges)
		f.dropped += keptChanges
	}
	f.recent = append(f.recent, c)
}

// end returns the position of the next change.
func (f *changeFeed) end() uint64 { return f.dropped + uint64(len(f.recent)) }

// since returns the changes from a position on, or false if some of them are dropped. Read only.
func (f *changeFeed) since(position uint64) (changes []keyChange, ok bool) {
	if position < f.dropped || position > f.end() {
		return nil, false
	}
	return f.recent[position-f.dropped:], true
}

// rescanAll makes the planner scan all accounts.
func (b *Books) rescanAll() { b.changes.rescans++ }

// touchedAccount is an account with the key and the summary that it had before the running command.
type touchedAccount struct {
	account *account
	key     quota.Key
	was     summary
}

// summary is what the hint and the allowances of an account follow from.
type summary struct {
	rule     *rules.Limit
	isBehind bool
	// limit is that of the customer's plan or record.
	limit quota.Tokens
	// record is replaced by each amendment.
	record *Record
	// inherited is set only if the hint has it.
	inherited *rules.Anchor
	period    rules.Window
	amounts
}

// amounts are those of a hint. used and balance are as if what is held were charged.
type amounts struct{ used, balance, held quota.Tokens }

func (b *Books) summaryOf(a *account) summary {
	t := &b.accountContext
	used, balance := a.withHolds(t, a.chosen)
	s := summary{
		rule: a.limit, isBehind: b.isBehind(a), limit: a.capacity().Burst, record: a.customerOrZero().Record,
		period:  a.period.Window,
		amounts: amounts{used: used + a.claimedRefunds(t), balance: balance, held: a.heldAt(t)},
	}
	if a.hintsInheritedDate() {
		s.inherited = a.inherited
	}
	return s
}

// touch must precede each change of an account, including one of its limit.
func (b *Books) touch(a *account) {
	b.keepForCopies(a.key, a)
	if !a.isTouched {
		b.addTouched(a, b.summaryOf(a))
	}
}

// touchNew is touch for an account that was just inserted. Until then, regions have taken its key for an unused one of
// its class.
func (b *Books) touchNew(a *account) {
	unused := summary{limit: a.capacity().Burst, period: a.period.Window}
	if !b.hasKeyLimit[a.key] {
		unused.rule = a.limit
	}
	b.addTouched(a, unused)
}

func (b *Books) addTouched(a *account, was summary) {
	a.isTouched = true
	b.changes.touched = append(b.changes.touched, touchedAccount{account: a, key: a.key, was: was})
}

// A cause says what has changed some accounts, and so how the regions hear of it.
type cause int

const (
	// byBatch is the usage that regions report. The others hear of it with their next round, unless it is negligible.
	byBatch cause = iota
	// byOperation is anything else, such as an amendment, a reset or the end of a period. Regions hear of it at once.
	byOperation
	// byCatchingUp is an edit of the rules that reaches one account after the other. A scan follows the last of them.
	byCatchingUp
)

func (p *Command) cause() cause {
	if len(p.Bookings) > 0 && len(p.Handed) == 0 {
		return byBatch
	}
	return byOperation
}

// recordChanges compares the touched accounts with what they were. Each command ends with it. A loop over a whole shard
// also calls it for each account, while that is in the processor's cache.
func (b *Books) recordChanges(c cause) {
	touched := b.changes.touched
	for i := range touched {
		t := &touched[i]
		t.account.isTouched = false
		if t.account.key == t.key { // otherwise it has moved, and is also listed under its new key
			b.recordChange(t.account, &t.was, c)
		}
		if b.assertions.report != nil && t.account.row != 0 { // unless it is deleted
			b.assertAccount(t.account)
		}
	}
	clear(touched)
	b.changes.touched = touched[:0]
	if cap(touched) > keptChanges {
		b.changes.touched = nil
	}
}

func (b *Books) recordChange(a *account, was *summary, c cause) {
	now := b.summaryOf(a)
	hasOtherTerms := was.record != now.record || was.inherited != now.inherited
	needsHint := hasOtherTerms || was.hasOtherLimit(&now) || b.periodNeedsHint(a, was.period)
	if needsHint || was.amounts != now.amounts {
		a.changedAt = b.now
		needsHint = needsHint || c != byBatch || mattersElsewhere(b, a, was.amounts, now.amounts)
	}
	needsReview := needsHint || was.limit != now.limit || was.period != now.period
	if needsReview && c != byCatchingUp {
		b.changes.add(keyChange{key: a.key, shard: a.shard, needsHint: needsHint, isUrgent: c == byOperation})
	}
}

// hasOtherLimit reports whether a change of an account's limit calls for a hint. Usage that was negligible under one
// limit need not be under the next. After an edit of a whole budget, hintChangedAt picks the few customers for whom
// that is so.
func (was *summary) hasOtherLimit(now *summary) bool {
	switch {
	case was.rule == now.rule:
		return was.limit != now.limit && !was.isBehind && was.amounts != amounts{}
	case was.isBehind:
		return !newestVersion{}.renewsAlike(was.rule, now.rule)
	}
	return true
}

// periodNeedsHint reports whether an account has left a period in a way that regions cannot derive. They drop its usage
// at the end that they know, and follow the calendar from there.
func (b *Books) periodNeedsHint(a *account, was rules.Window) bool {
	switch {
	case was == a.period.Window || a.limit == nil:
		return false
	case was.End > b.now: // an edit or a renewal has moved its end
		return true
	case len(a.holds) > 0: // they outlast the period, but their hint does not
		return true
	}
	return !a.terms(&b.accountContext).Period.IsZero()
}
