package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A batch can make the leader and the books visit many more accounts than it has: its shard may need a sweep, its line
// may be stale or have many named keys or news, and a default may grow. The plan of a round visits about sweepAccounts
// in these ways, and so does its answer. They leave the rest to later rounds, so that other entries need not wait.

// fewAccounts is how many accounts each line of each round may visit.
const fewAccounts = 200

// visits shares out the room of a region's rounds among its lines. Lines ask in the order of their shards, and each
// round begins with the first line for which the last one had no room. So no line waits for ever.
type visits struct {
	// from is the first shard that may visit in this round. next is that for the next round, 0 while all had room.
	from, next int
	// accounts are those that this round has visited, and first is the shard that has begun with that.
	accounts, first int
}

// allow reports whether the round has room for a line to visit so many accounts, and counts them if so. The first line
// that asks always has.
func (v *visits) allow(shard, accounts int) bool {
	switch {
	case accounts <= fewAccounts:
		return true
	case shard < v.from:
		return false
	case v.accounts == 0:
		v.first = shard
	case shard != v.first && v.accounts+accounts > sweepAccounts:
		v.next = cmp.Or(v.next, shard)
		return false
	}
	v.accounts += accounts
	return true
}

func (v *visits) endRound() { *v = visits{from: v.next} }

// takeBatch fills the booking of a batch that follows its line's last one.
func (p *Planner) takeBatch(now quota.Micros, b *Books, r *region, bk *Booking, batch *Batch, wants []Want) {
	pr := p.peer(r)
	planned := &pr.lines[batch.Shard]
	booked := &r.lines[batch.Shard]
	accounts := len(b.shards[batch.Shard].accounts)
	mayVisit := func(accounts int) bool { return pr.planning.allow(batch.Shard, accounts) }
	checks := booked.stale && mayVisit(accounts)
	if accounts > fewAccounts && b.cfg.Cluster >= quota.ScaleVersion {
		bk.StaysStale = !checks // also if an edit overtakes the batch
	}
	if batch.First { // the line has no hints
		planned.newsSince = 0
		p.sweeper.due |= Only(batch.Shard)
	}
	p.meet(b)
	if p.sweeper.isDue(b, batch.Shard) && mayVisit(accounts) {
		p.sweep(now, b, batch.Shard)
	}
	p.sweeper.booked += len(batch.Entries)
	planned.postponed = !mayVisit(len(planned.named))

	bk.Prev = batch.Prev
	p.plan(now, b, r, bk, batch.Entries, wants)
	bk.Denied = b.denials(batch.Entries, wants)
	grows := func(w Allowance) bool { return w.Tokens > max(0, booked.defaults.get(w.Name, present)) }
	if !checks && slices.ContainsFunc(bk.Wishes.Defaults, grows) && !mayVisit(accounts) {
		bk.Wishes.Defaults = slices.DeleteFunc(bk.Wishes.Defaults, grows)
	}
}

// namedNow returns the named keys of a line that its batch is planned with. Those for which requests wait are never
// postponed.
func (p *Planner) namedNow(planned *plannedLine, shard int) keys {
	if !planned.postponed {
		return planned.named
	}
	var urgent keys
	for _, k := range p.claimed(shard) {
		urgent.add(k)
	}
	return urgent
}
