package model

// answer handles a sync: the leader checks that it still leads, renews the session from that
// moment, and says how long all sleeping shares certainly sleep. store and lose say what happens to
// the answer.
func (c *Config) answer(s *state, i int) bool {
	r := &s.side[i]
	if !r.open || r.silent && c.Bug != RenewWhileSilent {
		return false
	}
	if r.timer = c.life(); c.Bug == HeardRequest {
		r.heard = c.asleep()
	}
	return true
}

// lose handles a sync whose answer arrives too late or never.
func (c *Config) lose(s *state, i int) bool {
	if !c.answer(s, i) {
		return false
	}
	if c.Late {
		s.side[i].late = late{sent: true, trust: s.sure}
	}
	return true
}

// answerDeposed handles a sync at a leader that has been replaced and does not know it. Its
// leadership check fails. Without the check it would renew the session.
func (c *Config) answerDeposed(s *state, i int) bool {
	r := &s.side[i]
	if c.Bug != NoLeadershipCheck || !r.deposed {
		return false
	}
	c.keep(r, i, int8(c.TTL), c.asleep())
	return true
}

// hear tells the leader that the region has stored its answer. The leader counts the time for which
// the region's share sleeps from when it made the answer. The region counts from when it stored it,
// which is later.
func (c *Config) hear(s *state, i int) bool {
	r := &s.side[i]
	if r.stored <= r.heard {
		return false
	}
	r.heard = r.stored
	return true
}

// updateSure updates how long all sleeping shares certainly sleep. It does not extend this time
// while the pool is overdrawn: then others still use a share that has woken.
func (c *Config) updateSure(s *state) {
	if c.overdrawn(s) && c.Bug != TrustWhileOverdrawn {
		return
	}
	sure := c.asleep()
	for i := range s.side {
		if r := &s.side[i]; r.open {
			sure = min(sure, r.heard)
		}
	}
	if s.sure = max(s.sure, sure); s.sure > 0 {
		c.fillPool(s, s.due)
		s.due = 0
	}
}

// elect begins a term. Renewals are not in the log, so the new leader gives every session a full
// life, less the time for which it has been silent. It does not know either when regions have
// stored an answer.
func (c *Config) elect(s *state) {
	s.sure = 0
	for i := range s.side {
		r := &s.side[i]
		r.deposed = c.Bug == NoLeadershipCheck && r.bond == current
		r.heard, r.stored = 0, 0
		if !r.open {
			continue
		}
		if r.timer = c.life() - r.silence; c.Bug == NewLeaderKeepsTimers {
			r.timer = 0
		}
		if c.Bug == NewTermTrusts {
			r.heard = c.asleep()
		}
	}
	if c.Bug == ClockJumpsAtElection {
		c.fillPool(s, 1)
	}
}
