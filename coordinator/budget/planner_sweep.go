package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// sweeper looks at all accounts of one shard after the other. It finds what time and edits have changed.
type sweeper struct {
	due   Set            // shards that must be swept before their next batch
	edits [Shards]uint64 // shard.edits at the last sweep
	at    [Shards]quota.Micros
	// next is the shard that a Tick sweeps first, and nextTurn the one that it turns first.
	next, nextTurn int
	// close and forget are for the next Tick.
	close, forget []quota.Key
	forgotten     int
}

const (
	// TickEvery is how often the leader calls Tick.
	TickEvery = quota.Second
	// MaxAccounts is how many accounts a limit keeps at least. With an eighth more, the books forget those that have used least.
	MaxAccounts = 1 << 20
	// sweepAccounts is about how many accounts one Tick looks at without a reason.
	sweepAccounts = 20_000
	// keepUncounted is how long an account that no rule counts is kept, in case the rule comes back.
	keepUncounted = 7 * 24 * 3600 * quota.Second
	// keepUninvoiced takes its place for an account with closed periods.
	keepUninvoiced = 100 * 24 * 3600 * quota.Second
	// maxClose bounds the keys that one posting closes or forgets.
	maxClose = 20_000
)

// Tick returns the posting that moves the time of the books, and closes accounts. ok is false if they need none.
func (p *Planner) Tick(now, wall quota.Micros, b *Books) (post Posting, ok bool) {
	maps.DeleteFunc(p.regions, func(name string, _ *peer) bool { return b.region(name) == nil })
	for k := range p.claims {
		if p.dropClaims(k, func(c claim) bool { return c.until <= now }) {
			p.review(now, b, k)
		}
	}
	s := &p.sweeper
	for n, seen := 0, 0; n < Shards && seen < sweepAccounts; n++ {
		accounts := len(b.shards[s.next].accounts)
		if seen += accounts; accounts > 0 || s.next == int(now/TickEvery%Shards) { // one without accounts has only defaults to lose
			p.sweep(now, b, s.next)
		}
		s.next = (s.next + 1) % Shards
	}
	post, _ = p.clock.posting(now, wall, b)
	post.Turn = s.turn(b, max(post.Now, b.now))
	if post.Absences, post.Close = p.absences(now, max(post.Now, b.now), b), slices.Concat(s.close, s.forget); b.hasCustomers() {
		post.Forget = s.forget
	} else {
		post.Forgive = s.forget
	}
	s.forgotten += len(s.forget)
	for _, r := range b.regions { // or their hints would fill the stores
		for pr, i := p.peer(r), 0; !pr.silent(now) && i < len(s.forget); i++ {
			pr.lines[ShardOf(s.forget[i])].news.add(s.forget[i])
		}
	}
	s.forget, s.close = nil, nil
	return post, b.Len()+len(b.queue.Events) > 0
}

// Sweep looks at one shard that an edit, a reset or a new window has changed. Call it until it returns false, after each of them and
// after each Tick.
func (p *Planner) Sweep(now quota.Micros, b *Books) bool {
	p.meet(b)
	for shard := range Shards {
		if p.sweeper.isDue(b, shard) {
			p.sweep(now, b, shard)
			return true
		}
	}
	return false
}

// Forgotten returns how many accounts this planner has had forgotten, because their limit had too many.
func (p *Planner) Forgotten() int { return p.sweeper.forgotten }

// meet notes the regions that are new to the planner. Each makes all shards due.
func (p *Planner) meet(b *Books) {
	for _, r := range b.regions {
		p.peer(r)
	}
}

func (s *sweeper) isDue(b *Books, shard int) bool {
	return s.due.Has(shard) || s.edits[shard] != b.shards[shard].edits
}

func (p *Planner) sweepIfDue(now quota.Micros, b *Books, shard int) {
	if p.meet(b); p.sweeper.isDue(b, shard) {
		p.sweep(now, b, shard)
	}
}

func (p *Planner) sweep(now quota.Micros, b *Books, shard int) {
	s, edited := &p.sweeper, p.sweeper.edits[shard] != b.shards[shard].edits
	var lines []*agenda // that lack hints
	for _, r := range b.regions {
		if pr := p.peer(r); !pr.silent(now) {
			line := &pr.lines[shard]
			if edited && s.at[shard] > 0 { // edits move accounts to the present; catchUp covers those before the term
				line.since = min(line.since, s.at[shard])
			}
			lines = append(lines, line)
		}
	}
	s.due, s.edits[shard], s.at[shard] = s.due&^Only(shard), b.shards[shard].edits, b.now
	var idle []quota.Key
	counts := map[string]int{}
	for k, a := range b.shards[shard].accounts {
		for _, line := range lines {
			if a.at >= line.since {
				line.news.add(k)
			}
		}
		p.review(now, b, k)
		switch age := b.now - a.at; {
		case b.isSpare(a) && (age >= keepUncounted || b.used(a) == 0 && age >= idleAfter):
			if !b.own[k] && !b.excepted(k) {
				idle = append(idle, k)
			}
		case a.of().Record == nil && (b.used(a) > 0 || a.matters()):
			counts[a.limit.Class()]++
		}
	}
	for _, line := range lines {
		line.since, line.urgent = never, line.urgent || edited && len(line.named)+len(line.news) > 0
	}
	s.shed(b, shard, idle, counts)
	p.reviewDefaults(now, b, shard)
}

// shed has the next Tick close the idle accounts of a shard, and forget some of each class that has too many.
func (s *sweeper) shed(b *Books, shard int, idle []quota.Key, counts map[string]int) {
	slices.Sort(idle)
	s.close = append(s.close, idle[:min(len(idle), max(0, maxClose-len(s.close)))]...)
	for _, class := range slices.Sorted(maps.Keys(counts)) {
		if keep := MaxAccounts / Shards; counts[class] > keep+keep/8 && len(s.forget) < maxClose {
			s.forget = append(s.forget, smallest(b, shard, class, min(counts[class]-keep, maxClose))...)
		}
	}
}

// smallest returns the n accounts of a class that have used least, also in closed periods, and among equal ones the newest: a flood is
// new. It leaves out those with records.
func smallest(b *Books, shard int, class string, n int) (keys []quota.Key) {
	var all []Usage
	for u := range b.Usages(shard) {
		if u.Counted.Class() == class && u.Customer.Record == nil && (u.Used > 0 || u.Running.Charged != 0 || u.Customer.matters()) {
			for _, p := range u.Customer.Closed {
				u.Used = add(u.Used, p.Charged)
			}
			all = append(all, u)
		}
	}
	slices.SortFunc(all, func(x, y Usage) int {
		return cmp.Or(cmp.Compare(x.Used, y.Used), cmp.Compare(y.Changed, x.Changed), cmp.Compare(x.Key, y.Key))
	})
	for _, u := range all[:n] {
		keys = append(keys, u.Key)
	}
	return keys
}
