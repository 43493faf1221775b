package world

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/company"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// ticketedWrite is a reservation, a refund or a flush that has a write ID. It must be booked exactly once, whatever the
// store loses. It is excused only if its copy is lost as well, or if the books have lost the region's lines.
type ticketedWrite struct {
	by      *rounds
	entries []usage.Entry
	// isAtRisk is set if the store may lack the write, and isOrphan if its agent exited before parking the copy.
	isAtRisk, isOrphan bool
	// isUnacked is set for a flush or a final cost that got no reply.
	isUnacked bool
	// isReversed is set if the agent abandoned the call. It is then the reversal that must not be lost.
	isReversed, isReversalBooked  bool
	isParked, isBooked, isExcused bool
	// lacksCopy is set if the write is from before a restore, whose books ignore its copy. mayBeBookedAgain is set if that
	// restore has lost its booking.
	lacksCopy, mayBeBookedAgain bool
}

// isOpen reports whether the books still lack the write, or its reversal.
func (t *ticketedWrite) isOpen() bool {
	if t.isReversed {
		return t.isBooked && !t.isReversalBooked && !t.isExcused
	}
	return !t.isBooked && !t.isExcused
}

// noteWrite records a ticketed write that the store executed, or may have.
func (l *lines) noteWrite(by *rounds, writeID usage.WriteID, entries ...usage.Entry) *ticketedWrite {
	t := l.writes[writeID]
	if t == nil {
		t = &ticketedWrite{by: by, entries: entries, isOrphan: by.life != by.a.lives}
		l.writes[writeID] = t
	}
	if len(entries) == 0 { // a delivery whose costs were waived before the upgrade
		t.isExcused = true
		return t
	}
	shard := usage.ShardOf(entries[0].Key)
	if l.loss.unknown.Has(shard) {
		l.excuse(t, tolerance.ForgottenLine)
	}
	if l.loss.unsound.Has(shard) {
		l.markAtRisk(t)
	}
	return t
}

// markAtRisk records that the store may lack a write, in which case the region can spend its costs again.
func (l *lines) markAtRisk(t *ticketedWrite) {
	if t.isAtRisk || t.isBooked {
		return
	}
	t.isAtRisk = true
	l.observer().MayRespend(t.entries)
	if t.isOrphan && !t.isReversed {
		l.excuse(t, tolerance.LostCopy)
	}
	if t.lacksCopy {
		l.excuse(t, tolerance.ForgottenLine)
	}
}

// excuse records that a write, or its reversal, may never be booked.
func (l *lines) excuse(t *ticketedWrite, cause *tolerance.Tolerance) {
	isSettled := t.isReversalBooked || t.isBooked && !t.isReversed
	if t.isExcused || isSettled {
		return
	}
	t.isExcused = true
	l.r.w.tolerances.Apply(cause, t.entries[0].Key)
	if t.isReversed {
		l.observer().MayRepeat(cause, t.entries...)
	} else {
		l.observer().MayLose(cause, t.entries...)
	}
}

// noteReversal records that an agent delegates the reversal of an ask to the books.
func (l *lines) noteReversal(by *rounds, a *usage.Check) {
	l.r.w.count("calls in doubt that are left to the books")
	if hasRun := l.writes[a.WriteID] != nil; hasRun && a.Purpose.IsFollowUp() && a.Purpose.IsReserved() && a.Until == 0 {
		l.observer().MayReverse(a.Key)
	}
	t := l.noteWrite(by, a.WriteID, a.Entry(a.Cost))
	t.isReversed = true
	if t.isExcused || l.forgotAt >= by.issuedAt[a.WriteID] {
		t.isExcused = false
		l.excuse(t, tolerance.ForgottenLine)
	}
	charged := t.entries[0].Net
	if charged != a.Cost { // a cost that the store capped is refunded in full
		l.observer().UndoneInDoubt(a.Entry(a.Cost - charged))
	}
}

// noteLeftToBooks records that an agent asks the books to charge a final cost, unless it is already booked.
func (l *lines) noteLeftToBooks(by *rounds, a *usage.Check) {
	l.r.w.count("final costs that are left to the books")
	t := l.noteWrite(by, a.WriteID, a.Entry(a.Cost))
	t.isUnacked = true
	l.markAtRisk(t)
	if l.forgotAt >= by.issuedAt[a.WriteID] {
		l.excuse(t, tolerance.ForgottenLine)
	}
}

// orphanWrites records that an agent exits with unconfirmed copies.
func (l *lines) orphanWrites(by *rounds) {
	for _, writeID := range by.reporter.Unconfirmed() {
		l.orphanWrite(writeID)
	}
}

// orphanWrite records that no agent has the copy of a write any more.
func (l *lines) orphanWrite(writeID usage.WriteID) {
	t := l.writes[writeID]
	if t == nil || t.isParked {
		return
	}
	t.isOrphan = true
	if t.isReversed || t.isAtRisk {
		l.excuse(t, tolerance.LostCopy)
		l.seen.LoseCopy(writeID)
	}
}

// owedBesidesCopies is Reporter.Owed without the flushes and reversals that orphanWrites accounts for.
func (r *rounds) owedBesidesCopies() (owed []usage.Entry, strays int) {
	owed, strays = r.reporter.Owed()
	for _, writeID := range r.reporter.Unconfirmed() {
		switch t := r.a.region.lines.writes[writeID]; {
		case t == nil:
		case t.isReversed:
			strays--
		case t.isUnacked:
			for _, e := range t.entries {
				i := slices.Index(owed, e)
				owed = slices.Delete(owed, i, i+1)
			}
		}
	}
	return owed, strays
}

// doubtParked handles a forced removal, after which the books apply the refunds of parked copies and drop the rest.
func (l *lines) doubtParked() {
	isCost := func(e usage.Entry) bool { return e.Net > 0 }
	for _, t := range l.writes {
		if t.isParked && t.isOpen() {
			l.excuse(t, tolerance.ForgottenLine)
			refunds := slices.DeleteFunc(slices.Clone(t.entries), isCost)
			l.observer().MayRepeat(tolerance.ForgottenLine, refunds...)
		}
	}
}

// stillRestoring is World.restoredAt until the restored books have their first batch.
const stillRestoring quota.Micros = -1

// noteCommand records a committed command of the region. booked holds the lines whose batch it booked.
func (l *lines) noteCommand(p *budget.Command, booked usage.Set) {
	for _, bk := range p.Bookings {
		if bk.Prev != 0 { // booked lacks the lines that nobody watches
			l.numbered |= usage.Only(bk.Shard)
		}
		if !booked.Has(bk.Shard) {
			continue
		}
		for writeID := range bookcheck.WriteIDs(bk.WriteIDs) {
			l.noteBooked(writeID)
		}
		for writeID := range bookcheck.WriteIDs(bk.Recovered) {
			l.r.w.count("writes recovered from their copies")
			l.noteCopied(cmp.Or(l.reversals[writeID], l.writes[writeID]))
			l.noteBooked(writeID)
		}
	}
	l.traceCopies(p)
	w := l.r.w
	if w.restoredAt == stillRestoring && len(p.Bookings) > 0 {
		w.restoredAt = w.truth.Books().Now()
	}
	for _, sent := range p.Copies {
		written := usage.WriteID{Series: sent.WriteID.Series, Number: cmp.Or(sent.Reverses, sent.WriteID.Number)}
		t := l.writes[written]
		if t == nil {
			l.r.w.violate("Booked", "%s sends a copy of %v, which it has never written", l.r.name, entryList(sent.Entries))
			continue
		}
		t.isParked = true
		if p.Now-sent.Age < w.restoredAt { // by a wrong clock, a later write can seem to be from before the restore
			l.excuse(t, tolerance.ForgottenLine)
		}
		if sent.Reverses != 0 {
			l.reversals[sent.WriteID] = t
		}
	}
}

func (l *lines) noteBooked(writeID usage.WriteID) {
	if t := l.reversals[writeID]; t != nil {
		if !t.isBooked || t.isReversalBooked {
			l.r.w.violate("Booked", "%v of %s are reversed twice, or without being booked", entryList(t.entries), l.r.name)
		}
		t.isReversalBooked = true
		return
	}
	if t := l.writes[writeID]; t != nil {
		if t.isBooked && !t.mayBeBookedAgain {
			l.r.w.violate("Booked", "%v of %s are booked again, with the same ticket", entryList(t.entries), l.r.name)
		}
		t.isBooked = true
		t.mayBeBookedAgain = false
	}
}

// noteCopied tells the observer of a write, or its reversal, that has reached the books only as a copy. t may be nil.
func (l *lines) noteCopied(t *ticketedWrite) {
	if t == nil || t.isExcused {
		return
	}
	for _, e := range t.entries {
		if t.isReversed {
			e.Net = -e.Net
		}
		l.r.w.observer.OnlyCopied(e)
	}
}

// noteUnbookedCopies calls noteCopied at the end of a run for the copies that the books have got, but never booked.
func (l *lines) noteUnbookedCopies() {
	for _, t := range l.writes {
		if t.isParked && t.isOpen() {
			l.noteCopied(t)
		}
	}
}

// hasCopies reports whether an agent of the region or the books hold a copy that may yet be charged.
func (l *lines) hasCopies() bool {
	holdsSome := func(a *agent) bool { return len(a.rounds.reporter.Unconfirmed()) > 0 }
	isDue := func(c budget.ParkedCopy) bool { return c.Reverses == 0 }
	for _, stored := range l.r.w.truth.Books().Snapshot().WriteIDs {
		if stored.Region == l.r.name && slices.ContainsFunc(stored.Parked, isDue) {
			return true
		}
	}
	return slices.ContainsFunc(l.r.agents, holdsSome)
}

// checkWrites checks at the end of a run that no write with a write ID is lost.
func (l *lines) checkWrites() {
	if len(l.writes) == 0 || l.hasCopies() {
		return
	}
	byNumber := func(a, b usage.WriteID) int {
		return cmp.Or(cmp.Compare(a.Series, b.Series), cmp.Compare(a.Number, b.Number))
	}
	// A company's writes are checked through its invoices, because its customers can be erased.
	isAudited := func(e usage.Entry) bool { return !company.Owns(e.Key) }
	for _, writeID := range slices.SortedFunc(maps.Keys(l.writes), byNumber) {
		t := l.writes[writeID]
		waitsInStore := t.isOrphan && !t.isAtRisk
		if t.isOpen() && !waitsInStore && slices.ContainsFunc(t.entries, isAudited) {
			l.r.w.violate("Booked", "%s has lost %v, although they have a ticket", l.r.name, entryList(t.entries))
		}
	}
}

// Flush implements usage.Store.
func (p linesPort) Flush(ctx context.Context, flushes []usage.Flush) ([]uint64, error) {
	l := p.a.region.lines
	by := p.a.rounds
	added := make([]func(), len(flushes))
	ended := make([]func(refused, unanswered bool), len(flushes))
	for i := range flushes {
		added[i], ended[i] = l.seen.Flushing(p.a.name, &flushes[i])
	}
	var positions []uint64
	_, err := p.call(ctx, longStoreTimeout, func() {
		positions = l.store.Flush(l.time(), flushes)
		for i, f := range flushes {
			if hasNoTable := positions[i] == 0; hasNoTable {
				l.r.w.tolerances.Happen(tolerance.NewStore)
			}
			if f.IsAddedAt(positions[i]) {
				l.r.w.count("budgets charged after an outage")
				l.r.w.traceEntries(p.a.name, "flushes", f.Entries)
				l.noteWrite(by, f.WriteID, f.Entries...)
				l.observer().Flushed(l.r.name, f.Entries)
				added[i]()
			}
		}
	})
	for i, f := range flushes {
		ended[i](err == nil && !f.IsAddedAt(positions[i]), err != nil)
		if err != nil {
			l.r.w.count("flushes that are left to the books")
			l.r.w.traceEntries(p.a.name, "gets no reply to its flush of", f.Entries)
			t := l.noteWrite(by, f.WriteID, f.Entries...)
			t.isUnacked = true
			l.markAtRisk(t)
		}
	}
	if err != nil {
		return nil, err
	}
	return positions, nil
}
