package model

// reserved returns what the ledger counts for a region: its lease or, with an assignment in flight,
// the larger of the old and the new one. The lease is the standing share until the region has
// confirmed another one in its session.
func (c *Config) reserved(r *side, i int) Capacity {
	first := r.lease == c.Shares[i]
	switch {
	case c.Bug == NoStandingDeducted && first && !r.flying:
		return nothing
	case !r.flying:
		return r.lease
	case c.Bug == GrowBeforeShrink || c.Bug == FirstFlight && first:
		return r.flight.lease
	}
	return r.lease.larger(r.flight.lease)
}

// pool returns the capacity that no region has. It is negative if a share has woken that others
// still use.
func (c *Config) pool(s *state) Capacity {
	p := c.Limit
	for i := range s.side {
		p = p.minus(c.reserved(&s.side[i], i))
	}
	return p
}

func (c *Config) overdrawn(s *state) bool { return !c.pool(s).covers(nothing) }

// gains reports whether the pool refills. It does not while a share may have woken without the
// ledger knowing, because the region gains the same tokens.
func (c *Config) gains(s *state) bool { return s.sure > 0 || c.Bug == ClockRunsOn }

// fillPool adds the tokens of some ticks to the pool.
func (c *Config) fillPool(s *state, ticks int8) { c.add(s, ticks*max(0, c.pool(s).Rate)) }

// add adds tokens to the pool, up to its burst.
func (c *Config) add(s *state, tokens int8) {
	s.level = max(0, min(s.level+tokens, c.pool(s).Burst))
}

// assign commits an assignment, or refuses it: the planner may propose anything.
func (c *Config) assign(s *state, i int, p parcel) bool {
	r := &s.side[i]
	if !r.open || r.flying || !p.lease.covers(nothing) || p.credit < 0 {
		return false
	}
	growth, pool := p.lease.minus(c.reserved(r, i)), c.pool(s)
	if growth.Rate > max(0, pool.Rate) || growth.Burst > max(0, pool.Burst) {
		return false
	}
	if p.credit > 0 && (p.credit > s.level || p.credit > growth.Burst && c.Bug != CreditAboveGrowth) {
		return false
	}
	r.flying, r.flight, r.stray = true, p, false
	c.add(s, -p.credit)
	return true
}

// confirm commits the region's answer. The pool gets back the capacity that the region has given
// up, and its surrendered tokens up to that burst.
func (c *Config) confirm(s *state, i int) bool {
	r := &s.side[i]
	if !r.open || !r.flying || !r.answered {
		return false
	}
	was, back := c.reserved(r, i), r.returned
	r.lease, r.flying, r.flight, r.answered, r.returned = r.flight.lease, false, parcel{}, false, 0
	if r.bond == current {
		r.epoch-- // the confirmed epoch is 0 again
	}
	c.add(s, min(back, max(0, was.Burst-r.lease.Burst)))
	return true
}

// openSession commits a session for a region that has none. The session wakes the region's share,
// so nobody else may use it. A late sync of an incarnation that is gone may open a session, too.
func (c *Config) openSession(s *state, i int, gone bool) bool {
	r := &s.side[i]
	if r.open || gone && !c.Resets || c.overdrawn(s) && c.Bug != OpenWhileOverdrawn {
		return false
	}
	r.open, r.gone, r.timer, r.heard = true, gone, c.life(), c.asleep()
	return true
}

// endSession ends a session that the leader has not renewed for its whole life, or that no store
// uses any more. Its capacity returns to the pool, but no tokens. The whole standing share counts
// again, even if it still sleeps, because it will wake.
func (c *Config) endSession(s *state, i int) bool {
	r := &s.side[i]
	if !r.open || r.timer > 0 && !r.gone && c.Bug != SyncReplacesLiveSession {
		return false
	}
	refund := c.reserved(r, i).Burst - c.Shares[i].Burst
	switch r.bond {
	case before:
		c.unbind(r, i) // only the later of two ended sessions is followed
	case current:
		r.bond = before
	}
	r.stray = r.flying && r.epoch == 0
	r.open, r.gone, r.timer, r.heard, r.stored = false, false, 0, 0, 0
	r.silent, r.silence, r.flying, r.answered, r.returned = false, 0, false, false, 0
	if c.Bug == EndKeeps {
		r.lease = r.lease.smaller(c.Shares[i])
	} else {
		r.lease = c.Shares[i]
	}
	if c.Bug != RefundAtExpiry {
		refund = 0
	}
	c.add(s, max(0, refund))
	return true
}

// mark commits that a session is silent, or that it no longer is.
func (c *Config) mark(s *state, i int, silent bool) bool {
	r := &s.side[i]
	if !c.Silence || !r.open || r.silent == silent {
		return false
	}
	r.silent, r.silence = silent, 0
	return true
}
