package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The planner recovers the writes that a region's Redis has lost (see usage.WriteID). It adds their parked copies to
// the entries of the line's next booking, so that allowances, hints, renames and erasures treat them like any other
// usage. No copy is charged twice that way, because the books accept only one booking after each batch, and then drop
// the copies that it names.

// maxRecoveredBytes bounds the copies that one booking recovers. The others wait for the next batch.
const maxRecoveredBytes = 1 << 20

// copiesToPark returns the copies of a request that the books need, with their ages at the time of the command.
func copiesToPark(postedAt quota.Micros, r *region, req *usage.Request) (all []usage.WriteCopy) {
	inTransit := req.TransitTime(postedAt)
	for _, c := range req.Copies {
		if r.writeIDs.needs(&c) {
			c.Age += inTransit
			all = append(all, c)
		}
	}
	return all
}

// ageCopiesBeforeRestore dates the copies from before a restore by the agents' clocks, so that the books drop them. The
// gap of a restore ends by those clocks, and later commands can be ahead of them. With a leader that is 50 s ahead, a
// write from 15 s before the end would otherwise seem to be from 35 s after it.
func ageCopiesBeforeRestore(b *Books, post *Command, ahead quota.Micros) {
	for i := range post.Copies {
		c := &post.Copies[i]
		if writtenAt := post.Now - ahead - c.Age; writtenAt < b.lost.End {
			c.Age += ahead
		}
	}
}

// seenWriteIDs answers Request.Released.
func seenWriteIDs(r *region, released []usage.WriteID) (all []usage.WriteIDSet) {
	for _, t := range released {
		if seen, ok := r.writeIDs.seen[t.Series]; ok {
			all = append(all, seen.WriteIDSet)
		}
	}
	return all
}

// recoverWith returns the entries and the write IDs of the parked copies that are to be charged with a batch, which
// must follow its line's last one.
func recoverWith(r *region, batch *usage.Batch) ([]usage.Entry, []usage.WriteIDSet) {
	entries, writeIDs := gatherCopies(r.writeIDs.parked[batch.Shard], func(c *ParkedCopy) bool {
		if c.Reverses != 0 {
			return hasWriteID(batch.WriteIDs, c.Reversed())
		}
		return c.Waited && !hasWriteID(batch.WriteIDs, c.WriteID)
	})
	return netRefunds(entries), writeIDs
}

// gatherCopies returns the entries and the write IDs of the copies that are due, up to maxRecoveredBytes.
func gatherCopies(
	parked []ParkedCopy, isDue func(*ParkedCopy) bool,
) (entries []usage.Entry, writeIDs []usage.WriteIDSet) {
	var series []uint64
	numbers := map[uint64][]uint64{}
	bytes := 0
	for i := 0; i < len(parked) && bytes < maxRecoveredBytes; i++ {
		c := &parked[i]
		if !isDue(c) {
			continue
		}
		bytes += c.Bytes()
		entries = append(entries, c.Entries...)
		if numbers[c.WriteID.Series] == nil {
			series = append(series, c.WriteID.Series)
		}
		numbers[c.WriteID.Series] = append(numbers[c.WriteID.Series], c.WriteID.Number)
	}
	for _, id := range series {
		writeIDs = append(writeIDs, usage.NewWriteIDSet(id, numbers[id]...))
	}
	return entries, writeIDs
}

// netRefunds takes refunds off the reservations that they settle, as the store had done. Otherwise a hundred estimates
// of 4,000 would be charged before their refunds, and pass thresholds that the real usage of 10,000 does not reach.
func netRefunds(entries []usage.Entry) []usage.Entry {
	type request struct {
		key         quota.Key
		made, until quota.Micros
	}
	charges := map[request]*usage.Entry{}
	for i, e := range entries {
		if e.Net > 0 && e.Latest != 0 {
			charges[request{e.Key, e.Made, e.Until}] = &entries[i]
		}
	}
	for i, e := range entries {
		if charge := charges[request{e.Key, e.Made, e.Until}]; e.IsRefund() && charge != nil {
			netted := min(-e.Net, charge.Net)
			charge.Net -= netted
			charge.Netted = max(charge.Netted, e.Made)
			entries[i].Net += netted
		}
	}
	return slices.DeleteFunc(entries, func(e usage.Entry) bool { return e.Net == 0 && e.Latest == 0 })
}

// refundRemoved adds to a tick's command the parked refunds of a region that was removed by force. No batch may ever
// say whether its Redis had them, so the doubt goes in the customer's favour: refunds are booked, and costs are not.
func refundRemoved(b *Books, post *Command) {
	isCopy := func(c *ParkedCopy) bool { return c.Reverses == 0 }
	for _, r := range b.removed {
		bytes := 0
		for shard := 0; shard < usage.Shards && bytes < maxRecoveredBytes; shard++ {
			entries, writeIDs := gatherCopies(r.writeIDs.parked[shard], isCopy)
			if len(writeIDs) == 0 {
				continue
			}
			bytes += usage.EntriesBytes(entries)
			refunds := slices.DeleteFunc(entries, func(e usage.Entry) bool { return !e.IsRefund() })
			id := cmp.Or(mix(writeIDs[0].Series, int64(writeIDs[0].Bounds[0])), 1)
			post.Handed = append(post.Handed, Booking{Shard: shard, ID: id, Entries: refunds, Recovered: writeIDs})
		}
		if len(post.Handed) > 0 {
			post.Region = r.name
			return
		}
	}
}
