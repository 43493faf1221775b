package ledger

import "slices"

// While an edit that adds or removes an override rolls out, regions count some keys by different rules. Such a key has
// the higher of the limits, but already some of the smaller standing shares, so its pool is larger than under either
// rule. That capacity comes without tokens, because the key may have spent the larger shares.

// capWhileMoving lowers the level of a new account by what its key may have spent under any rule that some region still
// counts it by. If the limit is 3,000, and the unseen keys of one such rule may have spent 2,700, at most 300 are left.
func (t *accountTable) capWhileMoving(a *Account, now moment) {
	hasOtherRule := func(e counted) bool { return e.limit != nil && e.rule.ID != a.split.Rule }
	if !remembersRemovedRules(t.version) || a.split.Only != "" || !slices.ContainsFunc(a.split.counts, hasOtherRule) {
		return
	}
	level := a.Level(now.clock)
	for _, e := range a.split.counts {
		if e.limit == nil {
			continue
		}
		if u := t.orRemoved(t.unseen[a.split.idOf(e.rule.ID)], a.Key, now.clock); u != nil && !u.Orphaned() {
			spent := u.Limit().Burst - u.Level(now.clock)
			level = min(level, max(0, a.Limit().Burst-spent))
		}
	}
	if a.InFixedWindow() {
		oldest := &a.Most[0]
		oldest.Shares = max(oldest.Shares, oldest.Limit-level)
		a.Whole = a.whole()
		a.level = a.Whole
		return
	}
	a.change(now, func() { a.level = level })
}
