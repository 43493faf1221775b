package model

// leased reports whether the store may use its lease.
func (c *Config) leased(r *side) bool {
	return r.deadline > 0 || c.Bug == Forever && r.bond != unbound && r.wake > 0
}

// inForce returns what the store may use: its lease; after that the part of the standing share that
// does not sleep; and when the share has woken, all of it.
func (c *Config) inForce(r *side, i int) Capacity {
	switch {
	case c.leased(r):
		return r.held
	case r.wake > 0 && c.Bug != WakeEarly:
		return r.held.smaller(c.Shares[i])
	}
	return c.Shares[i]
}

// level returns the tokens of the capacity that inForce returns.
func (c *Config) level(r *side) *int8 {
	if r.bond == unbound || c.leased(r) {
		return &r.tokens
	}
	return &r.spare
}

// unbind removes the store's session. A sleeping share continues to sleep.
func (c *Config) unbind(r *side, i int) {
	tokens := *c.level(r)
	r.deadline, r.trust, r.epoch, r.spare, r.bond, r.deposed = 0, 0, 0, 0, unbound, false
	r.held = c.inForce(r, i)
	r.tokens = min(tokens, r.held.Burst)
}

// drop ends the store's session for ever: from now on the store refuses all its messages.
func (c *Config) drop(r *side, i int) bool {
	if r.bond == unbound {
		return false
	}
	r.gone = r.gone || r.bond == current
	c.unbind(r, i)
	return true
}

// store handles a sync whose answer arrives in time and is stored. A new session replaces the
// store's, and wakes its share, which nobody else uses. The same session is only extended.
func (c *Config) store(s *state, i int) bool {
	r := &s.side[i]
	if r.gone || !c.answer(s, i) {
		return false
	}
	if r.bond != current {
		c.unbind(r, i)
		if c.Bug == Older && r.held != c.Shares[i] {
			r.tokens = c.Shares[i].Burst
		}
		r.bond, r.held = current, c.Shares[i]
	}
	trust := s.sure
	if c.Bug == NoTrust {
		trust = c.asleep()
	}
	r.stored = c.asleep()
	c.keep(r, i, int8(c.TTL), trust)
	return true
}

// storeLate stores an answer that arrives late. Both its times count from the request.
func (c *Config) storeLate(s *state, i int) bool {
	r, a := &s.side[i], s.side[i].late
	if !a.sent || r.gone || r.bond != current {
		return false
	}
	ttl, trust := int8(c.TTL)-a.age, max(0, a.trust-a.age)
	switch c.Bug {
	case ExpiryFromReceive:
		ttl = int8(c.TTL)
	case TrustFromReceive:
		trust = a.trust
	}
	r.late = late{}
	c.keep(r, i, ttl, trust)
	return true
}

// keep extends the session by ttl, but not beyond the time for which the shares of others certainly
// sleep. The region's own share continues to sleep.
func (c *Config) keep(r *side, i int, ttl, trust int8) {
	r.trust = max(r.trust, trust)
	r.deadline = max(r.deadline, min(ttl, r.trust))
	r.wake = c.asleep()
	if c.leased(r) {
		r.spare = 0
	}
	c.lapse(r, i)
}

// lapse ends a session when the shares of others may have woken: the region would not know it.
func (c *Config) lapse(r *side, i int) {
	if r.bond != unbound && r.trust == 0 && !c.leased(r) && c.Bug != LateStore {
		c.drop(r, i)
	}
}

// apply delivers the assignment in flight. The store accepts it if it belongs to its session, the
// lease has not expired and the epoch is new. If it arrives again, the store only repeats its
// answer.
func (c *Config) apply(s *state, i int) bool {
	r := &s.side[i]
	if !r.flying || r.bond != current || r.deadline == 0 && c.Bug != LateApply {
		return false
	}
	if r.epoch == 1 && c.Bug != ApplyTwice {
		return false
	}
	r.answered, r.returned = true, c.deposit(r, i)
	return true
}

// applyStray delivers an assignment of a session that has ended.
func (c *Config) applyStray(s *state, i int) bool {
	r := &s.side[i]
	if !r.stray || r.bond != before || r.deadline == 0 && c.Bug != LateApply {
		return false
	}
	c.deposit(r, i)
	r.stray = false
	return true
}

// deposit writes an assignment into the store. It returns the tokens that do not fit into the new
// burst.
func (c *Config) deposit(r *side, i int) (surrendered int8) {
	level := *c.level(r) + r.flight.credit
	r.held, r.epoch, r.tokens = r.flight.lease, 1, min(level, r.flight.lease.Burst)
	if !c.leased(r) {
		r.spare = min(r.tokens, c.inForce(r, i).Burst)
	}
	return level - r.tokens
}

// admit takes a token from the store, and from the Bound's bucket. If the lease has expired, this
// cuts the record: tokens above the share's burst are lost.
func (c *Config) admit(s *state, i int) bool {
	r := &s.side[i]
	level := c.level(r)
	if *level == 0 {
		return false
	}
	*level--
	r.tokens = min(*level, r.held.Burst)
	s.audit--
	return true
}

// reset deletes the store's data. The new incarnation refuses all messages for the old one. It does
// not know whether its share sleeps. So it may use nothing until the share must have woken, or
// until its first session, which wakes it.
func (c *Config) reset(s *state, i int) bool {
	if !c.Resets {
		return false
	}
	r, share := &s.side[i], c.Shares[i]
	c.unbind(r, i)
	r.held, r.tokens, r.wake = nothing, 0, c.asleep()
	if c.Bug == BlankOwns || c.Bug == MissingIsFull {
		r.held, r.wake = share, 0
	}
	if c.Bug == MissingIsFull {
		r.tokens = share.Burst
	}
	r.gone, r.stray = r.open, false
	return true
}

// fill adds the tokens of a tick to the store's bucket.
func (c *Config) fill(r *side, i int) {
	level := c.level(r)
	if *level = c.inForce(r, i).fill(*level); level != &r.tokens {
		r.tokens = r.held.fill(r.tokens) // the level if the session is renewed
	}
}

// pass lets a tick pass in the store: leases expire, and sleeping shares may wake.
func (c *Config) pass(r *side, i int) {
	was, leased := c.inForce(r, i), c.leased(r)
	r.deadline, r.trust, r.wake, r.stored = max(0, r.deadline-1), max(0, r.trust-1), max(0, r.wake-1), max(0, r.stored-1)
	now := c.inForce(r, i)
	if leased && !c.leased(r) {
		r.spare = min(r.tokens, now.Burst)
	}
	if c.Bug == WakeFull && !leased && was != now {
		*c.level(r) = now.Burst
	}
	c.lapse(r, i)
}
