package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A local-first budget admits requests by its hints, and takes a missing hint for no usage. So a line must know when it
// has them all. The answer that empties the line's queue of unsent hints says so with a Mark. Each batch echoes the
// mark, so that a new leader can resume from there, whatever its predecessor left unsent:
//
//	first batch of the term ──► sweep for changes since Mark.At ──► hints, in one or more answers ──► a new Mark
//
// A line keeps its mark meanwhile. An election or a partition only makes its hints older.

// marking is what the planner knows of a line's mark.
type marking struct {
	// resumed is true if every change since the line's mark has been sent, is queued, or will be found by the next sweep.
	resumed bool
	// sent is the mark in the answer to the batch plannedLine.answered.
	sent usage.Mark
	// broke says that a break has been sent since then, which removes the mark.
	broke bool
}

// localClasses caches the classes of local-first budgets that can have keys in each shard.
type localClasses struct {
	rules   *rules.Set
	byShard [usage.Shards][]uint32
}

func (c *localClasses) of(set *rules.Set, shard int) []uint32 {
	if c.rules == set {
		return c.byShard[shard]
	}
	*c = localClasses{rules: set}
	for class, only := range set.LocalFirstClasses {
		shards := usage.All
		if only != "" {
			shards = usage.Only(usage.ShardOf(only))
		}
		for i := range shards.Each() {
			c.byShard[i] = append(c.byShard[i], usage.ClassID(class))
		}
	}
	return c.byShard[shard]
}

// proposePermit returns the value that the line's localPermit should have, 1 or None, and whether that is a change. A
// line needs the permit to admit local-first requests beyond its allowances.
func (p *Planner) proposePermit(b *Books, r *region, shard int) (proposed quota.Tokens, differs bool) {
	proposed = usage.None
	if len(p.local.of(b.cfg.Rules, shard)) > 0 && !p.closing(b, r) {
		proposed = 1
	}
	return proposed, proposed != r.lines[shard].defaults.get(localPermit, present)
}

// classesToMark returns the classes that the mark of a line has once its hints are complete.
func (p *Planner) classesToMark(b *Books, r *region, shard int) []uint32 {
	classes := p.local.of(b.cfg.Rules, shard)
	if len(classes) == 0 || r.lines[shard].defaults.get(localPermit, present) == usage.None {
		return nil
	}
	return classes
}

// isDue reports whether a line needs a round to get a mark with some classes, even if it has nothing to book.
func (m *marking) isDue(classes []uint32) bool {
	if len(classes) > 0 && (!m.resumed || m.broke) {
		return true
	}
	return !slices.Equal(classes, m.sent.Classes)
}

// resumeHints schedules the hints changed since a batch's mark, unless that was done already. The batch must be one
// that this leader books. For one booked in an earlier term, the line may apply the previous leader's answer, and
// ignore the hints in ours.
func (p *Planner) resumeHints(b *Books, planned *plannedLine, batch *usage.Batch) {
	if len(p.local.of(b.cfg.Rules, batch.Shard)) == 0 {
		planned.mark.resumed = false
		return
	}
	if !planned.mark.resumed {
		planned.mark.resumed = true
		p.resendSince(planned, batch.Shard, batch.Mark.At)
	}
}

// resendSince has the next sweep of a shard find the hints that a line may lack since some time of the books.
func (p *Planner) resendSince(planned *plannedLine, shard int, since quota.Micros) {
	planned.resendFrom = min(planned.resendFrom, since-resendMargin)
	p.sweeper.due |= usage.Only(shard)
}

// chooseMark chooses the mark for the first answer to a batch, after that answer has taken its hints from the queue.
// The mark advances only if none remain, and no allowance exceeds what its customer has left.
func (p *Planner) chooseMark(now quota.Micros, b *Books, r *region, batch *usage.Batch) {
	m := &p.peer(r).lines[batch.Shard].mark
	*m = marking{resumed: m.resumed, sent: batch.Mark}
	classes := p.classesToMark(b, r, batch.Shard)
	if len(classes) == 0 || !p.hasSentAllHints(now, b, r, batch.Shard) {
		return
	}
	if len(p.overdrawn(b, r, batch.Shard)) == 0 { // a marked line trusts its allowances
		m.sent = usage.Mark{At: b.now, Classes: classes}
	}
}

func (p *Planner) hasSentAllHints(now quota.Micros, b *Books, r *region, shard int) bool {
	pr := p.peer(r)
	planned := &pr.lines[shard]
	if !planned.mark.resumed || pr.silent(now) { // no hints were queued for it
		return false
	}
	if b.Behind() != 0 || p.sweeper.isDue(shard) { // a sweep may find more
		return false
	}
	return len(planned.unsentHints) == 0
}

// markToSend returns the mark for an answer to a line's last batch. A class that an edit has ended is left out at once:
// the hints of its keys are empty, and agents may still have the old rules.
func (p *Planner) markToSend(b *Books, r *region, shard int) usage.Mark {
	m := &p.peer(r).lines[shard].mark
	if classes := p.classesToMark(b, r, shard); !slices.Equal(classes, m.sent.Classes) {
		hasEnded := func(id uint32) bool { return !slices.Contains(classes, id) }
		m.sent.Classes = slices.DeleteFunc(slices.Clone(m.sent.Classes), hasEnded)
	}
	return m.sent
}
