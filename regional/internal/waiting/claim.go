package waiting

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// Claims orders the heads of a region's queues for one name. A head that is denied claims the name, and younger heads
// at other agents do not ask meanwhile. A claim gives nobody tokens, so one that is lost only changes the order.
type Claims interface {
	// Claim returns the rest of the life of another holder's claim that is at least as old as age. If there is none, it
	// returns 0, and the name is the holder's for life. A life of 0 ends the holder's claim, and makes none.
	Claim(ctx context.Context, name, holder string, age, life time.Duration) (left time.Duration, err error)
}

const (
	// grace is how long a claim outlives the moment at which its holder means to ask.
	grace = time.Second
	// claimTimeout bounds a call of the store.
	claimTimeout = 250 * time.Millisecond
	// shortestYield and longestYield bound the pause between two looks at the claim of another.
	shortestYield, longestYield = 2 * time.Millisecond, 250 * time.Millisecond
	// rivalryLife is how long an agent remembers that it has met a claim on a name.
	rivalryLife = 10 * time.Second
)

// Rivalries has the names on which an agent has lately met a claim. Only their waits look for claims before they ask.
// The zero value is empty. It is safe for concurrent use.
type Rivalries struct {
	until sync.Map // a time.Time for each name
}

// Has reports whether waits for a name must look for claims.
func (r *Rivalries) Has(name string) bool {
	_, has := r.until.Load(name)
	return has
}

func (r *Rivalries) note(name string) {
	if _, known := r.until.Swap(name, time.Now().Add(rivalryLife)); !known {
		r.forgetLater(name)
	}
}

func (r *Rivalries) forgetLater(name string) {
	time.AfterFunc(rivalryLife, func() {
		value, _ := r.until.Load(name)
		until, _ := value.(time.Time)
		if time.Now().Before(until) || !r.until.CompareAndDelete(name, value) {
			r.forgetLater(name)
		}
	})
}

// Claimant is the head of a queue in its dealings with other agents.
type Claimant struct {
	// Store is nil if the region's store has no claims.
	Store     Claims
	Rivalries *Rivalries
	Name      string
	// Since is when the wait began.
	Since time.Time

	holder string // empty before its first call of the store
	holds  bool
}

// Yield returns how long to leave the tokens to an older wait at another agent, or 0 to ask now.
func (c *Claimant) Yield(ctx context.Context) time.Duration {
	var left time.Duration
	switch {
	case c.holds:
		left = c.claim(ctx, grace)
	case c.Rivalries.Has(c.Name):
		left = c.claim(ctx, 0)
	}
	if left == 0 {
		return 0
	}
	due := left - grace // when the holder asks
	if due < 0 {
		due = -due / 2 // the later it is, the less often to look
	}
	return min(due+shortestYield, longestYield)
}

// Denied claims the tokens that come during the pause after a denial.
func (c *Claimant) Denied(ctx context.Context, d enforce.Decision, pause time.Duration) {
	switch {
	case d.Degraded: // the store is away, and the claim expires
		c.holds = false
	case slices.ContainsFunc(d.Statuses, awaitsNextWindow):
		c.Release(ctx)
	default:
		c.claim(ctx, pause+grace)
	}
}

// awaitsNextWindow reports whether no tokens come for a while, so that others may as well have what is left.
func awaitsNextWindow(s enforce.Status) bool {
	return s.Denies() && s.Limit != nil && s.Limit.Algorithm == rules.FixedWindow && s.Retry > grace
}

// Release ends the claim, if there is one.
func (c *Claimant) Release(ctx context.Context) {
	if c.holds {
		c.claim(ctx, 0)
	}
}

// claim is Claims.Claim, also for a caller who has left. If the store fails, nobody is ahead.
func (c *Claimant) claim(ctx context.Context, life time.Duration) time.Duration {
	if c.Store == nil {
		return 0
	}
	if c.holder == "" {
		c.holder = rand.Text()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), claimTimeout)
	defer cancel()
	left, err := c.Store.Claim(ctx, rules.Digest(c.Name), c.holder, time.Since(c.Since), life)
	c.holds = err == nil && left == 0 && life > 0
	if err != nil {
		return 0
	}
	if left > 0 {
		c.Rivalries.note(c.Name)
	}
	return left
}
