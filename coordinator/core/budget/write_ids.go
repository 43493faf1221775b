package budget

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// writeIDRegister is what the books know of one region's write IDs (see usage.WriteID). It makes each write with a
// write ID count exactly once, whether it arrives in a batch, as an agent's copy, or both.
//
// A copy whose write ID is unknown is "parked", because the write may still be in the line's sealed batch or open
// entries. If one of the next two batches brings the write ID, the copy is dropped. Otherwise Redis has lost the write,
// and the copy is charged with the second. A series is the numbered write IDs of one agent process for one line.
type writeIDRegister struct {
	// seen has the write IDs for which a copy is ignored: they are booked, parked, or released by their agent.
	seen map[uint64]SeenWriteIDs
	// horizon is the time before which a write may be booked although seen lacks it. Older copies are ignored too.
	horizon quota.Micros
	// parked has the copies of each line that wait for its batches, the oldest first.
	parked      [usage.Shards][]ParkedCopy
	parkedBytes int
	sum         uint64 // of the digests of seen and parked
}

// SeenWriteIDs is the write IDs of one series that the books have seen.
type SeenWriteIDs struct {
	usage.WriteIDSet
	// At is when the series was last active.
	At quota.Micros
}

// ParkedCopy is a copy that waits in the books. Its Age is 0.
type ParkedCopy struct {
	usage.WriteCopy
	// At is when it was parked.
	At quota.Micros
	// Waited is true once a batch has passed without the write ID. Unless the next one brings it, the copy is due.
	Waited bool
}

const (
	// maxParkedBytes bounds the parked copies of a region. Agents keep further ones, and send them again.
	maxParkedBytes = 64 << 20
	// keepReversals is how long a reversal waits for its call, which a paused Redis can run long after it was sent.
	keepReversals = 24 * 3600 * quota.Second
	// Each process of an agent brings up to 64 series. Whenever a region's reach a multiple of pruneSeriesEvery, those
	// that have been idle for keepSeries are deleted.
	pruneSeriesEvery = 2048
	keepSeries       = 48 * 3600 * quota.Second
)

func (reg *writeIDRegister) hasSeen(t usage.WriteID) bool { return reg.seen[t.Series].Has(t) }

// see adds write IDs to those that are seen.
func (reg *writeIDRegister) see(now quota.Micros, more usage.WriteIDSet) {
	if reg.seen == nil {
		reg.seen = map[uint64]SeenWriteIDs{}
	}
	old, isKnown := reg.seen[more.Series]
	if isKnown {
		reg.sum -= old.digest()
	}
	all := SeenWriteIDs{WriteIDSet: more.Union(old.WriteIDSet), At: now}
	reg.seen[more.Series] = all
	reg.sum += all.digest()
}

// prune deletes idle series, if their count has crossed a multiple of pruneSeriesEvery. before is the previous count.
func (reg *writeIDRegister) prune(now quota.Micros, before int) {
	if len(reg.seen)/pruneSeriesEvery == before/pruneSeriesEvery {
		return
	}
	for series, s := range reg.seen {
		if now-s.At >= keepSeries {
			reg.horizon = max(reg.horizon, s.At+usage.ClockSlack)
			reg.sum -= s.digest()
			delete(reg.seen, series)
		}
	}
}

// needs reports whether the books would take a copy now.
func (reg *writeIDRegister) needs(c *usage.WriteCopy) bool {
	return !reg.hasSeen(c.WriteID) && reg.parkedBytes < maxParkedBytes
}

func (reg *writeIDRegister) park(c ParkedCopy) {
	reg.parked[c.Shard] = append(reg.parked[c.Shard], c)
	reg.parkedBytes += c.Bytes()
	reg.sum += c.digest()
}

// unpark removes and returns all parked copies of a line.
func (reg *writeIDRegister) unpark(shard int) []ParkedCopy {
	all := reg.parked[shard]
	reg.parked[shard] = nil
	for i := range all {
		reg.parkedBytes -= all[i].Bytes()
		reg.sum -= all[i].digest()
	}
	return all
}

// awaitsBatch reports whether a line has copies that its next batches will settle. A reversal does not count, because
// its call has usually never run.
func (reg *writeIDRegister) awaitsBatch(shard int) bool {
	return slices.ContainsFunc(reg.parked[shard], func(c ParkedCopy) bool { return c.Reverses == 0 })
}

// activate turns a reversal whose call is booked into a plain copy, which the next batch charges.
func (c *ParkedCopy) activate() {
	c.Reverses = 0
	c.Waited = true
}

// noteBooking takes the write IDs of a booking, and drops the parked copies that it has settled: those whose write IDs
// it has brought, and those that the planner has recovered into its entries.
func (reg *writeIDRegister) noteBooking(now quota.Micros, bk *Booking) {
	before := len(reg.seen)
	for _, set := range bk.WriteIDs {
		reg.see(now, set)
	}
	reg.prune(now, before)
	for _, c := range reg.unpark(bk.Shard) {
		if hasWriteID(bk.WriteIDs, c.WriteID) || hasWriteID(bk.Recovered, c.WriteID) {
			continue
		}
		if hasWriteID(bk.WriteIDs, c.Reversed()) {
			c.activate()
		}
		if c.Reverses != 0 && c.Waited && now-c.At >= keepReversals {
			continue
		}
		c.Waited = true
		reg.park(c)
	}
}

// dropRecovered drops the parked copies that a booking outside the line's batches has charged.
func (reg *writeIDRegister) dropRecovered(bk *Booking) {
	for _, c := range reg.unpark(bk.Shard) {
		if !hasWriteID(bk.Recovered, c.WriteID) {
			reg.park(c)
		}
	}
}

// takeCopies parks the copies of a command, and notes the write IDs that their agent has released.
func (b *Books) takeCopies(r *region, p *Command) {
	if len(p.Copies)+len(p.Released) == 0 {
		return
	}
	reg := &r.writeIDs
	before := len(reg.seen)
	for _, c := range p.Copies {
		if !reg.needs(&c) {
			continue
		}
		reg.see(b.now, usage.NewWriteIDSet(c.WriteID.Series, c.WriteID.Number))
		if b.mayHaveForgotten(r, p.Now-c.Age) {
			continue
		}
		c.Age = 0
		parked := ParkedCopy{WriteCopy: c, At: b.now}
		if reg.hasSeen(c.Reversed()) {
			parked.activate()
		}
		b.parkUnlessErased(r, parked)
	}
	for _, t := range p.Released {
		if t.Number > 0 {
			reg.see(b.now, usage.WriteIDSet{Series: t.Series, Bounds: []uint64{1, t.Number + 1}})
		}
	}
	reg.prune(b.now, before)
}

// mayHaveForgotten reports whether a write of some time may be booked, although its write ID is not among those seen.
// That is so for all writes before a restore, because a backup has no write IDs.
func (b *Books) mayHaveForgotten(r *region, writtenAt quota.Micros) bool {
	return b.lost.isOpen() || writtenAt < max(r.writeIDs.horizon, b.lost.End)
}

// writeIDHorizon returns the horizon for a region that is added now. It may have been in the cluster before.
func (newestVersion) writeIDHorizon(b *Books) quota.Micros { return b.now }

// parkUnlessErased parks a copy without the entries of erased customers.
func (b *Books) parkUnlessErased(r *region, c ParkedCopy) {
	c.Entries = slices.DeleteFunc(slices.Clone(c.Entries), b.erasures.follows)
	if len(c.Entries) > 0 {
		r.writeIDs.park(c)
	}
}

// eraseParked removes erased customers from the copies that are parked already.
func (b *Books) eraseParked() {
	for _, r := range b.knownRegions() {
		for shard := range usage.Shards {
			for _, c := range r.writeIDs.unpark(shard) {
				b.parkUnlessErased(r, c)
			}
		}
	}
}

// hasInvalidWriteIDs reports whether the copies or released write IDs of a command are malformed. r may be nil.
func (p *Command) hasInvalidWriteIDs(r *region) bool {
	if r == nil {
		return len(p.Copies)+len(p.Released) > 0
	}
	return slices.ContainsFunc(p.Copies, isInvalidCopy) || slices.ContainsFunc(p.Released, usage.WriteID.Invalid)
}

func isInvalidCopy(c usage.WriteCopy) bool {
	if c.WriteID.Invalid() || c.Reverses >= c.WriteID.Number || c.Age < 0 {
		return true
	}
	asBooking := Booking{Shard: c.Shard, ID: c.WriteID.Series, Entries: c.Entries}
	return !asBooking.valid()
}

// RegionWriteIDs is the form in which a snapshot stores one region's writeIDRegister. A node that starts from the
// snapshot needs Seen to ignore copies of writes that are booked, and Parked to recover writes that Redis may have
// lost.
type RegionWriteIDs struct {
	Region string
	// Horizon is the time before which writes are not recovered, because the books may have forgotten their write IDs.
	Horizon quota.Micros
	Seen    []SeenWriteIDs
	Parked  []ParkedCopy
}

// storedWriteIDs returns the write ID state of each region that has any, in a deterministic order.
func (b *Books) storedWriteIDs() (all []RegionWriteIDs) {
	for _, r := range b.knownRegions() {
		reg := &r.writeIDs
		if len(reg.seen) == 0 && reg.horizon == 0 {
			continue
		}
		stored := RegionWriteIDs{Region: r.name, Horizon: reg.horizon, Parked: slices.Concat(reg.parked[:]...)}
		for _, series := range slices.Sorted(maps.Keys(reg.seen)) {
			stored.Seen = append(stored.Seen, reg.seen[series])
		}
		all = append(all, stored)
	}
	return all
}

// restoreWriteIDs is the reverse of storedWriteIDs.
func (b *Books) restoreWriteIDs(all []RegionWriteIDs) error {
	for _, r := range b.knownRegions() {
		r.writeIDs = writeIDRegister{}
	}
	isInvalid := func(c ParkedCopy) bool { return isInvalidCopy(c.WriteCopy) }
	for _, stored := range all {
		r := findRegion(b.knownRegions(), stored.Region)
		isDamaged := slices.ContainsFunc(stored.Seen, SeenWriteIDs.Invalid) || slices.ContainsFunc(stored.Parked, isInvalid)
		if r == nil || isDamaged {
			return fmt.Errorf("restore books: the tickets of region %q are invalid", stored.Region)
		}
		r.writeIDs.horizon = stored.Horizon
		for _, s := range stored.Seen {
			r.writeIDs.see(s.At, s.WriteIDSet)
		}
		for _, c := range stored.Parked {
			r.writeIDs.park(c)
		}
	}
	return nil
}

func (s *SeenWriteIDs) digest() uint64 {
	h := digest("seen", int64(s.Series), int64(s.At))
	for _, bound := range s.Bounds {
		h = mix(h, int64(bound))
	}
	return h
}

func (c *ParkedCopy) digest() uint64 {
	h := digest("parked", int64(c.WriteID.Series), int64(c.WriteID.Number), int64(c.Reverses), int64(c.At))
	if c.Waited {
		h = mix(h, 1)
	}
	for _, e := range c.Entries {
		h = mix(h, int64(digest(e.Key, int64(e.Net), int64(e.Chosen), int64(e.Made), int64(e.Latest), int64(e.Netted))))
		h = mixUnlessZero(h, int64(e.Plan), int64(e.Until))
	}
	return h
}

func hasWriteID(sets []usage.WriteIDSet, t usage.WriteID) bool {
	return slices.ContainsFunc(sets, func(s usage.WriteIDSet) bool { return s.Has(t) })
}
