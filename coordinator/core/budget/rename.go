package budget

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A key contains its budget's name, so renaming a budget would reset every customer's usage. This file prevents that by
// moving each account from its old key to the new one, its successor (see rules.Move). Regions report under the old
// keys until they have the new rules, and the books forward that usage. rename_reserve.go keeps the limit while both
// names are in use.

// Moves returns the renames of budgets, from old class to current class. Read only.
func (b *Books) Moves() rules.Moves { return b.moves }

// successorOf returns the key that has replaced k in a rename, or "" if there is none or a rule still applies to k.
func (b *Books) successorOf(k quota.Key) quota.Key {
	if len(b.moves) == 0 {
		return ""
	}
	if a := b.account(k); a != nil && a.limit != nil {
		return ""
	}
	return b.renames.cache.successors.get(k, b.successorByRules)
}

func (b *Books) successorByRules(k quota.Key) quota.Key {
	if b.limitOf(k) != nil {
		return ""
	}
	return b.cfg.Rules.Heir(k, b.moves)
}

// forwarded rewrites the old keys in an amendment to their successors, since a rename may have been committed just
// before it. A record that a merge has left at its old key is still changed there.
func (b *Books) forwarded(m *Amendment) *Amendment {
	if len(b.moves) == 0 {
		return m
	}
	out := *m
	out.Changes = slices.Clone(m.Changes)
	for i, c := range out.Changes {
		old := b.peek(c.Key)
		if successor := b.successorOf(c.Key); successor != "" && old.customerOrZero().Record == nil {
			out.Changes[i].Key = successor
		}
	}
	return &out
}

// mayMove reports whether an account, which still has its limit from before an edit, may have a successor and has state
// worth moving.
func (b *Books) mayMove(a *account) bool {
	if b.behaviour.staysBehind(a) {
		return false
	}
	brings := !a.isBlank() || b.behaviour.followsThresholds(a)
	return brings && (a.limit == nil || b.moves.To(a.limit.Class()) != "")
}

// staysBehind reports whether an account has no rule, and nothing but its periods, as after a merge. They were exported
// under its key, and would be invoiced again under another.
func (newestVersion) staysBehind(a *account) bool {
	c := a.customerOrZero()
	hasPurchases := c.Record != nil || c.Balance != 0 || len(c.Former) > 0
	return a.limit == nil && a.used == 0 && len(a.holds) == 0 && !hasPurchases && len(c.Waiting) == 0
}

func (b *Books) move(from, to quota.Key) {
	b.behaviour.retire(b, from)
	a := b.account(from)
	if successor := b.account(to); successor != nil && !successor.isBlank() {
		b.recount(to, successor)
		b.merge(from, a, to, successor)
		return
	}
	b.behaviour.keepClosedNames(b, from, a)
	b.remove(from)
	if b.hasPerKey(from) { // the planner recalls per-key allowances only of keys with accounts
		b.insert(from, &account{at: b.now})
	}
	a.prepareMove(&b.accountContext, b.limitOf(to))
	b.remove(to)
	b.insert(to, a)
	b.recount(to, a)
	b.change(to, a, func() { a.refill(&b.accountContext) }) // marks it as changed, so that regions get its hint
}

// FormerKey is the key that an account had before a rename. Its text is a quoted Go string, because a key need not be
// UTF-8.
type FormerKey quota.Key

// MarshalText implements encoding.TextMarshaler.
func (k FormerKey) MarshalText() ([]byte, error) { return strconv.AppendQuote(nil, string(k)), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (k *FormerKey) UnmarshalText(text []byte) error {
	key, err := strconv.Unquote(string(text))
	*k = FormerKey(key)
	return err
}

// keepClosedNames records the key of an account that is about to move in its closed periods. They may have been
// invoiced under it, and would be invoiced again under another.
func (newestVersion) keepClosedNames(b *Books, from quota.Key, a *account) {
	if len(a.customerOrZero().Closed) == 0 {
		return
	}
	b.change(from, a, func() {
		closed := slices.Clone(a.customer.Closed) // copies of the customer share the list
		for i := range closed {
			closed[i].ClosedAs = cmp.Or(closed[i].ClosedAs, FormerKey(from))
		}
		a.customer.Closed = closed
	})
}

// merge transfers the usage and credit of an account to a successor that is already in use (account_merge.go).
func (b *Books) merge(from quota.Key, a *account, to quota.Key, successor *account) {
	var used quota.Tokens
	var bought Customer
	holds := a.holds
	b.change(from, a, func() {
		a.holds = nil
		used, bought = a.takeForMerge(&b.accountContext, successor)
		bought.Waiting = b.behaviour.takeWaitingRefunds(a)
	})
	if b.behaviour.missedPeriodOfEdit(b, successor) {
		used = 0
	}
	record := cmp.Or(bought.Record, successor.customerOrZero().Record)
	limit := b.anchoredLimit(to, successor.anchorWith(record))
	b.apply(to, successor, func() []Event {
		for _, h := range holds {
			successor.addHold(h.Region, h.Until, h.Tokens)
		}
		return successor.absorb(&b.accountContext, used, bought, limit)
	})
	b.followDate(successor)
	b.behaviour.requireFitAfterEdit(b, successor)
}

// missedPeriodOfEdit reports whether the successor of a merge has begun a new period since the edit. The merged usage
// belongs to the period of the edit, even if its account is in a shard that catches up later.
func (newestVersion) missedPeriodOfEdit(b *Books, successor *account) bool {
	return successor.inFixedWindows() && successor.period.Start > b.edited
}

// takeWaitingRefunds removes the refunds that wait in the old account of a merge. Their charges will go to the
// successor.
func (newestVersion) takeWaitingRefunds(a *account) []Pending {
	if a.customer == nil {
		return nil
	}
	waiting := a.customer.Waiting
	a.customer.Waiting = nil
	return waiting
}

// refundMerged books a refund into the old account of a merge, and credits the successor. It returns the part that
// finds no charge.
func (b *Books) refundMerged(e usage.Entry, a *account, successor quota.Key, to *account) (unplaced quota.Tokens) {
	var refund mergedRefund
	b.apply(e.Key, a, func() (events []Event) {
		refund, events = a.refundMerged(&b.accountContext, e)
		return events
	})
	b.apply(successor, to, func() []Event { return to.absorbRefund(&b.accountContext, refund) })
	return refund.unplaced
}

// undateCharge offsets in the successor's timeline a charge that is about to be forwarded from a merged account. It
// then counts as the oldest, so that any refund can reach it.
//
// Say the old account has 10 of time 1, and 10 of time 2 are forwarded. A refund for time 2 empties the old account. If
// one for time 1 follows, only the forwarded 10 are left to take it from.
func (newestVersion) undateCharge(successor *account, e usage.Entry) {
	successor.addToTimeline(Stretch{From: e.Made, To: max(e.Made, e.Netted), Net: -e.Net})
}

// grantUncounted is grant for a key to which no rule applies. If the budget was removed rather than renamed, a region
// with older rules keeps its per-key allowance, which cannot grow.
func (newestVersion) grantUncounted(b *Books, r *region, k quota.Key, _ *account, proposed quota.Tokens) quota.Tokens {
	if s := b.renamedKeyOf(k); s != nil {
		return b.grantOldKey(r, s, proposed)
	}
	return min(proposed, r.lines[usage.ShardOf(k)].perKey.get(b.placeOf(k), present))
}

// chargedSuccessor follows a charge that was forwarded from an old key. recheckCharged does all that is needed.
func (newestVersion) chargedSuccessor(*Books, quota.Key, *account) {}
