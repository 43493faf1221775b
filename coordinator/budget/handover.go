package budget

import "slices"

// An agent that shuts down while Redis is unavailable would lose the usage that it has counted in memory. So it sends
// that straight to the leader, as a handover. This is booked outside the lines' sequence of batches, and changes no
// allowance table. Retries are deduplicated by the id of the handover's first batch.

// keptHandovers is how many handovers the books remember. An agent repeats one for some seconds at most.
const keptHandovers = 1024

// handedBy converts Request.Handed to Posting.Handed.
func handedBy(req *Request) (all []Booking) {
	for _, batch := range req.Handed {
		all = append(all, Booking{Shard: batch.Shard, ID: batch.ID, Entries: batch.Entries})
	}
	return all
}

// hasTaken reports whether the handover with an id is booked.
func (b *Books) hasTaken(id uint64) bool { return slices.Contains(b.handovers, id) }

// bookHandover books a handover, unless it is booked already.
func (b *Books) bookHandover(r *region, handed []Booking) {
	if len(handed) == 0 || b.hasTaken(handed[0].ID) {
		return
	}
	b.handovers = appendLast(b.handovers, handed[0].ID, keptHandovers)
	for _, bk := range handed {
		r.tickets.dropRecovered(&bk)
		kept := b.behaviour.withoutErased(b, &r.lines[bk.Shard], bk)
		for _, k := range b.behaviourFor(kept).chargeAll(b, r, kept) {
			if b.headroom(nil, k, b.account(k)) < 0 {
				b.checkAgain(bk.Shard)
			}
		}
		b.shards[bk.Shard].edits++
	}
}

// checkAgain has the next batch of each region check all accounts of a shard.
func (b *Books) checkAgain(shard int) {
	for _, r := range b.regions {
		r.lines[shard].stale = true
	}
}

// tableToRead returns a line's table for an agent whose store is unavailable. That line sends no batch, so a stale
// table cannot be corrected in the books, and the returned copy is capped instead. Otherwise each restarted agent would
// admit again what its predecessor has spent and handed over.
func (b *Books) tableToRead(r *region, shard int) Table {
	booked := &r.lines[shard]
	if !booked.stale {
		return booked.table(&b.shards[shard])
	}
	var checked allowances
	for k, a := range b.shards[shard].accounts.all {
		checked.set(string(k), b.grant(r, k, a, booked.perKey.get(a.place, present)))
	}
	return Table{Defaults: listOf(booked.defaults.now), Exceptions: listOf(checked.now)}
}
