package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file bounds the work of one round, so that it does not hold up the Raft log. Even a small batch can require a
// visit to every account of its shard: for a sweep, a recheck of allowances after an edit, or a backlog of hints. With
// a million accounts, that is about 16,000 for each of a round's 64 lines. So a round visits about sweepAccounts for
// each kind of work, and postpones the rest. The batch's usage is always booked.

// fewAccounts is the number of visits that each line may make in every round, without rationing.
const fewAccounts = 200

// renameWeight is how many visits a key counts for during a rename, which plans each customer under several names.
const renameWeight = 8

// keyWeight returns how many visits it takes to plan or review one key.
func keyWeight(b *Books) int {
	if b.renames.mayBeHeld() {
		return renameWeight
	}
	return 1
}

// keysPerStep bounds the keys that one step of a sweep reviews, and the flagged keys that one batch replans.
func keysPerStep(b *Books) int { return sweepAccounts / keyWeight(b) }

// visits rations one kind of work among a region's lines. Lines ask in shard order, and each round starts with the
// first line that the last one refused, so none starves.
type visits struct {
	// from is the first shard that may work in this round. next is the first that was refused, or 0 if none was.
	from, next int
	// accounts counts this round's visits, and first is the shard that made the first ones.
	accounts, first int
}

// allow reports whether a line may visit so many accounts in this round, and counts them if so. The first eligible line
// may, however many it needs.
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

// workload bounds the work of a region's rounds.
type workload struct {
	// checking covers the rechecks for stale lines and growing defaults. While lines wait for it, the other two kinds are
	// postponed.
	checking visits
	// planning covers sweeps and the keys flagged for replanning, and answering covers queued hints.
	planning, answering visits
}

func (w *workload) mayPlan(shard, accounts int) bool {
	return w.hasCapacityFor(accounts) && w.planning.allow(shard, accounts)
}

func (w *workload) mayAnswer(shard, accounts int) bool {
	return w.hasCapacityFor(accounts) && w.answering.allow(shard, accounts)
}

func (w *workload) hasCapacityFor(accounts int) bool {
	return accounts <= fewAccounts || !w.awaitsChecks()
}

func (w *workload) awaitsChecks() bool { return w.checking.from != 0 }

func (w *workload) endRound() {
	w.checking.endRound()
	w.planning.endRound()
	w.answering.endRound()
}

// takeBatch fills the booking of a batch that its line accepts, with as much optional work as the round has
// capacity for.
func (p *Planner) takeBatch(
	now quota.Micros, b *Books, r *region, bk *Booking, batch *usage.Batch, wants []usage.Want,
) {
	work := &p.peer(r).work
	planned := &p.peer(r).lines[batch.Shard]
	booked := &r.lines[batch.Shard]
	accounts := b.shards[batch.Shard].accounts.len()
	if booked.at > 0 {
		planned.laterBatch = batch.ID
	}
	if batch.First { // the line has no hints
		planned.resendFrom = 0
		p.sweeper.due |= usage.Only(batch.Shard)
	}
	p.resumeHints(b, planned, batch)
	p.meet(b)
	if p.sweeper.isDue(batch.Shard) && !p.sweepsWait(now, b) && work.mayPlan(batch.Shard, accounts) {
		p.sweep(now, b, batch.Shard)
	}
	b.prefetch(batch.Entries)
	p.sweeper.countOpened(b, batch.Entries)
	planned.chooseReplans(b, work, batch.Shard)

	planned.journal.note(b, booked, batch.Entries)
	booked.place(bk, batch)
	bk.WriteIDs = batch.WriteIDs
	var recovered []usage.Entry
	recovered, bk.Recovered = recoverWith(r, batch)
	entries := append(slices.Clip(batch.Entries), recovered...)
	p.plan(now, b, r, bk, entries, wants)
	bk.Denied = denialsOf(b, r, entries, wants)

	grows := func(w usage.Allowance) bool {
		headroom, _ := b.defaultHeadroom(r, batch.Shard, w.Name)
		return min(w.Tokens, headroom) > max(0, booked.defaults.get(w.Name, present))
	}
	needsCheck := booked.stale || slices.ContainsFunc(bk.Wishes.Defaults, grows)
	checks := needsCheck && work.checking.allow(batch.Shard, accounts)
	if !checks && accounts > fewAccounts {
		postponeCheck(booked, bk)
	}
	if proposed, differs := p.proposePermit(b, r, batch.Shard); differs {
		bk.Wishes.Defaults = append(bk.Wishes.Defaults, usage.Allowance{Name: localPermit, Tokens: proposed})
	}
}

// postponeCheck keeps a booking from rechecking its whole shard, whatever is committed before it. An edit can make the
// line stale meanwhile, and the last rollover of an edit gives headroom to the defaults of all lines at once.
func postponeCheck(booked *bookedLine, bk *Booking) {
	bk.StaysStale = true
	bk.Wishes.Defaults = slices.DeleteFunc(bk.Wishes.Defaults, func(w usage.Allowance) bool {
		return w.Tokens > max(0, booked.defaults.get(w.Name, present))
	})
}

// AwaitsDefaults reports whether a region still lacks default allowances for a new budget, in books so large that
// granting them takes many rounds. If it got the new rules now, each request for that budget would wait for a round.
func (b *Books) AwaitsDefaults(region string) bool {
	r := b.region(region)
	return r != nil && b.Len() > sweepAccounts && awaitsDefaults(b, r)
}

// awaitsDefaults reports whether a line of a region lacks a default that it could get.
func awaitsDefaults(b *Books, r *region) bool {
	shares := sharesOf(b, r)
	for shard := range r.lines {
		for _, w := range diffDefaults(b, r, shard, &shares).changes {
			headroom, _ := b.defaultHeadroom(r, shard, w.Name)
			if min(w.Tokens, headroom) > 0 && r.lines[shard].defaults.get(w.Name, present) == usage.None {
				return true
			}
		}
	}
	return false
}
