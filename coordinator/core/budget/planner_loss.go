package budget

import (
	"cmp"
	"hash/maphash"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Usage is lost if a store loses data before it has reported, and if the books lose batches in a restore or a recovery.
// The planner records such losses, so that an export can warn that a period's usage may be too low.

// lossMargin widens the time span of a loss at both ends. Usage can be that much older than the last report and yet be
// missing from it, and a store goes on accepting usage until the leader's answer has arrived.
const lossMargin = 3 * quota.Second

// Losses returns the spans in which a region has lost usage, as far as a request shows them. Add them to the request's
// command, whose time is now. The span of a restore begins with its backup. It is for quorate's own use.
func (p *Planner) Losses(now quota.Micros, b *Books, region string, req *usage.Request) (all []Absence) {
	r := b.region(region)
	if r == nil {
		return nil
	}
	until := max(now, b.now) + lossMargin
	var isRestore bool
	var lastReport quota.Micros
	for i := range req.Batches {
		batch := &req.Batches[i]
		booked := &r.lines[batch.Shard]
		isRestore = isRestore || predatesRestore(b, booked, batch)
		wasReset := booked.wasResetBefore(batch) && p.peer(r).lines[batch.Shard].replaced != batch.Prev
		if wasReset || booked.isBehind(batch.PrevNumber) {
			lastReport = max(lastReport, booked.at)
		}
	}
	if isRestore {
		all = append(all, Absence{Region: region, At: b.lost.Start, Until: until, Dropped: true})
	}
	if lastReport != 0 {
		pr := p.peer(r)
		pr.lossSince = max(pr.lossSince, lastReport-lossMargin)
		all = append(all, Absence{Region: region, At: pr.lossSince, Until: until, Dropped: true})
	}
	return all
}

// wasResetBefore reports whether a batch is the first after its store has lost the line or some writes. A batch that
// does not follow the last one proves nothing: it may be a slow agent's copy of an earlier one.
func (l *bookedLine) wasResetBefore(batch *usage.Batch) bool {
	// See removed_region.go, retired.go and numbering.go.
	onlyGotNewTable := l.owes == batchesToReturn-1 || l.retired.Resync || l.hasForeignTable
	return batch.First && batch.Prev == l.last && !onlyGotNewTable
}

// predatesRestore reports whether a batch continues a line of the books that a restore has replaced.
func predatesRestore(b *Books, booked *bookedLine, batch *usage.Batch) bool {
	return b.lost.Start != 0 && booked.at == 0 && batch.Prev != 0 && batch.Prev != booked.last
}

// keepMark completes the answer that replaces a line's hints. Without a mark, the line would hold local-first budgets
// to their allowances until a later round. A mark needs all hints, so they must fit into the answer.
func (p *Planner) keepMark(b *Books, r *region, batch *usage.Batch, a *usage.Answer) {
	if b.Behind() != 0 || p.closing(b, r) {
		return
	}
	wasUnmarked := func(class uint32) bool { return !slices.Contains(batch.Mark.Classes, class) }
	classes := slices.DeleteFunc(slices.Clone(p.local.of(b.cfg.Rules, batch.Shard)), wasUnmarked)
	accounts := &b.shards[batch.Shard].accounts
	bytes := 0
	for k := range accounts.keys {
		bytes += usage.KeyBytes(k)
	}
	if len(classes) == 0 || bytes > maxHintBytes {
		return
	}
	all := slices.Collect(accounts.keys)
	for _, h := range a.Hints {
		all = append(all, h.Key)
	}
	slices.Sort(all)
	a.Hints = withoutOrphanedTerms(b, r, batch.Shard, hintsOf(b, r, slices.Compact(all)))
	a.Mark = usage.Mark{At: b.now, Classes: classes}
}

// journal is the leader's in-memory record of the charges that a line has recently reported. It resolves in-doubt
// charges: an agent's call to Redis timed out, and Redis then lost its data, so the agent cannot ask it whether the
// call ran. If the journal proves that no batch included the charge, the agent need not refund it. Where the journal
// cannot tell, the charge counts as possibly booked. Its times are request times, by the agents' clocks.
type journal struct {
	// begun is true once this leader has received a batch of the line.
	begun bool
	// horizon is the request time up to which the journal may be incomplete, because of eviction or an earlier leader.
	horizon quota.Micros
	// charges is a ring, whose oldest is at next once it is full.
	charges []reported
	next    int
}

// reported is an entry in a journal.
type reported struct {
	key          uint64 // its hash
	made, latest quota.Micros
	// maxCost is the largest single charge that the entry can include. It is unbounded if refunds may have been netted
	// into the entry.
	maxCost quota.Tokens
}

// journalLength bounds a journal. All lines of a region need 2 MB.
const journalLength = 1024

var journalSeed = maphash.MakeSeed()

// note takes the entries of a batch that is about to be booked.
func (j *journal) note(b *Books, booked *bookedLine, entries []usage.Entry) {
	// A restored line has no booking of its own, but the accounts include what it reported until the backup.
	lastBooked := cmp.Or(booked.at, b.lost.Start)
	if !j.begun && lastBooked != 0 {
		j.horizon = lastBooked + usage.ClockSlack
	}
	j.begun = true
	for _, e := range entries {
		switch {
		case e.Made == 0: // it began before entries had times
			j.horizon = max(j.horizon, b.now+usage.ClockSlack)
		case e.Latest != 0:
			j.add(e)
		}
	}
}

func (j *journal) add(e usage.Entry) {
	r := reported{key: maphash.String(journalSeed, string(e.Key)), made: e.Made, latest: e.Latest, maxCost: e.Net}
	if e.Netted != 0 {
		r.maxCost = quota.MaxTokens
	}
	if len(j.charges) < journalLength {
		j.charges = append(j.charges, r)
		return
	}
	j.horizon = max(j.horizon, j.charges[j.next].latest)
	j.charges[j.next] = r
	j.next = (j.next + 1) % journalLength
}

// rulesOut reports whether it is certain that no batch of the line included an in-doubt charge.
func (j *journal) rulesOut(charge usage.Entry) bool {
	key := maphash.String(journalSeed, string(charge.Key))
	earliest := charge.Made - charge.Made%usage.TimeGrain
	mayHaveIt := func(r reported) bool {
		return r.key == key && r.made <= charge.Made && earliest <= r.latest && charge.Net <= r.maxCost
	}
	return j.begun && j.horizon < earliest && !slices.ContainsFunc(j.charges, mayHaveIt)
}

// unbooked answers Request.Doubts.
func (pr *peer) unbooked(doubts []usage.Entry) (all []bool) {
	for _, e := range doubts {
		all = append(all, pr.lines[usage.ShardOf(e.Key)].journal.rulesOut(e))
	}
	return all
}
