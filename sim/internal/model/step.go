package model

// kind is the kind of a step.
type kind uint8

const (
	admits kind = iota
	applies
	appliesStray
	confirms
	stores
	storesLate
	drops
	opens
	opensGone
	ends
	marks
	clears
	loses
	answersDeposed
	hears
	resets
	assigns
	fills
	ticks
	elects
	kinds
)

// commits reports whether the step is a log entry. If an entry does not refill the pool for the
// time before it, no later one does.
func (k kind) commits() bool {
	switch k {
	case confirms, opens, opensGone, ends, marks, clears, assigns, elects:
		return true
	}
	return false
}

// step is one atomic event. Every order of steps is tried.
type step struct {
	kind  kind
	side  int
	offer parcel // of an assignment
}

// do takes a step. It returns false and changes nothing if a rule refuses it.
func (c *Config) do(s *state, st step) bool {
	switch i := st.side; st.kind {
	case admits:
		return c.admit(s, i)
	case applies:
		return c.apply(s, i)
	case appliesStray:
		return c.applyStray(s, i)
	case confirms:
		return c.confirm(s, i)
	case stores:
		return c.store(s, i)
	case storesLate:
		return c.storeLate(s, i)
	case drops:
		return c.drop(&s.side[i], i)
	case opens, opensGone:
		return c.openSession(s, i, st.kind == opensGone)
	case ends:
		return c.endSession(s, i)
	case marks, clears:
		return c.mark(s, i, st.kind == marks)
	case loses:
		return c.lose(s, i)
	case answersDeposed:
		return c.answerDeposed(s, i)
	case hears:
		return c.hear(s, i)
	case resets:
		return c.reset(s, i)
	case assigns:
		return c.assign(s, i, st.offer)
	case fills:
		return c.refill(s)
	case ticks:
		return c.tick(s)
	case elects:
		c.elect(s)
	}
	return true
}

// tick begins the next tick everywhere. Clocks have no drift here, see the package comment.
func (c *Config) tick(s *state) bool {
	if !s.filled {
		return false
	}
	s.filled, s.sure = false, max(0, s.sure-1)
	for i := range s.side {
		r := &s.side[i]
		r.timer, r.heard = max(0, r.timer-1), max(0, r.heard-1)
		if r.silent {
			r.silence = min(r.silence+1, c.life())
		}
		if r.late.sent {
			if r.late.age++; r.late.age > 1 {
				r.late = late{}
			}
		}
		c.pass(r, i)
	}
	return true
}

// refill adds the tokens of the tick to every bucket. Everything else in the tick may happen before
// or after.
func (c *Config) refill(s *state) bool {
	if s.filled {
		return false
	}
	s.filled = true
	s.audit = c.Limit.fill(s.audit)
	if c.gains(s) {
		c.fillPool(s, 1)
	} else {
		s.due = min(s.due+1, maxAmount)
	}
	for i := range s.side {
		c.fill(&s.side[i], i)
	}
	return true
}

// normalize makes states equal if their differences no longer matter.
func (c *Config) normalize(s *state) {
	for i := range s.side {
		r := &s.side[i]
		if r.gone {
			r.timer, r.stored, r.late = 0, 0, late{}
		}
		if r.stored <= r.heard {
			r.stored = 0
		}
		if !r.open {
			r.late = late{}
		}
		if r.stray && (r.bond != before || r.deadline == 0 && c.Bug != LateApply) {
			r.stray = false // its store refuses it
		}
		if !r.stray && !r.flying {
			r.flight = parcel{}
		}
		if r.bond == before && !c.leased(r) && !r.stray && !r.deposed {
			c.unbind(r, i)
		}
		if r.bond == unbound && (r.wake == 0 || r.held == c.Shares[i]) {
			r.held, r.wake = c.Shares[i], 0
		}
	}
}

// successors calls visit with every possible step from s and the state after it, until visit
// returns false.
func (c *Config) successors(s *state, visit func(st step, next *state) bool) {
	next, more := *s, true
	try := func(st step) {
		if more && c.do(&next, st) {
			if st.kind.commits() && c.Bug != ClockCatchesUp {
				next.due = 0
			}
			c.updateSure(&next)
			c.normalize(&next)
			more = visit(st, &next)
			next = *s
		}
	}
	try(step{kind: fills})
	try(step{kind: ticks})
	try(step{kind: elects})
	for i := range s.side {
		for k := range assigns {
			try(step{kind: k, side: i})
		}
		c.proposals(s, i, try)
	}
}

// proposals tries all assignments up to one more than the limit in rate, burst and credit: the
// ledger must refuse the wrong ones. If the ledger would refuse every proposal, it tries only one.
func (c *Config) proposals(s *state, i int, try func(step)) {
	if r := &s.side[i]; !r.open || r.flying {
		try(step{kind: assigns, side: i})
		return
	}
	for rate := range c.Limit.Rate + 2 {
		for burst := range c.Limit.Burst + 2 {
			for credit := range c.Limit.Burst + 2 {
				try(step{kind: assigns, side: i, offer: parcel{Capacity{rate, burst}, credit}})
			}
		}
	}
}
