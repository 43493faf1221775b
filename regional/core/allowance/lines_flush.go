package allowance

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A flush writes usage from an agent's memory to the store. Its write ID shows later whether a failover of Redis has
// lost it: see usage.WriteID.

// addWriteID stores the write ID of a write beside its entries, unless it is zero.
func (es *Entries) addWriteID(t usage.WriteID) {
	if t.IsZero() {
		return
	}
	added := usage.NewWriteIDSet(t.Series, t.Number)
	bySeries := func(s usage.WriteIDSet, series uint64) int { return cmp.Compare(s.Series, series) }
	if i, found := slices.BinarySearchFunc(es.writeIDs, t.Series, bySeries); found {
		es.writeIDs[i] = es.writeIDs[i].Union(added)
	} else {
		es.writeIDs = slices.Insert(es.writeIDs, i, added)
	}
}

// Flush is Store.Flush.
func (ls *Lines) Flush(now quota.Micros, flushes []usage.Flush) (positions []uint64) {
	for _, f := range flushes {
		l := &ls.Lines[f.Shard]
		positions = append(positions, l.position())
		if !f.IsAddedAt(l.position()) {
			continue
		}
		for _, e := range f.Entries {
			l.Open.Add(now, e, 0)
		}
		l.Open.addWriteID(f.WriteID)
	}
	return positions
}

// position returns the id of the batch that the open entries will follow, or 0 if the line has no table that it
// trusts.
func (l *line) position() uint64 {
	if l.Last == 0 || l.trust == untrusted {
		return 0
	}
	return cmp.Or(l.sealedID, l.Last)
}
