package backup

import (
	"iter"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

// partBytes is about the size of the accounts and events of one command.
const partBytes = 1 << 20

// HasBooks reports whether Commands yields anything.
func (b *Backup) HasBooks() bool {
	return len(b.Accounts)+len(b.Tombstones)+len(b.Lines)+len(b.Events) > 0
}

// Commands returns the books in parts that each fit a log entry and a message. A part may be posted more than once.
// The events come first, because restoring an account can cause newer ones.
func (b *Backup) Commands() iter.Seq[budget.Command] {
	return func(yield func(budget.Command) bool) {
		part := b.firstCommand()
		size := 0
		// makeRoom is called before something is added to the part. It reports whether the caller wants more parts.
		makeRoom := func(bytes int) bool {
			if size < partBytes {
				size += bytes
				return true
			}
			full := part
			part = budget.Command{Now: b.BookedAt, Accounts: make([]budget.Account, 0, len(full.Accounts))}
			size = bytes
			return yield(full)
		}
		for _, e := range b.Events {
			if !makeRoom(e.Bytes()) {
				return
			}
			part.Events = append(part.Events, budget.Event(e))
		}
		for _, a := range b.Accounts {
			if !makeRoom(a.Bytes()) {
				return
			}
			part.Accounts = append(part.Accounts, budget.Account(a))
		}
		if b.HasBooks() {
			yield(part)
		}
	}
}

// firstCommand has all of the books but their events and accounts.
func (b *Backup) firstCommand() budget.Command {
	part := budget.Command{Now: b.BookedAt, Windows: b.Windows, Absences: b.Absences, Gaps: b.Gaps}
	part.Restored = marksRestoredPeriods(b.Version)
	for _, from := range slices.Sorted(maps.Keys(b.Renamed)) {
		part.Moves = append(part.Moves, rules.Move{From: from, To: b.Renamed[from]})
	}
	for _, t := range b.Tombstones {
		part.Tombstones = append(part.Tombstones, budget.Erasure(t))
	}
	for _, l := range b.Lines {
		part.Positions = append(part.Positions, budget.Position(l))
	}
	return part
}
