package allowance

import (
	"context"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const millisecond = quota.Second / 1000

// Reporter is an agent's side of budgets. The store admits requests against an allowance, which runs out unless the
// usage is reported and the leader renews it. The reporter watches the store's verdicts to schedule these reports
// (rounds), and decides from memory while the store is unavailable. It has three kinds of caller:
//
//   - A decision calls Prepare, then the store, then Follow. If the store does not answer, it calls Undo and GiveUp
//     instead of Follow, and gets its verdicts from TakeInMemory.
//   - The report loop calls Next, Begin and End, and sends each round to the leader.
//   - The inquiry loop calls BeginInquiry and EndInquiry.
//
// It is safe for concurrent use. Each argument named now is from a monotonic clock.
type Reporter struct {
	Config ReporterConfig

	mu             sync.Mutex
	due            [urgencies]usage.Set // lines that need a round, by how soon
	wants          map[quota.Key]usage.Want
	totals         totals
	Refusals       map[quota.Key]refusal
	recentDenials  recentDenials
	pendingDenials pendingDenials
	probes         probes
	Outage         outage
	recovering     recoveringLines
	abandoned      []abandonedCall // not reversed yet, the oldest first
	inDoubt        []inDoubtCall   // abandoned calls that the leader must check
	handed         []usage.Batch   // the handover, until the leader acknowledges it
	outbox         outbox
	schedule       schedule
	sweeps         sharedSweeps
	// handsOverAll is set when a stopping agent no longer waits for the store: see linesToHandOver.
	handsOverAll bool

	// These let the books recover what the store loses.
	CopyBuffer   copyBuffer
	UnackedUsage unackedUsage

	// These let decisions go on without the store.
	Cache    usageCache
	progress progress
	lookups  pendingLookups
}

// ReporterConfig sets up a Reporter. Store, Agents, Rand, Wake and Failed are required.
type ReporterConfig struct {
	Store usage.Store
	// Agents returns how many agents the region has, at least 1.
	Agents func() int
	// Rand returns a random number.
	Rand func() uint64
	// Wake signals the report loop that a round is due earlier than Next last said. It must not block.
	Wake func()
	// Inquire signals the inquiry loop to call BeginInquiry. It must not block.
	Inquire func()
	// Failed is called with the errors of the store that decisions meet.
	Failed func(error)
	// Undone is called when an abandoned call (Stray) has been reversed, with what it had charged to each check. If
	// certain is false, net is all that may have been booked. It then omits asks with a write ID, which the books reverse.
	// It must not call the reporter.
	Undone func(checks []usage.Check, net []quota.Tokens, certain bool)
	// Waived is called with the number of entries whose costs are dropped to avoid billing them twice. Their flush or call
	// had no answer and cannot be retried: the agent stops, or the store will soon forget the flush's id. It must not
	// call the reporter.
	Waived func(entries int)
	// Adopt is called with settlements that other agents of the region have left. Call Finished for each when it is made.
	// It must not block.
	Adopt func([]usage.Deferred)
	// Unprotected is called for each reservation or refund that gets no write ID, because the buffer of copies is full. It
	// must not call the reporter.
	Unprotected func()
	// IsRefused reports whether the leader refuses the store's batches, because another store has the region's session.
	IsRefused func() bool
}

// Outcome is a Verdict, and what the reporter knows besides.
type Outcome struct {
	usage.Verdict
	// Coming means that an allowance is pending: the check does not fit, but may after the next round or inquiry. The
	// request can wait for its key to appear in Round.Keys or Inquiry.Keys.
	Coming bool
	// FromMemory means that the in-memory fallback has decided. The verdict covers only this agent's part of the
	// allowance.
	FromMemory bool
	// NeedsMemory says that the store has answered, but lacks its table or its hints, or may lack the usage in other
	// agents' memory. Reporter.TakeInMemory should take the check.
	NeedsMemory bool
	// Withheld means that the check does not fit because an unreachable region holds the allowance that it needs.
	Withheld bool
	// CaughtUpTo is a Unix time that the books had reached a moment ago, or 0 if none is known. It stands still in a
	// partition. Until it reaches the start of a period, unbooked usage may belong to the previous one.
	CaughtUpTo quota.Micros
}

const (
	// maxWants bounds the wants of one round, and the refusals that are remembered.
	maxWants = 4096
	// refusedFor is how long the leader's refusal of a larger allowance is cached.
	refusedFor = quota.Second
	// hintAge is the age at which a request that charges nothing refreshes its key's hint. The leader pushes every change,
	// but a partitioned region may have missed one.
	hintAge = 2 * quota.Second
)

// NewReporter returns a reporter that has seen nothing.
func NewReporter(cfg ReporterConfig) *Reporter {
	if cfg.Inquire == nil {
		cfg.Inquire = func() {}
	}
	if cfg.Undone == nil {
		cfg.Undone = func([]usage.Check, []quota.Tokens, bool) {}
	}
	if cfg.Waived == nil {
		cfg.Waived = func(int) {}
	}
	if cfg.Adopt == nil {
		cfg.Adopt = func([]usage.Deferred) {}
	}
	if cfg.Unprotected == nil {
		cfg.Unprotected = func() {}
	}
	if cfg.IsRefused == nil {
		cfg.IsRefused = func() bool { return false }
	}
	return &Reporter{
		Config: cfg, wants: map[quota.Key]usage.Want{}, Refusals: map[quota.Key]refusal{}, probes: probes{},
		recentDenials: recentDenials{}, pendingDenials: pendingDenials{wants: map[quota.Key]usage.Want{}},
		Cache: NewUsageCache(), totals: totals{},
	}
}

// Take calls the store and then Follow, and charges all checks or none. If ok is false, use TakeInMemory: a line is in
// the fallback, or the call has failed, in which case it may still have charged the checks.
//
// Only dry runs use it. Decisions check rate limits and budgets in one call of their own, between Prepare and Follow.
func (c *Reporter) Take(ctx context.Context, now quota.Micros, checks []usage.Check) (all []Outcome, ok bool) {
	lines := linesOf(checks)
	if c.inFallback(lines) {
		return nil, false
	}
	verdicts, err := c.Config.Store.Take(ctx, checks)
	if err != nil {
		c.Config.Failed(err)
		c.Nudge(lines)
		return nil, false
	}
	fit := true
	for i := range verdicts {
		fit = fit && verdicts[i].Fits
	}
	return c.Follow(now, checks, verdicts, fit), true
}

// inFallback reports whether any of the lines is in the in-memory fallback, and so may have unflushed usage. It needs
// no lock.
func (c *Reporter) inFallback(lines usage.Set) bool {
	return usage.Set(c.Outage.active.Load())&lines != 0
}

// Prepare completes asks before they are sent to the store. It issues their write IDs, counts their costs as in flight,
// and sets Unflushed to the usage that this agent has not flushed yet, which a store that has just recovered would
// otherwise admit again. Follow or GiveUp must come after it, and after any Undo of the call.
func (c *Reporter) Prepare(now quota.Micros, checks []usage.Check) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range checks {
		a := &checks[i]
		a.WriteID = c.writeIDFor(now, a)
		if a.Purpose == usage.Reservation {
			a.Unprotected = a.Cost > 0 && a.WriteID.IsZero()
		}
		a.MayLog = a.IsPlainCheck()
		a.ForOthers = 0
		a.Unflushed = c.UnackedUsage.unbooked(now, a)
		if c.inFallback(usage.All) {
			a.Unflushed = usage.Add(a.Unflushed, c.Outage.Lines.Lines[usage.ShardOf(a.Key)].unbooked(now, a))
		}
		if a.Cost <= 0 || a.IsMeter() {
			continue
		}
		ce := c.Cache.touch(a)
		c.keepToPart(now, a, ce)
		ce.inFlight = usage.Add(ce.inFlight, a.Cost)
		a.MayDefer = a.IsUnchecked()
	}
}

// GiveUp ends a prepared call that the store has not answered. Its costs no longer count as in flight, and its write
// IDs are released unless Undo has kept them.
func (c *Reporter) GiveUp(checks []usage.Check) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range checks {
		c.CopyBuffer.resolve(&checks[i], callInFlight, 0)
		if ce := c.Cache.find(checks[i].Key); ce != nil {
			ce.finishCall(&checks[i])
		}
	}
}

// Follow records the store's verdicts, and schedules the rounds that they call for. charged is true if the store has
// admitted the whole request.
func (c *Reporter) Follow(now quota.Micros, checks []usage.Check, verdicts []usage.Verdict, charged bool) []Outcome {
	all := make([]Outcome, len(checks))
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range checks {
		a := &checks[i]
		o := &all[i]
		o.Verdict = withoutOthers(a, verdicts[i])
		var net quota.Tokens
		if charged {
			net = o.Net(a)
		}
		c.CopyBuffer.resolve(a, callInFlight, net)
		if a.IsHeldToPart() {
			c.Cache.touch(a).recovery.add(now, net)
		}
		o.Coming = c.scheduleFor(now, a, &o.Verdict, charged)
		o.NeedsMemory = c.cacheVerdict(now, a, &o.Verdict, charged) || isDeniedForOthers(a, &o.Verdict)
		o.CaughtUpTo = c.CopyBuffer.leaderTime.caughtUpTo(now)
		if !o.Fits && c.refused(now, a, &o.Verdict) {
			o.Withheld = c.Refusals[a.Key].withheld
		}
	}
	return all
}

func linesOf(checks []usage.Check) (lines usage.Set) {
	for i := range checks {
		lines |= usage.Only(usage.ShardOf(checks[i].Key))
	}
	return lines
}

// scheduleFor schedules the round that a verdict calls for. The closer a key is to the end of its allowance, the
// sooner: with less than half left, at once. It reports whether that round may bring the allowance that a denied ask
// lacks.
func (c *Reporter) scheduleFor(now quota.Micros, a *usage.Check, v *usage.Verdict, charged bool) (mayGrow bool) {
	line := usage.Only(usage.ShardOf(a.Key))
	if charged && a.Notify && a.Cost > 0 { // the next denial may follow a top-up
		delete(c.recentDenials, a.Key)
	}
	if charged {
		c.pendingDenials.withdraw(a)
	}
	switch {
	case v.Crowded:
		c.requestRound(atOnce, line)
	case a.IsMeter() && !v.Unready:
		if charged {
			c.requestSweep(now, line)
		}
	case charged && a.Cost != 0 && v.Room < v.Allowance/2:
		c.requestRound(atOnce, line)
	case charged && (a.Cost > 0 || isSmallRelease(a, v)) && mayWait(a, v):
		c.requestSweep(now, line)
	case charged && a.Cost != 0:
		c.requestRound(soon, line)
	case !v.Fits && mayBeLeft(a, v) && !c.refused(now, a, v), !v.Fits && needsRefunds(a, v):
		c.pendingDenials.add(a)
		return c.wantAllowance(a, v)
	case !v.Fits && c.recentDenials.shouldReport(now, a):
		c.pendingDenials.add(a)
		c.want(soon, a.Want())
	case !v.Fits && a.Need <= v.Room: // the leader has another plan for the key, or its hint was evicted
		c.want(soon, a.Want())
	case c.probes.shouldReport(now, a, v) || v.Age >= hintAge:
		c.want(soon, a.Want())
	}
	return false
}

// isSmallRelease reports whether a check releases a hold, and leaves the books with only a small part of the limit to
// free. That is as little urgent as a small charge.
func isSmallRelease(a *usage.Check, v *usage.Verdict) bool {
	return a.Cost < 0 && a.Until != 0 && v.Releasing <= v.Terms.Total(a.Limit)/usage.UnbookedParts
}

// mayWait reports whether a charge can wait for the next sweep: the key's unbooked usage is a small part of both its
// allowance and its limit, and the limit is far from exhausted.
func mayWait(a *usage.Check, v *usage.Verdict) bool {
	total := v.Terms.Total(a.Limit)
	unbooked := v.Allowance - v.Room
	return unbooked <= min(v.Allowance/16, total/usage.UnbookedParts) && !usage.NearsItsEnd(total-v.Used, total)
}

// mayBeLeft reports whether the global limit may still cover a check, so that a larger allowance is worth requesting.
func mayBeLeft(a *usage.Check, v *usage.Verdict) bool {
	switch {
	case a.CanNeverFit():
		return false
	case v.Unready:
		return true
	case v.Next < 0: // less is used than the hint says
		return true
	}
	return a.Need <= v.Terms.Total(a.Limit)-v.Used
}

// want queues a want for the next round, merged with any earlier one for its key. It returns false if the queue is
// full.
func (c *Reporter) want(u urgency, w usage.Want) bool {
	old, ok := c.wants[w.Key]
	if !ok && len(c.wants) >= maxWants {
		return false
	}
	oldIsSmaller := w.Least == 0 || old.Least < w.Least
	if old.Least > 0 && oldIsSmaller {
		w.Least = old.Least
	}
	w.TakePlanOf(old)
	w.Total = usage.Add(w.Total, old.Total)
	c.wants[w.Key] = w
	c.requestRound(u, usage.Only(usage.ShardOf(w.Key)))
	return true
}

// requestRound makes a round of some lines due.
func (c *Reporter) requestRound(u urgency, lines usage.Set) {
	first := c.due[u] == 0 && lines != 0
	c.due[u] |= lines
	if first {
		c.Config.Wake()
	}
}

// requestSweep makes a line due for the agent's next sweep.
func (c *Reporter) requestSweep(now quota.Micros, line usage.Set) {
	if c.due[bySweep] == 0 {
		c.schedule.planSweep(now)
	}
	c.sweeps.lastCharge = c.progress.sealed
	c.requestRound(bySweep, line)
}

// Nudge requests a round of some lines now, for example because the leader waits to change their allowances.
func (c *Reporter) Nudge(lines usage.Set) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.requestRound(atOnce, lines)
}
