package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A batch that does not follow its line's last one means that one side has lost data, and ids alone do not say which.
// So the books number each line's batches. The store keeps the number that came with its last answer, and sends it with
// its next batch:
//
//	books   store
//	7       5      The store is behind. What it holds may be booked already, so it is dropped: a break.
//	5       7      The books are behind, after a restore or a recovery. They lack all that it holds, and book it.
//	               Only batches 6 and 7 are lost.
//
// If either side has no number yet, the answer is a break. A line's first number is the time, so that it exceeds those
// of an earlier region with the same name.

// Position is the last booked batch of a line, as a backup has it.
type Position struct {
	Region       string
	Shard        int
	Last, Number uint64
}

// Invalid reports whether a position from a backup is malformed.
func (p Position) Invalid() bool {
	return p.Region == "" || p.Shard < 0 || p.Shard >= usage.Shards || p.Last == 0 || p.Number == 0 || p.Number > maxNumber
}

// maxNumber is the largest number that a script can hold.
const maxNumber = uint64(quota.MaxTokens)

// isBehind reports whether the store has had an answer that the books know nothing of.
func (booked *bookedLine) isBehind(prevNumber uint64) bool {
	return booked.number != 0 && prevNumber > booked.number
}

// accepts reports whether the books would book a batch now.
func (booked *bookedLine) accepts(batch *usage.Batch) bool {
	return batch.Prev == booked.last || batch.ID != booked.last && booked.isBehind(batch.PrevNumber)
}

// place fills in what the books need to number the booking of a batch that they accept. That is usually nothing.
func (booked *bookedLine) place(bk *Booking, batch *usage.Batch) {
	bk.Prev = batch.Prev
	bk.First = batch.First && booked.hasForeignTable
	if booked.isBehind(batch.PrevNumber) {
		bk.PrevNumber = batch.PrevNumber
	}
}

// numberBatch numbers a batch that is about to be booked.
func (newestVersion) numberBatch(b *Books, r *region, bk *Booking) {
	booked := &r.lines[bk.Shard]
	isFirstAfterRestore := booked.hasForeignTable && booked.at == 0
	switch {
	case isFirstAfterRestore: // what the region has served meanwhile is late usage
		b.absences = b.absences.with(Absence{At: b.lost.Start, Region: r.name, Until: b.now})
	case bk.Prev != booked.last:
		booked.hasForeignTable = true
	case bk.First: // the store has taken the whole table
		booked.hasForeignTable = false
	}
	if booked.number == 0 {
		booked.number = uint64(b.now)
	}
	booked.number = max(booked.number, bk.PrevNumber) + 1
}

// Positions returns those of all numbered lines, for a backup. Read them after the accounts, so that a restore books no
// batch that these have already.
func (b *Books) Positions() (all []Position) {
	for _, r := range b.knownRegions() {
		for shard := range r.lines {
			if booked := &r.lines[shard]; booked.number != 0 {
				all = append(all, Position{Region: r.name, Shard: shard, Last: booked.last, Number: booked.number})
			}
		}
	}
	return all
}

// restorePositions takes the positions of a backup. A region that the new cluster lacks is kept like one that was
// removed by force.
func (b *Books) restorePositions(all []Position) {
	for _, p := range all {
		r := findRegion(b.knownRegions(), p.Region)
		if r == nil {
			r = b.admit(p.Region)
			r.keptUntil = b.now + KeepRemoved
			b.removed = append(b.removed, r)
		}
		if booked := &r.lines[p.Shard]; booked.number == 0 { // a restore may repeat its commands
			booked.last = p.Last
			booked.number = p.Number
			booked.hasForeignTable = true
		}
	}
}

// hasInvalidBackup reports whether the positions or the events that a command restores are malformed.
func (p *Command) hasInvalidBackup() bool {
	return slices.ContainsFunc(p.Positions, Position.Invalid) || slices.ContainsFunc(p.Events, Event.Invalid)
}
