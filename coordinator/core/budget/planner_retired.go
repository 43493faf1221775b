package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// mayKeepRetiredHints reports whether a line's first booked batch comes from a store with hints that no answer would
// ever retire. The books take a line that was never booked to have no hints, so neither their log nor an erasure waits
// for it. But after a restore, a line without a number gets a break with all hints (see keepMark). If a customer's key
// is retired or erased before the line's next batch arrives, the answer to that batch must replace them.
//
// The books do not say whether a batch was its line's first. So one that an earlier leader has booked counts as such,
// which at worst replaces the hints once more.
func (planned *plannedLine) mayKeepRetiredHints(b *Books, batch *usage.Batch) bool {
	hasHintsOfBreak := b.lost.Start != 0 && batch.First && len(batch.Mark.Classes) > 0
	if !hasHintsOfBreak || batch.ID == planned.laterBatch {
		return false
	}
	return b.retired[batch.Shard].First > firstRetired || b.erasures.last > 0
}

// withoutOrphanedTerms keeps a customer's terms from being stored under an old key that has no account. A key is
// retired when it loses its account, so nothing would delete them again. The store keeps the hint that it has, unless
// this answer retires it.
func withoutOrphanedTerms(b *Books, r *region, shard int, hints []usage.Hint) []usage.Hint {
	if !b.needsOldHints(r) {
		return hints
	}
	kept := hints[:0]
	for _, h := range hints {
		switch {
		case h.Terms == (usage.Terms{}) || b.account(h.Key) != nil:
			kept = append(kept, h)
		case slices.Contains(b.retired[shard].keysFor(&r.lines[shard]), h.Key):
			kept = append(kept, usage.Hint{Key: h.Key})
		}
	}
	return kept
}
