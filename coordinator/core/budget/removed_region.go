package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A region that is removed by force may only be partitioned, and its store may have usage that is not booked. Its
// allowances go to the other regions, but the books keep the last batch of each line. If it is added again, each line
// goes on from there, and is up to date after two batches:
//
//	batch 1  was sealed when the region lost its link. Its answer replaces the table and the hints that the store has.
//	batch 2  has all that was spent from then until that answer.
//
// Both are booked into the running period, without the customers who were erased meanwhile.

const (
	// KeepRemoved is how long the books wait for a region that was removed by force.
	KeepRemoved = 35 * 24 * 3600 * quota.Second
	// batchesToReturn is how many batches each line of a returning region must send before all its old usage is booked.
	batchesToReturn = 2
)

// AwaitReturn keeps what is needed to bill a region if it is added again. Call it before the Follow that removes it.
func (b *Books) AwaitReturn(name string) {
	r := b.region(name)
	kept := &region{name: name, deferred: r.deferred, writeIDs: r.writeIDs, keptUntil: b.now + KeepRemoved}
	for i := range r.lines {
		booked := &r.lines[i]
		kept.lines[i] = bookedLine{
			last: booked.last, at: booked.at, number: booked.number, erasure: booked.erasure, owes: batchesToReturn,
		}
	}
	b.removed = append(b.removed, kept)
}

// admit returns the state for a region that is added: what AwaitReturn has kept, or new lines. A new line starts with a
// made-up last batch id, so that any store's first batch causes a full resync.
func (b *Books) admit(name string) *region {
	if r := findRegion(b.removed, name); r != nil {
		b.removed = slices.DeleteFunc(b.removed, func(other *region) bool { return other == r })
		r.keptUntil = 0
		return r
	}
	r := &region{name: name}
	r.writeIDs.horizon = b.behaviour.writeIDHorizon(b)
	for i := range r.lines {
		r.lines[i].last = digest(name, int64(b.cfg.Version), int64(i)) | 1
	}
	return r
}

// expireRemoved forgets the removed regions that have not returned within KeepRemoved.
func (b *Books) expireRemoved() {
	b.removed = slices.DeleteFunc(b.removed, func(r *region) bool { return b.now >= r.keptUntil })
}

// knownRegions returns the regions of the cluster, and then the removed ones. Read only.
func (b *Books) knownRegions() []*region {
	return append(slices.Clip(b.regions), b.removed...)
}

// regionOf returns the region of a command, or nil. Only the refund of its parked copies may name a removed region.
// refundRemoved posts that as a handover whose bookings all have Recovered, which those of an agent never have.
func (b *Books) regionOf(p *Command) *region {
	if len(p.Bookings) == 0 && len(p.Handed) > 0 && len(p.Handed[0].Recovered) > 0 {
		return findRegion(b.knownRegions(), p.Region)
	}
	return b.region(p.Region)
}

// Unreported returns the regions that were removed by force, and whose usage may still come. At is the time of their
// last report.
func (b *Books) Unreported() (all []Absence) {
	for _, r := range b.knownRegions() {
		if r.owesBatches() {
			all = append(all, Absence{At: r.lastBooked(), Region: r.name})
		}
	}
	return all
}

// owesBatches reports whether a region may have usage from before its removal. One that never reported has none.
func (r *region) owesBatches() bool {
	return slices.ContainsFunc(r.lines[:], func(booked bookedLine) bool { return booked.owes > 0 && booked.at > 0 })
}

// lastBooked returns when the last batch of a region was booked, 0 if none was.
func (r *region) lastBooked() (at quota.Micros) {
	for i := range r.lines {
		at = max(at, r.lines[i].at)
	}
	return at
}
