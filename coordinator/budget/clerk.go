package budget

import (
	"context"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

// Clerk serves the budgets of one agent. Decisions call Take. One loop calls Next, Begin and End, and carries the rounds to the
// leader. It is safe for concurrent use. Its times are those of a monotonic clock.
type Clerk struct {
	cfg ClerkConfig

	mu       sync.Mutex
	due      [paces]Set // lines that need a round, by how soon
	wants    map[quota.Key]Want
	refusals map[quota.Key]refusal
	outage   outage
	schedule schedule
}

// ClerkConfig sets up a Clerk. All fields are required.
type ClerkConfig struct {
	Store Store
	// Agents returns how many agents the region has, at least 1.
	Agents func() int
	// Rand returns a random number.
	Rand func() uint64
	// Wake says that Next has a shorter answer now. It must not block.
	Wake func()
	// Failed is called with the errors of the store that decisions meet.
	Failed func(error)
}

// Outcome is a Verdict, and what the clerk knows besides.
type Outcome struct {
	Verdict
	// Coming says that the ask does not fit, and that the next round may make room for it. End names its key.
	Coming bool
	// Alone says that the store is away, and the verdict is about this agent's part of the allowance.
	Alone bool
}

// refusal says that a need cannot be met for now.
type refusal struct {
	need  quota.Tokens
	until quota.Micros
	used  quota.Tokens // by the last hint; with less, as after a reset, it is over
}

const (
	// maxWants bounds the wants of one round, and the refusals that are remembered.
	maxWants = 4096
	// refusedFor is how long a refusal is believed.
	refusedFor = quota.Second
	// hintAge is the age from which a request that books nothing has its hint renewed. The leader tells every change, but a region
	// that was away may have missed one.
	hintAge = 2 * quota.Second
)

// NewClerk returns a clerk that has seen nothing.
func NewClerk(cfg ClerkConfig) *Clerk {
	return &Clerk{cfg: cfg, wants: map[quota.Key]Want{}, refusals: map[quota.Key]refusal{}}
}

// Take charges all asks or none. ok is false if the store is away: then Alone decides. The store may have charged the asks
// all the same.
func (c *Clerk) Take(ctx context.Context, now quota.Micros, asks []Ask) (all []Outcome, ok bool) {
	lines := linesOf(asks)
	if c.outage.covers(lines) {
		return nil, false
	}
	verdicts, err := c.cfg.Store.Take(ctx, asks)
	if err != nil {
		c.cfg.Failed(err)
		c.Nudge(lines)
		return nil, false
	}
	fit := true
	for i := range verdicts {
		fit = fit && verdicts[i].Fits
	}
	all = make([]Outcome, len(asks))
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range asks {
		all[i] = Outcome{Verdict: verdicts[i], Coming: c.follow(now, &asks[i], &verdicts[i], fit)}
	}
	return all, true
}

func linesOf(asks []Ask) (lines Set) {
	for i := range asks {
		lines |= Only(ShardOf(asks[i].Key))
	}
	return lines
}

// follow schedules the round that a verdict calls for. It reports whether that round may make room for an ask that has none.
func (c *Clerk) follow(now quota.Micros, a *Ask, v *Verdict, charged bool) (coming bool) {
	line := Only(ShardOf(a.Key))
	switch {
	case v.Crowded:
		c.need(atOnce, line)
	case charged && a.Cost != 0 && v.Room < v.Allowance/2:
		c.need(atOnce, line)
	case charged && a.Cost != 0:
		c.need(soon, line)
	case !v.Fits && (a.Need <= v.Terms.Total(a.Limit)-v.Used || v.Next < 0) && !c.refused(now, a):
		return c.want(atOnce, Want{Key: a.Key, Least: a.Need, Total: max(a.Need, a.Cost), Chosen: a.Chosen})
	case v.Age >= hintAge:
		c.want(soon, Want{Key: a.Key, Chosen: a.Chosen})
	}
	return false
}

func (c *Clerk) refused(now quota.Micros, a *Ask) bool {
	r, ok := c.refusals[a.Key]
	return ok && now < r.until && a.Need >= r.need
}

// want adds a want to the next round, and reports whether it had room.
func (c *Clerk) want(p pace, w Want) bool {
	old, ok := c.wants[w.Key]
	if !ok && len(c.wants) >= maxWants {
		return false
	}
	if old.Least > 0 && (w.Least == 0 || old.Least < w.Least) {
		w.Least = old.Least
	}
	w.Total = add(w.Total, old.Total)
	c.wants[w.Key] = w
	c.need(p, Only(ShardOf(w.Key)))
	return true
}

// need makes a round of some lines due.
func (c *Clerk) need(p pace, lines Set) {
	first := c.due[p] == 0 && lines != 0
	if c.due[p] |= lines; first {
		c.cfg.Wake()
	}
}

// Nudge makes a round of some lines due at once, because the leader waits for it.
func (c *Clerk) Nudge(lines Set) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.need(atOnce, lines)
}
