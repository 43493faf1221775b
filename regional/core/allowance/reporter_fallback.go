package allowance

import (
	"maps"
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file is the in-memory fallback, which decides budgets while the store is unavailable. Agents cannot coordinate
// then, so each admits an equal part of what it knows the region to have:
//
//	a strict budget                      the allowance, read from the leader, less the unreported usage
//	a local-first budget                 what was left at the last update, from the store or the leader
//	the same, of a key that is unknown   the standing allowance, until the leader's hint has come
//
// With an allowance of 3,000, 200 unreported and two agents, each admits 1,400. A region's only agent knows all
// unreported usage, so it never exceeds a strict budget. Several agents can, because each may have missed what the
// others have charged since its last verdict. So they divide at most the standing allowance: a larger one has grown
// because its key spends fast, and much of it is probably spent.

// TakeInMemory decides asks in the in-memory fallback. If charge is set and all fit, it charges them in memory, from
// where they are flushed when the store recovers.
func (c *Reporter) TakeInMemory(now quota.Micros, checks []usage.Check, charge bool) []Outcome {
	c.mu.Lock()
	defer c.mu.Unlock()
	o := &c.Outage
	lines := linesOf(checks)
	wereActive := usage.Set(o.active.Or(uint64(lines)))
	if lines&^wereActive != 0 {
		c.requestRound(atOnce, lines)
	}

	all := make([]Outcome, len(checks))
	verdicts := make([]usage.Verdict, len(checks))
	earlier := map[quota.Key]quota.Tokens{} // what the checks so far cost
	for i := range checks {
		a := &checks[i]
		v, mayGrow := c.partOf(now, a)
		v.Fits = a.IsUnchecked() || !v.Crowded && usage.Add(earlier[a.Key], a.Need) <= v.Room
		earlier[a.Key] = usage.Add(earlier[a.Key], max(0, a.Cost))
		verdicts[i] = v
		all[i] = Outcome{Verdict: v, FromMemory: true, Coming: !v.Fits && mayGrow}
		if !v.Fits {
			c.pendingDenials.add(a)
			charge = false
		}
	}
	if !charge {
		return all
	}
	o.Lines.charge(now, checks, verdicts, (*usage.Check).IsMeter) // no answer drops what is in memory
	for i := range checks {
		all[i].Verdict = verdicts[i]
		c.pendingDenials.withdraw(&checks[i])
	}
	return all
}

// partOf returns a verdict whose Allowance and Room are this agent's part of the region's. mayGrow means that an
// inquiry is fetching the missing table or hint, so a denied request may wait for it. The caller holds the lock.
func (c *Reporter) partOf(now quota.Micros, a *usage.Check) (v usage.Verdict, mayGrow bool) {
	l := &c.Outage.Lines.Lines[usage.ShardOf(a.Key)]
	own := *a
	own.Unflushed = c.UnackedUsage.unbooked(now, a) // the rest of Unflushed is in l already
	v = l.Read(now, &own, 1)
	inMemory := v.Allowance - v.Room
	agents := quota.Tokens(c.Config.Agents())
	ce, at := c.cached(now, a)

	if !a.Fallback.LocalFirst {
		unreported := max(ce.stored.since(at.booked), ce.seen.since(at.booked))
		left := max(0, v.Allowance-unreported-ce.inFlight)
		if agents > 1 {
			v.Allowance = min(v.Allowance, c.Outage.standingFor(a))
		}
		part := min(left, v.Allowance) / agents
		v.Allowance /= agents
		v.Room = part - ce.flushed.since(at.booked) - inMemory
		return v, v.Unready && !a.IsUnchecked() && c.askForTable(now, a.Key)
	}

	ce.usedFallback = true
	spent := usage.Add(inMemory, ce.flushed.since(0))
	if agents > 1 {
		spent = max(spent, ce.spentOfPart(now, inMemory))
	}
	spent -= c.Outage.queuedRefunds.of(a.Key, spent)
	remainder := ce.remainder(a, l)
	v.Terms = ce.termsOrZero()
	v.Used = usage.Add(usage.Add(ce.usedUnder(a), ce.seen.tokens), spent)
	// Each agent gets at least one token, or a remainder of 2 among 3 agents would admit nothing.
	v.Allowance = max(remainder/agents, min(remainder, quota.Token))
	v.Room = v.Allowance - spent
	isAsked := c.askForHint(now, a.Key, ce)
	return v, isAsked && !ce.known
}

// remainder returns what the region may spend of a local-first budget, before subtracting what this agent's fallback
// has admitted. l is the key's line in the fallback.
func (ce *cacheEntry) remainder(a *usage.Check, l *line) quota.Tokens {
	left := ce.termsOrZero().Total(a.Limit) - ce.usedUnder(a)
	perKey, hasPerKey := l.PerKey[string(a.Key)]
	switch {
	case ce.known:
	case !hasPerKey:
		left = min(left, a.Fallback.Standing)
	case a.Chosen > 0 || a.EmptyPlan: // the per-key allowance may be that of a larger plan
		left = min(left, perKey)
	default:
		left = perKey
	}
	return max(0, left-ce.seen.tokens)
}

// outage is the state of the in-memory fallback while the store is unavailable. It holds the allowance tables fetched
// from the leader, and the usage admitted meanwhile, which is flushed when the store recovers. Each line enters and
// leaves the fallback separately, because only a part of a Redis Cluster may be down.
type outage struct {
	queuedRefunds queuedRefunds
	// active is the Set of lines in the fallback. A line stays in it until its entries are flushed. It is written under
	// the reporter's lock, and may be read without it.
	active atomic.Uint64
	Lines  Lines
	readAt [usage.Shards]quota.Micros
	// standing has the per-key allowances of each table as it was read, cut to the standing allowance. Answers do not
	// change it, because they do not say which allowances have grown.
	standing [usage.Shards]map[string]quota.Tokens
}

// ReadEvery is how often a table is read again. It changes only if other agents reach the store.
const ReadEvery = 2 * quota.Second

// toRead returns which of the unreached lines need their table fetched from the leader. It returns none unless some
// line is in the fallback, so that one slow round fetches nothing.
func (o *outage) toRead(now quota.Micros, unreached usage.Set) (read usage.Set) {
	if o.active.Load() == 0 {
		return 0
	}
	for shard := range unreached.Each() {
		if o.Lines.Lines[shard].Last == 0 || now-o.readAt[shard] >= ReadEvery {
			read |= usage.Only(shard)
		}
	}
	return read
}

// SetTables replaces the fallback's tables with those from the leader.
func (o *outage) SetTables(now quota.Micros, tables []usage.Answer) {
	for _, t := range tables {
		l := &o.Lines.Lines[t.Shard]
		l.Last = t.Last
		l.defaults = changed(nil, t.Table.Defaults)
		l.PerKey = changed(nil, t.Table.Exceptions)
		o.standing[t.Shard] = changed(maps.Clone(l.PerKey), t.Standing)
		o.readAt[t.Shard] = now
	}
}

// standingFor returns the most that several agents divide of a check's key.
func (o *outage) standingFor(a *usage.Check) quota.Tokens {
	shard := usage.ShardOf(a.Key)
	if perKey, ok := o.standing[shard][string(a.Key)]; ok {
		return perKey
	}
	return o.Lines.Lines[shard].defaults[a.Class]
}

// noteBatch drops a table that is older than the store's: another agent has had a batch booked.
func (o *outage) noteBatch(b *usage.Batch) {
	if l := &o.Lines.Lines[b.Shard]; b.Prev != 0 && l.Last != b.Prev && l.Last != b.ID {
		l.dropTable()
	}
}

// NoteAnswer keeps a table up to date while a slow store answers rounds, but not decisions.
func (o *outage) NoteAnswer(b *usage.Batch, a *usage.Answer) {
	switch l := &o.Lines.Lines[a.Shard]; {
	case l.Last == 0 || l.Last == a.Last: // there is no table, or it is up to date
	case l.Last == b.Prev && a.Last == a.To && !a.Replaces:
		l.Last = a.Last
		l.defaults = changed(l.defaults, a.Table.Defaults)
		l.PerKey = changed(l.PerKey, a.Table.Exceptions)
	default: // the answer is not a change to this table, so it must be fetched again
		l.dropTable()
	}
}

func (l *line) dropTable() {
	l.Last = 0
	l.defaults = nil
	l.PerKey = nil
}

// endIfEmpty ends the outage of a line that has nothing left in memory, and reports whether it has.
func (o *outage) endIfEmpty(shard int) bool {
	l := &o.Lines.Lines[shard]
	if len(l.Open.Keys) > 0 || l.sealedID != 0 {
		return false
	}
	o.active.And(^uint64(usage.Only(shard)))
	*l = line{}
	o.standing[shard] = nil
	o.queuedRefunds[shard] = nil
	return true
}

// While the store is unavailable, reservations are charged in memory, but their settlements wait in a queue. So that
// the estimates do not exhaust a local-first budget, the agent subtracts the queued refunds. That counts only for
// admission: a refund is booked when its settlement is made. For example, an estimate of 1,000 that is settled at 100
// frees 900 at once.

// queuedRefunds is the refund offset of each key. A line's offsets are dropped when its outage ends.
type queuedRefunds [usage.Shards]map[quota.Key]quota.Tokens

// of returns the offset of a key, capped at what this agent has admitted from memory. So a settlement that is queued at
// several agents cannot raise any of them above its original part.
func (q *queuedRefunds) of(k quota.Key, admitted quota.Tokens) quota.Tokens {
	return min(q[usage.ShardOf(k)][k], admitted)
}

// CreditRefund notes a refund that waits for the store. A negative amount withdraws it. It is for quorate's own use.
func (c *Reporter) CreditRefund(k quota.Key, amount quota.Tokens) {
	c.mu.Lock()
	defer c.mu.Unlock()
	shard := usage.ShardOf(k)
	sums := c.Outage.queuedRefunds[shard]
	sum := usage.Add(sums[k], amount)
	switch {
	case sum <= 0:
		delete(sums, k)
	case sums == nil:
		c.Outage.queuedRefunds[shard] = map[quota.Key]quota.Tokens{k: sum}
	case sums[k] > 0 || len(sums) < usage.MaxOpen:
		sums[k] = sum
	}
}
