package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Frozen: logs of cluster version 6 and older must keep their meaning.

// version6 is the behaviour of cluster version 6, as overrides of version7 (see version.go). Its entries have no
// timestamps, except for refunds under a LateKey. It guesses the period of other refunds, and drops what exceeds the
// charges. The entry booked last chooses the plan.
type version6 struct{ version7 }

// origin says where and when an entry was made.
type origin struct {
	region string
	// after is when the batch before it was booked.
	after quota.Micros
	// reserved is the time of the reservation that it refunds, 0 if it names none.
	reserved quota.Micros
}

func (version6) chargeAll(b *Books, r *region, bk *Booking) []quota.Key {
	from := origin{region: r.name, after: r.lines[bk.Shard].at}
	charged := make([]quota.Key, 0, len(bk.Entries))
	var late []usage.Entry
	for _, e := range bk.Entries {
		if usage.IsPseudoKey(e.Key) {
			late = append(late, e)
		} else {
			charged = b.forwardUndated(charged, e, from)
		}
	}
	for _, e := range late { // after the others, among which their reservations can be
		e.Key, from.reserved = usage.SplitLate(e.Key)
		charged = b.forwardUndated(charged, e, from)
	}
	return charged
}

// forwardUndated books an entry into its key's account, or into the successor if the budget was renamed. It appends the
// key and any successor to charged.
func (b *Books) forwardUndated(charged []quota.Key, e usage.Entry, from origin) []quota.Key {
	a := b.open(e.Key)
	charged = append(charged, e.Key)
	successor := b.successorOf(e.Key)
	if successor == "" {
		b.change(e.Key, a, func() { b.chargeUndated(a, e, from) })
		return charged
	}
	a = b.open(successor)
	b.change(successor, a, func() { b.chargeUndated(a, usage.Entry{Key: successor, Net: e.Net}, from) })
	b.behaviour.requireFitAfterEdit(b, a)
	return append(charged, successor)
}

func (b *Books) chargeUndated(a *account, e usage.Entry, from origin) {
	b.noteEvents(e.Key, a.prepare(&b.accountContext, e))
	net := e.Net
	if net < 0 && a.hasPeriod() {
		net = -b.refundable(a, -net, from)
	}
	a.bill(&b.accountContext, a.chosen, net)
	b.noteEvents(e.Key, a.checkThresholds(&b.accountContext))
}

// refundable returns the part of a refund that counts in the running period. It makes corrections of the other parts.
// What no period has charged is not refunded, so none is below 0.
func (b *Books) refundable(a *account, refund quota.Tokens, from origin) quota.Tokens {
	if from.reserved > 0 {
		refund -= a.correctAt(&b.accountContext, from.reserved, refund)
	}
	if a.limit != nil && !a.limit.InFixedWindows() {
		return refund
	}
	running := min(refund, max(0, a.period.Charged))
	if refund > running && from.reserved == 0 && b.mayPredate(from, a.period.Start) {
		a.correctAt(&b.accountContext, a.period.Start-1, refund-running)
	}
	return running
}

// correctAt is correct for the closed period of a time.
func (a *account) correctAt(t *accountContext, reserved quota.Micros, refund quota.Tokens) quota.Tokens {
	c := a.customerOrZero()
	i := slices.IndexFunc(c.Closed, func(p Period) bool { return p.has(reserved) })
	if i < 0 || reserved >= a.period.Start {
		return 0
	}
	return a.correct(t, c.Closed[i], never, refund)
}

// mayPredate reports whether an entry may have been made before a period began, although it is booked only now.
func (b *Books) mayPredate(from origin, start quota.Micros) bool {
	if from.after < start && b.now-start <= silentAfter {
		return true
	}
	return slices.ContainsFunc(b.absences, func(x Absence) bool {
		return x.Region == from.region && x.concerns(start) && b.now-x.Until <= 2*silentAfter
	})
}

// withUndatedEntries books batches that still have entries without timestamps after the upgrade to version 7, because
// their region learned of it late.
type withUndatedEntries struct{ newestVersion }

func (withUndatedEntries) chargeAll(b *Books, _ *region, bk *Booking) []quota.Key {
	if slices.ContainsFunc(bk.Entries, b.namesAnotherPlan) {
		for _, e := range bk.Entries {
			if !usage.IsPseudoKey(e.Key) {
				b.choosePlan(e)
			}
		}
	}
	charged := make([]quota.Key, 0, len(bk.Entries))
	for _, refunds := range []bool{false, true} {
		for _, e := range bk.Entries {
			if e.IsRefund() == refunds {
				charged = b.chargeOne(charged, b.datedOnArrival(e), never)
			}
		}
	}
	return charged
}

// datedOnArrival gives a time to a refund that has none.
func (b *Books) datedOnArrival(e usage.Entry) usage.Entry {
	if e.IsDated() {
		return b.clamped(e)
	}
	if usage.IsPseudoKey(e.Key) {
		e.Key, e.Made = usage.SplitLate(e.Key)
	}
	if e.IsRefund() {
		e.Made = cmp.Or(e.Made, b.now)
	}
	return e
}

func (version6) withoutErased(b *Books, booked *bookedLine, bk Booking) *Booking {
	if b.erasures.awaits(booked) {
		b.dropErased(booked, &bk, func(quota.Key) bool { return false })
	}
	return &bk
}

func (version6) inUnit(_ *account, name uint64) uint64 { return name }

func (version6) followsThresholds(*account) bool { return false }

func (version6) needsMonth(*account) bool { return false }

func (version6) rememberTerms(*accountContext, *Change, *Customer) {}

func (version6) capLoneKeys(*Books, *region, *Booking, bool) {}

// Before quota.InvoiceVersion, a command cannot say that it restores a backup. So the two times are stored as absences
// of these pseudo-regions, which a later upgrade converts (recallRestore).
const backupMark, restoreMark = " backed up", " restored"

// Restoration returns absences that note a restore, in a cluster of quota.CustomerVersion. It is for the leader that
// posts a backup of that version.
func Restoration(backup, now quota.Micros) []Absence {
	return []Absence{{At: backup, Region: backupMark}, {At: max(now, backup+1), Region: restoreMark}}
}

// recallRestore converts the absences of the last Restoration into the gap of lost usage, unless a later restore has
// set that.
func (b *Books) recallRestore() {
	var lost gap
	b.absences = slices.DeleteFunc(slices.Clone(b.absences), func(x Absence) bool {
		switch x.Region {
		case backupMark:
			lost.Start = x.At
		case restoreMark:
			lost.End = x.At
		}
		return x.Region == backupMark || x.Region == restoreMark
	})
	if b.lost == (gap{}) {
		b.lost = lost
	}
}
