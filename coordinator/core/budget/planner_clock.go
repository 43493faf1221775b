package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// clock chooses the timestamps of commands, and guards against a wrong clock on the leader. The time of the books never
// goes back, so a leader that is a month ahead would close every billing period for good. Its wall clock is therefore
// capped at the median of the regions' clocks plus clockSlack. Without that confirmation, the time advances only as
// fast as the monotonic clock, until the caller stops waiting for it (TrustOwnClock).
//
// In this file, now is the monotonic time since the term began, and wall is Unix time.
type clock struct {
	// offset is the time of the books less the monotonic clock, as far as it is confirmed. It is 0 before the first
	// command.
	offset quota.Micros
	// sure is true if enough regions had confirmed the time of the last command.
	sure bool
	// trustsOwn lets the leader's wall clock count while no region has reported one.
	trustsOwn bool
	// readAt is the monotonic clock at the last command.
	readAt quota.Micros
	// agentOffsets has the time of the last agent of each region, which dates its entries, less the monotonic clock.
	agentOffsets map[string]quota.Micros
	// machineOffsets is the same for the clock of its machine, which only syncs report. An agent's time may follow the
	// leader's clock, and so does not confirm it.
	machineOffsets map[string]quota.Micros
	// setBack has the regions whose machine's clock has fallen by more than clockSlack, until their hints are resent.
	setBack map[string]bool
	// expected has the calendars that uncommitted commands will give to accounts, with the times of these commands.
	expected map[rules.Calendar]quota.Micros
}

const (
	// clockReportDelay allows for the time that the reading of an agent's clock takes to reach the leader.
	clockReportDelay = quota.Second
	// awaitRegionsFor is how long a new leader waits for the clocks of half the regions, before it trusts those that it
	// has.
	awaitRegionsFor = silentAfter
)

// observe takes an agent's time, and the clock of its machine. 0 stands for no reading.
func (c *clock) observe(now quota.Micros, region string, time, machine quota.Micros) {
	if c.agentOffsets == nil {
		c.agentOffsets = map[string]quota.Micros{}
		c.machineOffsets = map[string]quota.Micros{}
		c.setBack = map[string]bool{}
	}
	if time <= 0 {
		return
	}
	before, known := c.ownOffset(region)
	c.agentOffsets[region] = time - now
	if machine > 0 {
		c.machineOffsets[region] = machine - now
	}
	if after, _ := c.ownOffset(region); known && after < before-usage.ClockSlack {
		c.setBack[region] = true
	}
}

// ownOffset returns the offset of a region's machine or, before a sync has reported that, of its agent.
func (c *clock) ownOffset(region string) (offset quota.Micros, known bool) {
	offset, known = c.agentOffsets[region]
	return cmp.Or(c.machineOffsets[region], offset), known
}

// confirmed returns the latest time that the leader may post, and whether enough regions have reported their clocks to
// be sure of it.
func (c *clock) confirmed(now, wall quota.Micros, b *Books) (latest quota.Micros, sure bool) {
	if b.now > 0 && c.offset == 0 {
		c.offset = b.now - now
	}
	maps.DeleteFunc(c.agentOffsets, func(region string, _ quota.Micros) bool { return b.region(region) == nil })
	if c.hasEnoughRegions(now, b) {
		var offsets []quota.Micros
		for region := range c.agentOffsets {
			offset, _ := c.ownOffset(region)
			offsets = append(offsets, offset)
		}
		slices.Sort(offsets)
		median := offsets[len(offsets)/2] // the leader breaks a tie
		return now + max(c.offset-c.drift(now, wall), median+usage.ClockSlack), true
	}
	if c.offset == 0 {
		return 0, false
	}
	if c.trustsOwn {
		return wall, true
	}
	return now + c.offset, false
}

func (c *clock) hasEnoughRegions(now quota.Micros, b *Books) bool {
	reported := len(c.agentOffsets)
	return reported > 0 && (2*reported >= len(b.regions) || now >= awaitRegionsFor || b.now == 0)
}

// ObserveClock takes the clocks in an agent's sync.
func (p *Planner) ObserveClock(now quota.Micros, req *quota.SyncRequest) {
	p.clock.observe(now, req.Region, cmp.Or(req.Time, req.Wall), req.Wall)
}

// TrustOwnClock ends the wait for the regions' clocks. They still cap the time once they report.
func (p *Planner) TrustOwnClock() { p.clock.trustsOwn = true }

// IsTimeConfirmed reports whether Time is safe from a leader whose clock is ahead, or the wait for regions has ended.
func (p *Planner) IsTimeConfirmed(now quota.Micros, b *Books) bool {
	return b.now > 0 || p.clock.trustsOwn || p.clock.hasEnoughRegions(now, b)
}

// Time returns the leader's wall clock as far as it is confirmed, which is the time that a command would get. doubtful
// is true while that may be far behind, as after downtime. Without a time of the books or of any region, it is wall.
func (p *Planner) Time(now, wall quota.Micros, b *Books) (at quota.Micros, doubtful bool) {
	latest, sure := p.clock.confirmed(now, wall, b)
	if latest == 0 {
		return wall, false
	}
	return min(wall, latest), !sure && wall-latest > usage.ClockSlack
}

// drift returns how much the monotonic clock may have gained since the last command. Normally the leader's wall clock
// caps that gain, and the result is 0. If the wall clock is far ahead, the gain must be subtracted, or it would
// accumulate.
func (c *clock) drift(now, wall quota.Micros) quota.Micros {
	if wall-(now+c.offset) <= usage.ClockSlack {
		return 0
	}
	return (now - c.readAt) / usage.DriftDivisor
}

// command starts a command with the time and the new windows, including those of the calendars in more. doubtful is
// true while a jump in time awaits confirmation by more regions. Nothing must be booked meanwhile: it would count in a
// window that is about to close, or end the gap of a restore too early.
func (c *clock) command(now, wall quota.Micros, b *Books, more ...rules.Calendar) (post Command, doubtful bool) {
	latest, sure := c.confirmed(now, wall, b)
	c.readAt = now
	c.sure = sure
	post.Now = min(wall, latest)
	if b.lost.isOpen() && c.hasEnoughRegions(now, b) {
		// This command may end the gap of a restore. Agents date their copies by their own clocks until they hear the
		// leader's, so a later end would drop copies from after the restore.
		post.Now = min(post.Now, c.agentTime(now, post.Now, b))
	}
	if post.Now > 0 {
		c.offset = post.Now - now
	}
	at := max(post.Now, b.now)
	if at > 0 {
		overtaken := c.overtaken(b, at)
		post.Windows = windowsAt(b, at, slices.Concat(more, overtaken))
		post.Turn = rolloverAfterSkip(b, at, post.Windows)
		if len(overtaken) > 0 {
			post.Turn = usage.All
		}
		c.expect(more, at)
	}
	if b.former.awaitsTime {
		post.AgentTime = c.agentTime(now, at, b)
	}
	mayJump := wall-latest > usage.ClockSlack || b.lost.isOpen()
	return post, !sure && mayJump
}

// agentTime returns the time of the books, at, moved into the range of the agents' clocks. It is 0 while too few
// regions have reported theirs.
func (c *clock) agentTime(now, at quota.Micros, b *Books) quota.Micros {
	if !c.hasEnoughRegions(now, b) {
		return 0
	}
	offsets := slices.Collect(maps.Values(c.agentOffsets))
	earliest := now + slices.Min(offsets)
	latest := now + slices.Max(offsets) + clockReportDelay
	return min(max(at, earliest), latest)
}

// addAgentTime sets Command.AgentTime if the books are ahead of the agents, so that they can tell which entries are
// late.
func (c *clock) addAgentTime(now quota.Micros, b *Books, post *Command) {
	at := max(post.Now, b.now)
	if c.aheadOfAgents(now, at) > 0 {
		post.AgentTime = c.agentTime(now, at, b)
	}
}

// aheadOfAgents returns how far the time at is ahead of the clocks of all regions that have reported one.
func (c *clock) aheadOfAgents(now, at quota.Micros) quota.Micros {
	if len(c.agentOffsets) == 0 {
		return 0
	}
	latest := now + slices.Max(slices.Collect(maps.Values(c.agentOffsets))) + clockReportDelay
	return max(0, at-latest)
}

// forAgents returns Response.Now.
func (c *clock) forAgents(now quota.Micros) quota.Micros {
	if !c.sure {
		return 0
	}
	return now + c.offset
}

func (c *clock) expect(calendars []rules.Calendar, at quota.Micros) {
	if c.expected == nil {
		c.expected = map[rules.Calendar]quota.Micros{}
	}
	for _, calendar := range calendars {
		c.expected[calendar] = at
	}
}

// overtaken returns the expected calendars that a jump of the time would leave with an old window, in no order. Readers
// would see periods closed by that window, and the next one would give them other ends.
func (c *clock) overtaken(b *Books, at quota.Micros) (all []rules.Calendar) {
	for calendar, since := range c.expected {
		switch {
		case b.now > since, slices.Contains(b.calendars.needed, calendar):
			delete(c.expected, calendar)
		case at-since > longJump:
			all = append(all, calendar)
		}
	}
	return all
}

// rolloverAfterSkip returns the shards to roll over at once because a calendar skips a whole window, as after a long
// outage. The books remember only one window before the current one. If yet another came before the rollover, a period
// that readers have seen closed would get a different end.
func rolloverAfterSkip(b *Books, at quota.Micros, windows []Window) (due usage.Set) {
	if slices.ContainsFunc(windows, func(w Window) bool { return isPostedLate(b, w, at) }) {
		return usage.All // entries that are on their way can make any shard due
	}
	skips := func(w Window) bool {
		old, had := b.calendars.windows[w.Calendar]
		return had && w.Start > old.End
	}
	if !slices.ContainsFunc(windows, skips) {
		return 0
	}
	for shard := range usage.Shards {
		if b.needsRollover(shard, at) {
			due |= usage.Only(shard)
		}
	}
	return due
}

// maxPastHour bounds how long after its calendar's window an account's period begins: see account.pastHour.
const maxPastHour = 3600 * quota.Second

// isPostedLate reports whether a window that accounts have needed since the start of their periods is posted only
// shortly before its end. The next one could then come before their shards are rolled over.
func isPostedLate(b *Books, w Window, at quota.Micros) bool {
	wasNeeded := b.now > 0 && b.edited < w.Start+maxPastHour && slices.Contains(b.calendars.needed, w.Calendar)
	return wasNeeded && w.End-at <= longJump
}

// windowsAt computes the windows containing at that the books lack, for the calendars in use and those in more.
func windowsAt(b *Books, at quota.Micros, more []rules.Calendar) (all []Window) {
	calendars := append(b.calendars.missingAt(at), more...)
	slices.Sort(calendars)
	for _, c := range slices.Compact(calendars) {
		if at < b.calendars.windows[c].End {
			continue
		}
		w, err := c.At(at)
		if err != nil { // without its time zone, a leader lets the window go on
			continue
		}
		before, _ := c.At(w.Start - 1) // the time zone is there
		all = append(all, Window{Calendar: c, Window: w, Earlier: before.Start})
	}
	return all
}

// A Redis whose clock is ahead expires hints early, and a local-first budget takes a missing hint for no usage. Redis
// usually has the time source of its agents, so a region gets all hints again when their clock is set back.

// resendAllEvery bounds the cost of agents whose clocks differ, which look like a clock that steps all the time.
const resendAllEvery = 10 * 60 * quota.Second

// resendAfterClockSteps schedules all hints for the reachable regions whose clocks were set back.
func (p *Planner) resendAfterClockSteps(now quota.Micros) {
	for name := range p.clock.setBack {
		pr := p.regions[name]
		if pr == nil || pr.silent(now) || now < pr.nextResendAll {
			continue
		}
		delete(p.clock.setBack, name)
		pr.nextResendAll = now + resendAllEvery
		for shard := range pr.lines {
			p.resendSince(&pr.lines[shard], shard, 0)
		}
	}
}
