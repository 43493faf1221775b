package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Frozen: logs of cluster version 9 and older must keep their meaning.

// version9 is the behaviour of cluster version 9, as overrides of version10 (see version.go). It has no write IDs,
// and strips them from commands. Regions can still send some, if a version 9 backup is restored while they have newer
// data.
type version9 struct{ version10 }

func (version9) writeIDHorizon(*Books) quota.Micros { return 0 }

// earlyRefunds goes by a key's last charge in the batch, rather than by its oldest.
func (version9) earlyRefunds(entries []usage.Entry) (early, rest []usage.Entry) {
	if !slices.ContainsFunc(entries, usage.Entry.IsRefund) {
		return nil, entries
	}
	chargedFrom := map[quota.Key]quota.Micros{}
	for _, e := range entries {
		if e.Net > 0 {
			chargedFrom[e.Key] = e.Made
		}
	}
	return refundsBefore(chargedFrom, entries)
}

// beginWriteIDs is called at the upgrade to version 10. Restored books may have booked writes while stripping their
// write IDs, so copies of earlier writes must be ignored, or they could be charged twice.
func (b *Books) beginWriteIDs() {
	if b.lost == (gap{}) {
		return
	}
	for _, r := range b.knownRegions() {
		r.writeIDs.horizon = b.now
	}
}
