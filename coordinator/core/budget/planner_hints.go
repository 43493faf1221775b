package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file decides when a region needs a new hint. Sending every booking to every region would multiply the traffic,
// so small changes are skipped while a customer is far from the limit. Hints are queued for each line, and travel in
// the answer to its next batch.

// changeCursor is how far the planner has read the change feed.
type changeCursor struct {
	isSet             bool
	position, rescans uint64
}

// takeChanges queues the hints of the keys that have changed since its last call, and reviews their allowances. It
// reports whether there were any. Sweeps find what has changed before the term.
func (p *Planner) takeChanges(now quota.Micros, b *Books) bool {
	last := p.changes
	p.changes = changeCursor{isSet: true, position: b.changes.end(), rescans: b.changes.rescans}
	if last == p.changes {
		return false
	}
	var changes []keyChange
	isComplete := false
	if last.isSet {
		changes, isComplete = b.changes.since(last.position)
	}
	if !isComplete || last.rescans != p.changes.rescans {
		p.sweeper.due = usage.All
		p.sweeper.edited = usage.All
	}
	for _, c := range changes {
		p.review(now, b, c.key)
	}
	for _, r := range b.regions {
		if pr := p.peer(r); !pr.silent(now) { // the others catch up when they call again
			pr.queueChanges(b, r, changes)
		}
	}
	return len(changes) > 0
}

// queueChanges passes changes on to the lines of a region.
func (pr *peer) queueChanges(b *Books, r *region, changes []keyChange) {
	needsOldHints := b.needsOldHints(r)
	for _, c := range changes {
		if c.needsHint {
			pr.lines[c.shard].unsentHints.add(c.key)
		}
		if c.needsHint && needsOldHints {
			pr.queueOldHints(b, c.key)
		}
		if c.isUrgent {
			pr.lines[c.shard].hurry()
		}
	}
}

// queueOldHints queues a customer's hint under their old keys, for agents that still decide by those. It
// leaves out the keys without an account, because no erasure would find them.
func (pr *peer) queueOldHints(b *Books, k quota.Key) {
	for _, old := range b.allOldKeysOf(k, b.view(k)).keys {
		if a := b.account(old.key); a != nil {
			pr.lines[a.shard].unsentHints.add(a.key)
		}
	}
}

// hurry asks for the line's next batch at once, if that would bring it anything.
func (planned *plannedLine) hurry() {
	if len(planned.toReplan)+len(planned.unsentHints) > 0 {
		planned.urgent = true
	}
}

// hintChangedAt returns when an account's hint last changed, in the time of the books.
//
// For a local-first budget, which admits by its hints, a change of the limit can count although the account is
// untouched. Usage of 400 is not worth sending under a limit of 100,000, but exhausts a new limit of 400. The hint of a
// balance or a reversed top-up also depends on the limit.
func hintChangedAt(b *Books, k quota.Key, a *account) quota.Micros {
	changed := max(a.at, a.changedAt)
	switch c := a.customerOrZero(); {
	case !a.limit.IsLocalFirstBudget() || a.used == 0 && len(a.holds)+len(c.Missing) == 0:
		return changed
	case b.hasKeyLimit[k]: // the books do not know since when
		return b.now
	case c.Balance > 0 || len(c.Missing) > 0 || usage.NearsItsEnd(a.grantableAt(&b.accountContext), a.funded()):
		return max(changed, b.edited)
	}
	return changed
}

// mattersElsewhere reports whether what a batch has done to the amounts of an account warrants a hint for the other
// regions. It does when the usage crosses one of hintSteps equal steps, which is every 500 of a limit of 100,000.
// Refunds, charges to a sliding window and charges in the last tenth always do.
func mattersElsewhere(b *Books, a *account, was, now amounts) bool {
	counted := now.used - was.used
	paid := was.balance - now.balance
	spent := counted + paid
	if a.limit == nil || counted < 0 || paid < 0 || spent == 0 {
		return true
	}
	if a.limit.IsMeter() {
		return false
	}
	left := a.leftAt(&b.accountContext)
	total := a.funded()
	if a.limit.Window > 0 || usage.NearsItsEnd(left, total) { // the hint of a sliding window does not follow its slots
		return true
	}
	// A token bucket's level stands still if it is spent as fast as it refills, while its hints decay. So the steps are
	// measured with the refill added.
	used := -float64(left)
	if rate := a.capacity().Rate; !a.limit.InFixedWindows() && rate.Per > 0 {
		used += float64(rate.Tokens) * float64(b.now) / float64(rate.Per)
	}
	return usage.HintStep(used, total) != usage.HintStep(used-float64(spent), total)
}

// lookUp answers Request.Lookups: it returns hints, grouped by shard, to an agent that cannot read them from Redis and
// must decide local-first budgets in memory. It returns nothing while an edit of the rules is still being applied,
// because a renamed key whose account has not moved yet would read as unused.
//
// Each answer has a Mark, although it has only the hints that were asked for. This mark never reaches the store. The
// agent applies it to these hints alone (Reporter.cacheHints), where it says that the leader knows the budget as
// local-first, so that an empty hint really means no usage. Last lets the agent drop an answer that a round has
// overtaken.
func (p *Planner) lookUp(b *Books, r *region, lookups []quota.Key) (all []usage.Answer) {
	if len(lookups) == 0 || b.Behind() != 0 {
		return nil
	}
	var byShard [usage.Shards][]quota.Key
	for _, k := range lookups {
		byShard[usage.ShardOf(k)] = append(byShard[usage.ShardOf(k)], k)
	}
	for shard, of := range byShard {
		if len(of) > 0 {
			mark := usage.Mark{Classes: p.local.of(b.cfg.Rules, shard)}
			all = append(all, usage.Answer{Shard: shard, Last: r.lines[shard].last, Hints: hintsOf(b, r, of), Mark: mark})
		}
	}
	return all
}
