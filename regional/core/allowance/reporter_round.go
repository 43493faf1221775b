package allowance

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// urgency says how soon a line needs a round. Each round costs a Raft log entry, so reports that can wait are combined.
type urgency int

const (
	// atOnce: a request or the leader waits, or an allowance is about to run out.
	atOnce urgency = iota
	// soon: there is usage that other regions should learn of within bookWithin.
	soon
	// bySweep: there is a little usage, which can wait for the next round of all lines.
	bySweep
	urgencies
)

const (
	// MinPause is the minimum time between two rounds of an agent.
	MinPause = 10 * millisecond
	// A charge waits for its round for bookEvery, times the agents of the region, and for at most bookWithin.
	bookEvery, bookWithin = 100 * millisecond, 500 * millisecond
	// SweepWithin is how long a charge waits at most for a sweep,
	// which is a round of all lines that have something to book.
	SweepWithin = quota.Second
	// SweepEvery is the time between two sweeps of an idle agent. They are needed because the store may have lost its
	// tables, or another agent may have died before reporting its charges.
	SweepEvery = 2 * quota.Second
	// retryAfter is the pause after a round that has failed.
	retryAfter = 100 * millisecond
	// maxRequest bounds the bytes of a request, unless its first batch has more.
	maxRequest = 2 << 20
)

// schedule has the earliest times of the next round.
type schedule struct {
	from  [urgencies]quota.Micros
	sweep quota.Micros
	// phase is the agent's own moment within each sweepWithin, drawn in its first round. Without it, agents whose
	// traffic begins together would sweep together for ever, and their work would reach Redis and the leader in bursts.
	phase quota.Micros
	// swept is when the last sweep began.
	swept quota.Micros
}

// planSweep sets the time of the sweep that books a charge of now.
func (s *schedule) planSweep(now quota.Micros) {
	now = max(now, s.swept) // a request can begin before a sweep, and be charged after it
	next := now + SweepWithin - (now+s.phase)%SweepWithin
	s.from[bySweep] = max(next, s.from[atOnce])
}

// Round is one report cycle in progress. Reporter.Begin seals usage in the store, the caller sends Request to the
// leader, and Reporter.End writes the new allowances to the store.
type Round struct {
	// Request is for the leader, unless it is Empty. The caller sets Wall and Leaving.
	usage.Request
	// Keys are those for which requests may wait. They should try again after End.
	Keys []quota.Key

	// began is the reporter's time of Begin.
	began quota.Micros
	// reached holds the lines that the store has answered for, and unreached those that it has not.
	reached, unreached usage.Set
	// fresh are the lines whose batch this round has sealed. The books ignore the denials that come with a repeated one.
	fresh usage.Set
	// inDoubt maps each in-doubt call, identified by its first check, to its first index in Doubts.
	inDoubt map[*usage.Check]int
	// totals are those of its wants.
	totals totals
	// claim is the answer to its claim of the region's sweep, if it has made one.
	claim usage.SweepClaim
}

// wallAt returns the agent's Unix time at a later moment of the round.
func (r *Round) wallAt(now quota.Micros) quota.Micros { return r.Wall + now - r.began }

// Next returns how long until the next round is due.
func (c *Reporter) Next(now quota.Micros) quota.Micros {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := max(c.schedule.sweep, c.schedule.from[atOnce])
	for u, lines := range c.due {
		if lines != 0 {
			at = min(at, c.schedule.from[u])
		}
	}
	if due, ok := c.CopyBuffer.nextDue(); ok {
		at = min(at, max(due, c.schedule.from[soon]))
	}
	return max(0, at-now)
}

// Settled reports whether the reporter is idle: no round is due, and no handover, settlement or copy awaits
// acknowledgement.
func (c *Reporter) Settled() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.due == [urgencies]usage.Set{} && len(c.handed)+len(c.outbox.unacked)+c.CopyBuffer.bytes == 0
}

// Begin seals the lines that are due. The round must be ended with End before the next one begins. The error is about
// lines that the store has not answered for: the round goes on without them.
func (c *Reporter) Begin(ctx context.Context, now quota.Micros) (r Round, err error) {
	r.began = now
	var undoErr error
	if !c.inFallback(usage.All) { // so that an abandoned call and its refund are in one batch
		undoErr = c.undoNow(ctx, now)
	}

	r.claim = c.claimSweep(ctx, now)
	id := c.newID()
	c.mu.Lock()
	c.schedule.phase = cmp.Or(c.schedule.phase, quota.Micros(id%uint64(SweepWithin)))
	force := c.due[atOnce] | c.due[soon]
	wants := c.wants
	lines := force
	if c.sweepIsDue(now) {
		lines = usage.All
		c.schedule.swept = now
		c.schedule.sweep = now + SweepEvery
	}
	c.due = [urgencies]usage.Set{bySweep: c.due[bySweep] &^ lines}
	c.wants = map[quota.Key]usage.Want{}
	r.totals = c.totals
	c.totals = totals{}
	c.progress.sealed++
	c.mu.Unlock()

	var batches []usage.Batch
	batches, r.reached, err = c.Config.Store.Seal(ctx, lines, force, id)
	var sent, later usage.Set
	bytes := 0
	for _, b := range batches {
		bytes += b.Bytes()
		if bytes > maxRequest && sent != 0 {
			later |= usage.Only(b.Shard)
			continue
		}
		r.Batches = append(r.Batches, b)
		sent |= usage.Only(b.Shard)
		if b.ID == id {
			r.fresh |= usage.Only(b.Shard)
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	c.progress.noteSealed(id, batches, r.reached)
	for i := range batches {
		c.Outage.noteBatch(&batches[i])
	}
	c.askAboutInDoubt(&r)
	c.pendingDenials.addTo(wants, r.fresh)
	r.Keys = slices.Sorted(maps.Keys(wants))
	for _, k := range r.Keys {
		if sent.Has(usage.ShardOf(k)) {
			r.Wants = append(r.Wants, wants[k])
		}
	}
	c.due[atOnce] |= later
	c.due[soon] |= force &^ r.reached
	r.Read = c.Outage.toRead(now, lines&^r.reached)
	r.unreached = lines &^ r.reached
	c.recovering.unreached |= r.unreached
	if c.Config.Agents() > 1 {
		r.RecoversFor = c.recovering.longest(now, r.reached)
	}
	c.outbox.fill(now, &r.Request)
	c.CopyBuffer.Fill(now, &r.Request)
	return r, errors.Join(undoErr, err)
}

// sweepIsDue reports whether a round that begins now is one of all lines. The caller holds the lock.
func (c *Reporter) sweepIsDue(now quota.Micros) bool {
	chargesWait := c.due[bySweep] != 0 && now >= c.schedule.from[bySweep]
	return chargesWait || now >= c.schedule.sweep || c.inFallback(usage.All)
}

func (c *Reporter) newID() uint64 { return cmp.Or(c.Config.Rand(), 1) }

// End completes a round. It applies the leader's answers to the store, reverses abandoned calls, flushes in-memory
// usage, and schedules the next round. resp is nil if the leader has not answered. Errors are the store's.
func (c *Reporter) End(ctx context.Context, now quota.Micros, r *Round, resp *usage.Response) (err error) {
	var open, broke usage.Set // lines whose batch is still sealed, and lines that were reset
	for _, b := range r.Batches {
		open |= usage.Only(b.Shard)
	}
	sent := open
	pause := MinPause
	confirmed := resp != nil && c.confirmCopies(now, r.wallAt(now), resp)
	resp = cmp.Or(resp, new(usage.Response))
	answered := len(resp.Answers)+len(resp.Tables) > 0 || resp.Taken || resp.Kept || confirmed
	if !r.Empty() && !answered {
		pause = retryAfter
	}
	if len(resp.Answers)+len(resp.Unbooked) > 0 {
		c.recordResponse(now, r, resp)
	}
	if len(resp.Answers) > 0 {
		err = c.Config.Store.Apply(ctx, resp.Answers)
	}
	for i := 0; err == nil && i < len(resp.Answers); i++ {
		a := &resp.Answers[i]
		open &^= usage.Only(a.Shard)
		if a.Last != a.To {
			broke |= usage.Only(a.Shard)
		}
	}
	_, undoErr := c.undo(ctx, now, r.reached)
	err = errors.Join(err, undoErr, c.endOutage(ctx, now, r.reached))
	c.finishSweep(ctx, r, open|broke|r.unreached == 0)
	if len(resp.Deferred) > 0 {
		c.Config.Adopt(resp.Deferred)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if resp.Taken {
		c.handed = nil
	}
	c.progress.hadTable |= sent &^ open
	c.recovering.noteReached(now, r.reached)
	c.handsOverAll = r.Leaving && (answered || err == nil)
	c.outbox.answered(now, &r.Request, resp)
	if c.outbox.isDue(now) {
		c.due[atOnce] |= usage.Only(usage.DeferredLine)
	}
	c.Outage.SetTables(now, resp.Tables)
	c.cacheRefusals(now, r, resp)
	c.invalidateRefusals(resp.Answers)
	c.CopyBuffer.makeDue(broke)
	c.forgetUnackedUsage(sent &^ open &^ resp.Again)
	c.due[atOnce] |= open | broke | resp.Again
	c.due[soon] |= usage.Set(c.Outage.active.Load()) | c.abandonedLines() | c.pendingDenials.lines() | c.UnackedUsage.Lines
	if broke != 0 { // the other lines have probably lost their data, too
		c.schedule.sweep = now
	}
	from := &c.schedule.from
	from[atOnce] = now + pause
	from[soon] = now + max(pause, min(bookEvery*quota.Micros(c.Config.Agents()), bookWithin))
	from[bySweep] = max(from[bySweep], from[atOnce])
	return err
}

// recordResponse updates the agent's own state from a response. It runs before Store.Apply, which may hang while the
// fallback needs that state.
func (c *Reporter) recordResponse(now quota.Micros, r *Round, resp *usage.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var booked usage.Set
	for i := range resp.Answers {
		a := &resp.Answers[i]
		at := slices.IndexFunc(r.Batches, func(b usage.Batch) bool { return b.Shard == a.Shard && b.ID == a.To })
		if at < 0 {
			continue
		}
		c.progress.noteAnswer(a)
		c.Outage.NoteAnswer(&r.Batches[at], a)
		c.cacheHints(now, a)
		if a.Last == a.To {
			booked |= usage.Only(a.Shard)
		}
	}
	c.pendingDenials.acknowledge(r.Wants, booked&r.fresh)
	c.resolveInDoubt(now, r, resp.Unbooked)
}
