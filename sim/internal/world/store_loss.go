package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// loss tracks which of a region's lines may drop charges. A line is unsound from when the store or the books lose it
// until the books accept a batch sealed after that.
type loss struct {
	unsound usage.Set
	// unknown are the unsound lines that the books have lost. Write IDs do not help there.
	unknown usage.Set
	// revoked lines drop nothing, but may hold allowances from before a forced removal or a restore. They recover the
	// same way.
	revoked usage.Set
	// unanswered lines have had no answer in the store's new incarnation. They must admit nothing.
	unanswered usage.Set
	// unnoticed counts the losses that began no incarnation, as under redis_durable. The lines then trust their old data.
	unnoticed int
	// sealedSince is the last such batch of each line, or 0.
	sealedSince [usage.Shards]uint64
}

// markForgotten records that the books lost all lines.
func (l *lines) markForgotten() {
	l.numbered = 0
	l.forget(usage.All)
}

// forget records that the books lost their write IDs, and cannot take what the store has in some lines.
func (l *lines) forget(lost usage.Set) {
	l.loss.unknown |= lost
	l.forgotAt = l.r.w.loop.Now()
	held := map[usage.WriteID]bool{}
	var dropped []usage.Batch
	for _, b := range unbooked(l.store) {
		if lost.Has(b.Shard) {
			dropped = append(dropped, b)
			continue
		}
		for writeID := range bookcheck.WriteIDs(b.WriteIDs) {
			held[writeID] = true
		}
	}
	for writeID, t := range l.writes {
		t.lacksCopy = true
		if !held[writeID] || t.isReversed {
			l.excuse(t, tolerance.ForgottenLine)
			l.markAtRisk(t)
		}
	}
	l.loseLines(lost, dropped)
}

// backUp returns the function for a restore. The restored books must book all that the store holds, in the lines that
// had a number and that the store has not lost since.
func (l *lines) backUp() (restored func()) {
	numbered := l.numbered
	isBackedUp := map[*ticketedWrite]bool{}
	for _, t := range l.writes {
		isBackedUp[t] = t.isBooked && !t.mayBeBookedAgain // an earlier restore may have lost its booking
	}
	return func() {
		l.numbered = numbered
		lost := ^numbered | l.loss.unsound
		if lost != usage.All {
			l.r.w.count("restores that must book what a region holds")
		}
		l.seen.Restored(lost)
		l.seen.Revoke()
		l.forget(lost)
		l.revokeAllowances()
		for _, t := range l.writes {
			t.mayBeBookedAgain = t.isBooked && !isBackedUp[t]
		}
	}
}

// loseStore records that some batches of the store, and all its ticketed writes, may never be booked.
func (l *lines) loseStore(lost []usage.Batch) {
	for _, t := range l.writes {
		l.markAtRisk(t)
	}
	l.loseLines(usage.All, lost)
}

// loseLines makes some lines unsound, and excuses some batches as far as they have no write IDs.
func (l *lines) loseLines(lines usage.Set, lost []usage.Batch) {
	l.loss.unsound |= lines
	for shard := range lines.Each() {
		l.loss.sealedSince[shard] = 0
	}
	for _, b := range lost {
		for _, e := range l.withoutWriteIDs(&b) {
			l.loseEntry(e, l.causeOfLoss(e))
		}
	}
}

// unreported returns the store's batches, except those that the books have booked and not yet answered.
func (l *lines) unreported() []usage.Batch {
	var last [usage.Shards]uint64
	for _, line := range l.r.w.truth.Books().Snapshot().Lines {
		if line.Region == l.r.name {
			last[line.Shard] = line.Last
		}
	}
	isBooked := func(b usage.Batch) bool { return b.ID != unsealedID && b.ID == last[b.Shard] }
	return slices.DeleteFunc(unbooked(l.store), isBooked)
}

// withoutWriteIDs returns the part of a batch of which no agent has kept a copy.
func (l *lines) withoutWriteIDs(b *usage.Batch) (rest []usage.Entry) {
	if len(b.WriteIDs) == 0 {
		return b.Entries
	}
	// A batch can have more micro-tokens than 64 bits hold, so each sum in rest has a number of full entries beside it.
	const full = quota.MaxTokens / quota.Token * quota.Token
	var carries []quota.Tokens
	add := func(e usage.Entry, net quota.Tokens) {
		e.Until = min(e.Until, usage.OldestHolds) // a store can move overdue holds to a later time
		i := slices.IndexFunc(rest, func(sum usage.Entry) bool { return sum.Key == e.Key && sum.Until == e.Until })
		if i < 0 {
			i = len(rest)
			rest = append(rest, usage.Entry{Key: e.Key, Until: e.Until})
			carries = append(carries, 0)
		}
		sum := rest[i].Net + net
		rest[i].Net = sum % full
		carries[i] += sum / full
	}
	for _, e := range b.Entries {
		add(e, e.Net)
	}
	for writeID := range bookcheck.WriteIDs(b.WriteIDs) {
		for _, e := range l.writes[writeID].entries {
			add(e, -e.Net)
		}
	}
	for i, carry := range carries {
		const fits = 1000 // full entries in one amount
		for ; carry > fits; carry -= fits {
			rest = append(rest, usage.Entry{Key: rest[i].Key, Until: rest[i].Until, Net: fits * full})
		}
		rest[i].Net += carry * full
	}
	return rest
}

// causeOfLoss returns the tolerance for an amount without a write ID. LostCharge never covers a refund.
func (l *lines) causeOfLoss(e usage.Entry) *tolerance.Tolerance {
	if e.Net >= 0 {
		return tolerance.LostCharge
	}
	return l.causeOfLostRefund(e.Key)
}

// causeOfLostRefund returns the tolerance for a refund or a delivery without a write ID, or nil if nothing excuses its
// loss.
func (l *lines) causeOfLostRefund(k quota.Key) *tolerance.Tolerance {
	if l.loss.unknown.Has(usage.ShardOf(k)) {
		return tolerance.ForgottenLine
	}
	return nil
}

func (l *lines) loseEntry(e usage.Entry, cause *tolerance.Tolerance) {
	isRelease := e.Until != 0 && e.Net < 0 // its hold expires instead
	needsWriteID := e.Until == 0 && l.observer().RequiresWriteIDs(e.Key)
	if e.Net == 0 || isRelease || needsWriteID {
		return
	}
	if cause == nil {
		l.r.w.violate("Overbilled", "%s loses %v of %s, of which no agent has a copy", l.r.name, e.Net, e.Key)
		return
	}
	l.r.w.tolerances.Apply(cause, e.Key)
	l.observer().MayLose(cause, e)
}

// revoke records that the books reassigned the region's allowances, but still accept its batches.
func (l *lines) revoke() {
	l.seen.Revoke()
	l.doubtParked()
	if !l.r.w.isObserved() {
		return
	}
	l.revokeAllowances()
	for _, batch := range unbooked(l.store) {
		l.observer().Reassigned(batch.Entries)
	}
}

// revokeAllowances records that the books no longer reserve what the region's lines may spend.
func (l *lines) revokeAllowances() {
	l.loss.revoked = usage.All
	clear(l.loss.sealedSince[:])
}

// noteSealed records the result of Seal.
func (l *lines) noteSealed(batches []usage.Batch, id uint64) {
	for _, b := range batches {
		if b.ID == id {
			l.loss.sealedSince[b.Shard] = id
		}
	}
}

// noteAnswers records the argument of Apply.
func (l *lines) noteAnswers(answers []usage.Answer) {
	for _, a := range answers {
		l.loss.unanswered &^= usage.Only(a.Shard)
		if a.Last == a.To && a.To == l.loss.sealedSince[a.Shard] {
			l.loss.unsound &^= usage.Only(a.Shard)
			l.loss.unknown &^= usage.Only(a.Shard)
			l.loss.revoked &^= usage.Only(a.Shard)
		}
	}
}

// noteCharge records an amount that the store adds to a line for an ask.
func (l *lines) noteCharge(by *rounds, a *usage.Check, amount quota.Tokens) {
	if a.Need > 0 && l.loss.unanswered.Has(usage.ShardOf(a.Key)) {
		l.r.w.violate("Bound", "%s admits %v of %s by a table from before its data loss", l.r.name, amount, a.Key)
	}
	switch e := a.Entry(amount); {
	case amount == 0:
	case !a.WriteID.IsZero():
		l.noteWrite(by, a.WriteID, e)
	case l.loss.unsound.Has(usage.ShardOf(a.Key)):
		l.loseEntry(e, l.causeOfLoss(e))
	}
}

// revive excuses the entries of a promoted replica that the books may still accept. Its other lines are behind the
// books, so nothing in them may be booked again.
func (l *lines) revive(replica *allowance.Lines) {
	if !l.r.w.isObserved() {
		return
	}
	batches := unbooked(replica)
	for _, line := range l.r.w.truth.Books().Snapshot().Lines {
		b := batches[line.Shard]
		follows := b.Prev == line.Last || b.ID == line.Last || b.PrevNumber > line.Number
		if line.Region != l.r.name || !follows {
			continue
		}
		next := batches[usage.Shards+line.Shard]
		for _, e := range slices.Concat(l.withoutWriteIDs(&b), l.withoutWriteIDs(&next)) {
			if cause := l.causeOfLoss(e); cause != nil {
				l.observer().MayRepeat(cause, e)
			}
		}
	}
}

// unsealedID is the id that unbooked gives to open entries.
const unsealedID = 1

// unbooked returns the next batch of each line, and then a batch of each with the entries that wait behind that.
func unbooked(store *allowance.Lines) []usage.Batch {
	copied := store.Clone()
	batches := copied.Seal(usage.All, usage.All, unsealedID)
	for _, b := range batches {
		copied.Apply(0, []usage.Answer{{Shard: b.Shard, To: b.ID, Last: b.ID}})
	}
	return append(batches, copied.Seal(usage.All, usage.All, unsealedID)...)
}

// loseRemains excuses the usage that agents still hold at the end of the run for lines unknown to the books.
func (l *lines) loseRemains() {
	for _, a := range l.r.agents {
		owed, _ := a.rounds.reporter.Owed()
		isKnown := func(e usage.Entry) bool { return !l.loss.unknown.Has(usage.ShardOf(e.Key)) }
		l.observer().MayLose(tolerance.ForgottenLine, slices.DeleteFunc(owed, isKnown)...)
	}
}
