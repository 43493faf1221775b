package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// sweeper is the state of the leader's background scan of all accounts, shard by shard. Bookings touch only active
// keys, so the scan handles what time and edits do to the others: it queues missing hints, reviews allowances, and
// collects accounts to delete.
type sweeper struct {
	// due are the shards that must be swept before their next batch.
	due usage.Set
	// edited are those of them that have changed in ways of which the change feed has no keys.
	edited usage.Set
	// at is the time of the books at each shard's last sweep, or 0 if there was none.
	at [usage.Shards]quota.Micros
	// unreviewed has the keys whose allowances each shard's last sweep has yet to review. That is the costly part of a
	// sweep, so it can take several steps.
	unreviewed [usage.Shards][]quota.Key
	// opened counts the entries since the last Tick whose keys had no account.
	opened int
	// next and nextRollover are the round-robin cursors for sweeps and for rollovers.
	next, nextRollover int
	// close has idle accounts to delete. forget has accounts to evict with their usage, because their limit has too many.
	// The next Tick posts and empties both.
	close, forget []quota.Key
	// forgotten counts the keys that were posted from forget.
	forgotten int
}

const (
	// TickEvery is how often the leader calls Tick.
	TickEvery = quota.Second
	// MaxAccounts bounds the accounts of one limit, against a flood of new keys. At an eighth more, they are evicted
	// down to this number (see smallest). Accounts with a record are exempt.
	MaxAccounts = 1 << 20
	// sweepAccounts and sweepAtLeast are roughly the maximum and the minimum of accounts that one Tick scans.
	sweepAccounts, sweepAtLeast = 20_000, 1000
	// keepUncounted is how long an account that no rule counts is kept, in case the rule comes back.
	keepUncounted = 7 * 24 * 3600 * quota.Second
	// maxClose bounds the keys that one command closes or forgets.
	maxClose = 20_000
)

// Tick does the leader's periodic work. It returns the command that advances the time of the books, rolls shards over
// (Turn), lets holds expire (Expire) and deletes idle accounts (Close). ok is false if the books need none.
func (p *Planner) Tick(now, wall quota.Micros, b *Books) (post Command, ok bool) {
	maps.DeleteFunc(p.regions, func(name string, _ *peer) bool { return b.region(name) == nil })
	for k := range p.pending {
		if p.dropPendingWants(k, func(c pendingWant) bool { return c.until <= now }) {
			p.review(now, b, k)
		}
	}
	p.takeChanges(now, b)
	p.resendAfterClockSteps(now)
	p.recallUnused(now, b)
	if !p.sweepsWait(now, b) && !p.sweeper.isUnfinished() {
		p.sweepNext(now, b)
	}

	s := &p.sweeper
	post, _ = p.clock.command(now, wall, b)
	at := max(post.Now, b.now)
	post.Turn |= s.dueRollovers(b, at)
	post.Expire, post.Awaited = p.dueExpiries(now, at, b)
	post.Absences = append(p.absences(now, at, b), evictionLosses(b, s.forget, at)...)
	post.Close = slices.Concat(s.close, s.forget)
	post.Forget = s.forget
	refundRemoved(b, &post)
	s.forgotten += len(s.forget)
	s.forget = nil
	s.close = nil
	hasContent := b.Len()+b.events.queue.len()+len(b.erasures.kept) > 0 || b.former.awaitsTime
	return post, hasContent || b.Behind() != 0 // an edit waits also for a shard that has emptied
}

// countOpened takes entries that are about to be booked.
func (s *sweeper) countOpened(b *Books, entries []usage.Entry) {
	for i := range entries {
		if b.account(entries[i].Key) == nil {
			s.opened++
		}
	}
}

// sweepNext sweeps the next shards, round-robin. It scans about as many accounts as were opened since the last Tick.
// So it keeps up with a flood of new keys, and costs little in a quiet cluster.
func (p *Planner) sweepNext(now quota.Micros, b *Books) {
	s := &p.sweeper
	// A shard without accounts has only defaults to lose, so each Tick sweeps only one of them.
	evenIfEmpty := int(now / TickEvery % usage.Shards)
	enough := min(sweepAtLeast+s.opened, sweepAccounts)
	s.opened = 0
	seen := 0
	for n := 0; n < usage.Shards && seen < enough; n++ {
		accounts := b.shards[s.next].accounts.len()
		seen += accounts
		if accounts > 0 || s.next == evenIfEmpty {
			p.sweep(now, b, s.next)
		}
		s.next = (s.next + 1) % usage.Shards
	}
}

// Sweep takes the keys that have changed, goes on with an unfinished scan, or scans one shard that an edit or a new
// window has changed. Call it until it returns false, after each log entry and each Tick.
func (p *Planner) Sweep(now quota.Micros, b *Books) bool {
	p.meet(b)
	if p.takeChanges(now, b) {
		return true
	}
	if p.sweepsWait(now, b) {
		return false
	}
	for shard := range usage.Shards {
		if p.sweeper.isDue(shard) {
			p.sweep(now, b, shard)
			return true
		}
		if len(p.sweeper.unreviewed[shard]) > 0 {
			p.reviewSwept(now, b, shard)
			return true
		}
	}
	return false
}

// Forgotten returns how many accounts this planner has evicted because of MaxAccounts.
func (p *Planner) Forgotten() int { return p.sweeper.forgotten }

// meet notes the regions that are new to the planner. Each makes all shards due.
func (p *Planner) meet(b *Books) {
	for _, r := range b.regions {
		p.peer(r)
	}
}

// sweepsWait reports whether more urgent work visits all shards: accounts are behind, or lines wait for their checks.
// Sweeps would slow that down, and it would make them due again.
func (p *Planner) sweepsWait(now quota.Micros, b *Books) bool {
	for _, pr := range p.regions {
		if pr.work.awaitsChecks() && !pr.silent(now) {
			return true
		}
	}
	return b.Behind() != 0
}

func (s *sweeper) isDue(shard int) bool { return s.due.Has(shard) }

func (s *sweeper) isUnfinished() bool {
	return slices.ContainsFunc(s.unreviewed[:], func(rest []quota.Key) bool { return len(rest) > 0 })
}

// sweep scans the accounts of a shard for hints that lines lack, allowances that should change, and accounts to delete.
func (p *Planner) sweep(now quota.Micros, b *Books, shard int) {
	s := &p.sweeper
	edited := s.edited.Has(shard)
	refreshes := s.isRefreshDue(b, shard)
	var lines []*plannedLine // of the regions that are not silent
	for _, r := range b.regions {
		if pr := p.peer(r); !pr.silent(now) {
			lines = append(lines, &pr.lines[shard])
		}
	}
	if edited && s.at[shard] > 0 { // edits move accounts to the present; catchUp covers those before the term
		for _, planned := range lines {
			planned.resendFrom = min(planned.resendFrom, s.at[shard])
		}
	}
	s.due &^= usage.Only(shard)
	s.edited &^= usage.Only(shard)
	s.at[shard] = b.now
	s.unreviewed[shard] = make([]quota.Key, 0, b.shards[shard].accounts.len())

	var idle []quota.Key
	counts := map[string]int{} // of the accounts that could be forgotten, by class
	for k, a := range b.shards[shard].accounts.all {
		changedAt := hintChangedAt(b, k, a)
		isRefreshed := refreshes && hintMatters(b, a)
		for _, planned := range lines {
			if isRefreshed || changedAt >= planned.resendFrom {
				planned.unsentHints.add(k)
			}
		}
		s.unreviewed[shard] = append(s.unreviewed[shard], k)
		switch {
		case hasExpired(b, a):
			if !b.hasKeyLimit[k] && !b.hasPerKeyAt(a.place) {
				idle = append(idle, k)
			}
		case mayForget(b, a):
			counts[a.limit.Class()]++
		}
	}
	p.reviewSwept(now, b, shard)

	for _, planned := range lines {
		planned.resendFrom = never
		if edited {
			planned.hurry()
		}
	}
	s.shed(b, shard, idle, counts)
	p.reviewDefaults(now, b, shard)
}

// reviewSwept reviews the next keys of a shard's sweep.
func (p *Planner) reviewSwept(now quota.Micros, b *Books, shard int) {
	all := p.sweeper.unreviewed[shard]
	n := min(len(all), keysPerStep(b))
	for _, k := range all[:n] {
		if reviewed := reviewedKey(b, k); reviewed == k || usage.ShardOf(reviewed) != shard { // or it has its own turn
			p.review(now, b, reviewed)
		}
	}
	p.sweeper.unreviewed[shard] = nil
	if n < len(all) {
		p.sweeper.unreviewed[shard] = all[n:]
	}
}

// mayForget reports whether an account counts against MaxAccounts. The others have a record, or are closed when idle.
func mayForget(b *Books, a *account) bool {
	return a.customerOrZero().Record == nil && (a.usedAt(&b.accountContext) > 0 || a.matters() || a.hasNotified())
}

// hasExpired reports whether an account has nothing worth keeping, and has been idle for long enough to be deleted.
func hasExpired(b *Books, a *account) bool {
	if !a.isSpare(&b.accountContext) || a.hasNotified() {
		return false
	}
	age := b.now - a.at
	if age >= keepUncounted {
		return true
	}
	return age >= idleAfter && a.usedAt(&b.accountContext) == 0
}

// shed has the next Tick close the idle accounts of a shard, and forget some of each class that has too many.
func (s *sweeper) shed(b *Books, shard int, idle []quota.Key, counts map[string]int) {
	slices.Sort(idle)
	capacity := max(0, maxClose-len(s.close))
	s.close = append(s.close, idle[:min(len(idle), capacity)]...)
	const keep = MaxAccounts / usage.Shards
	for _, class := range slices.Sorted(maps.Keys(counts)) {
		if counts[class] > keep+keep/8 && len(s.forget) < maxClose {
			s.forget = append(s.forget, smallest(b, shard, class, min(counts[class]-keep, maxClose))...)
		}
	}
}
