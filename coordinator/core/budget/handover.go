package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// An agent that shuts down while Redis is unavailable would lose the usage that it has counted in memory. So it sends
// that straight to the leader, as a handover. This is booked outside the lines' sequence of batches, and changes no
// allowance table. Retries are deduplicated by the id of the handover's first batch.

// keptHandovers is how many handovers the books remember. An agent repeats one for some seconds at most.
const keptHandovers = 1024

// handedBy converts Request.Handed to Command.Handed.
func handedBy(req *usage.Request) (all []Booking) {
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
		r.writeIDs.dropRecovered(&bk)
		kept := b.behaviour.withoutErased(b, &r.lines[bk.Shard], bk)
		kept.Entries = b.mapPlans(r, kept.Entries)
		for _, k := range b.behaviourFor(kept).chargeAll(b, r, kept) {
			b.behaviour.requireFitAfterHandover(b, bk.Shard, b.account(k))
		}
	}
}

// tableToRead returns a line's table for an agent whose store is unavailable. That line sends no batch, so its
// allowances cannot be capped in the books, and the returned copy is capped instead. Otherwise each restarted agent
// would admit again what its predecessor has spent and handed over.
func (b *Books) tableToRead(r *region, shard int) usage.Table {
	booked := &r.lines[shard]
	if !booked.owesCaps() {
		return booked.table(&b.shards[shard])
	}
	var perKey map[string]quota.Tokens
	toCap := b.shards[shard].accounts.keys
	if !booked.stale {
		perKey = maps.Collect(booked.perKey.all(&b.shards[shard]))
		toCap = slices.Values(b.keysToCap(booked))
	}
	for k := range toCap {
		a := b.view(k)
		storeIn(&perKey, string(k), b.grant(r, k, a, booked.perKey.get(a.place, present)))
	}
	return usage.Table{Defaults: listOf(booked.defaults.now), Exceptions: listOf(perKey)}
}

// standingOfGrown returns Answer.Standing for the per-key allowances of a table. It follows custom limits and top-ups.
func standingOfGrown(b *Books, r *region, perKey []usage.Allowance) (all []usage.Allowance) {
	for _, e := range perKey {
		k := quota.Key(e.Name)
		a := b.view(cmp.Or(b.successorOf(k), k))
		if a.limit == nil {
			continue
		}
		limit := cmp.Or(b.classes[a.limit.Class()].Limit, a.limit) // an account that is behind can have a former class
		if standing := shareOf(limit, a.funded(), r.name, b.cfg.Shares); standing < e.Tokens {
			all = append(all, usage.Allowance{Name: e.Name, Tokens: standing})
		}
	}
	return all
}
