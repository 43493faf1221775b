package ratemodel

import "time"

// counter is the history of one key.
type counter struct {
	// lives has the limits that the key has had, oldest first. Each reset begins a life.
	lives    []life
	network  string
	admitted []admission
	// asked has the time of each request.
	asked []time.Duration

	// forgiven is the last reset that surely dropped the usage.
	forgiven rollout
	// shortUntil is when the standing shares have refilled after the last edit that can cost them tokens.
	shortUntil time.Duration
	// The reset of a key covers only the present fixed window, so a shortage can resume between these times.
	relapseFrom, relapseUntil time.Duration
}

// life is the limits of a counter between two resets. They have one enforcement mode, and one kind of algorithm.
type life []period

// period is the time in which some region may enforce a limit. It overlaps the next one by a rollout.
type period struct {
	Limit
	from, until time.Duration
}

// admission is an admitted request. It was charged at some time from asked to answered.
type admission struct {
	asked, answered time.Duration
	hits            int64
}

func newCounter(l Limit, network string) *counter {
	return &counter{lives: []life{{{l, -forever, forever}}}, network: network}
}

func (c *counter) life() life { return c.lives[len(c.lives)-1] }

func (c *counter) current() *period { return &c.life()[len(c.life())-1] }

// former yields all periods but the current one.
func (c *counter) former(yield func(*period) bool) {
	for _, l := range c.lives {
		for i := range l {
			if &l[i] == c.current() || !yield(&l[i]) {
				return
			}
		}
	}
}

// inEffect returns when the last region gets the current limit.
func (c *counter) inEffect() (at time.Duration) {
	for p := range c.former {
		at = max(at, p.until)
	}
	return at
}

func (c *counter) setLimit(l Limit, network string, r rollout) {
	old := c.current().Limit
	switch {
	case network != c.network:
		// The key has another name. If it has had that before, it may find its former usage.
		c.network = network
		c.beginLife(l, r)
		c.forgiven = rollout{}
		c.excuse(r)
	case l.resets(old):
		c.reset(l, r)
	case l != old:
		c.current().until = r.end
		c.lives[len(c.lives)-1] = append(c.life(), period{l, r.begin, forever})
		if !l.raises(old) || r.begin < c.shortUntil || c.undoesLowering() {
			c.excuse(r)
		}
	}
}

// undoesLowering reports whether the current limit restores tokens that an earlier edit has dropped, and that still
// count as spent. For a key without usage, that ends when the higher limit would have refilled.
func (c *counter) undoesLowering() bool {
	l := c.life()
	lowered := l[len(l)-2]
	for _, p := range l[:len(l)-2] {
		if p.Burst > lowered.Burst && (len(c.admitted) > 0 || c.current().from < p.recoveredAt(p.until)) {
			return true
		}
	}
	return false
}

func (c *counter) beginLife(l Limit, r rollout) {
	c.current().until = r.end
	c.lives = append(c.lives, life{{l, r.begin, forever}})
}

// reset begins a life with a full counter.
func (c *counter) reset(l Limit, r rollout) {
	c.beginLife(l, r)
	c.forgiven = r
	c.shortUntil = 0
	if r.overlaps { // a region that skips a version starts new shares empty
		c.excuse(r)
	}
}

// prolong lets the rollouts that are under way end with r, because a region may go straight to the newest version.
func (c *counter) prolong(r rollout) {
	for p := range c.former {
		if p.until > r.begin {
			p.until = r.end
		}
	}
	if r.begin < c.forgiven.end {
		c.excuse(r)
	}
}

// excuse lets a strict key be short for one refill time after a rollout.
func (c *counter) excuse(r rollout) {
	if l := c.current(); l.Enforcement == Strict {
		c.shortUntil = max(c.shortUntil, l.recoveredAt(r.end))
	}
}
