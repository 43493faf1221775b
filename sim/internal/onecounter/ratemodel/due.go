package ratemodel

import "time"

// Claim is what a patient customer must get, if they keep asking in all regions.
type Claim struct {
	// Due is what was surely left when they began.
	Due int64
	// IsOfTwin says that the key is due this only because it has been idle: see matchesTwin.
	IsOfTwin bool

	model   *Model
	counter *counter
	began   time.Duration
	// earlier is the number of admissions before the claim.
	earlier int
}

// Claim returns what a key is due from now on.
func (m *Model) Claim(k Key) Claim {
	c := m.counters[k]
	claim := Claim{model: m, counter: c, began: m.now(), earlier: len(c.admitted)}
	if claim.holds() {
		claim.Due = max(0, m.size(c)-m.usage(c))
	}
	if twin := c.current().Burst - m.usage(c); twin > claim.Due && m.matchesTwin(c, claim.began) {
		claim.Due = twin
		claim.IsOfTwin = true
	}
	return claim
}

// Missing returns what the key has yet to get. It is 0 once an edit has voided the claim.
func (c Claim) Missing() int64 {
	if !c.holds() {
		return 0
	}
	missing := c.Due
	for _, a := range c.counter.admitted[c.earlier:] {
		missing -= a.hits
	}
	return max(0, missing)
}

func (c Claim) holds() bool {
	if c.IsOfTwin {
		return c.model.matchesTwin(c.counter, c.began)
	}
	if c.began < c.counter.inEffect() {
		return false
	}
	l := c.counter.current()
	if l.Enforcement != Strict {
		return true
	}
	if c.counter.relapseFrom <= c.began && c.began < c.counter.relapseUntil {
		return false
	}
	refilled := max(c.counter.shortUntil, l.recoveredAt(c.model.joined))
	return c.began >= refilled && !c.model.quorumLost
}

// usage returns the hits that may still count. Each standing share refills on its own, so a hit is only sure to be back
// after a whole refill time.
func (m *Model) usage(c *counter) (hits int64) {
	now := m.now()
	l := c.current()
	since := now - l.recoveryTime()
	switch {
	case l.Algorithm == FixedWindow:
		since = now.Truncate(l.Unit)
	case l.Enforcement != Strict: // each region's burst has to be repaid
		since = now - time.Duration(m.regions)*(l.RefillTime()+localFirstLag)
		if since < c.inEffect() { // a former limit may have refilled more slowly
			since = 0
		}
	}
	for _, a := range c.admitted {
		if a.answered >= max(since, c.forgiven.begin) {
			hits += a.hits
		}
	}
	return hits
}

// recent returns the limits that the counter has had within one refill time.
func (c *counter) recent(now time.Duration) life {
	return c.life().during(now-c.current().recoveryTime(), now)
}

// isRaised reports whether the limit has grown within one refill time.
func (c *counter) isRaised(now time.Duration) bool { return c.recent(now)[0].Burst < c.current().Burst }

// size returns what a key that has spent nothing can get. That is the burst, except soon after a strict limit was
// raised: a window then lacks what its standing shares have grown by, and a bucket up to its refill since the raise.
func (m *Model) size(c *counter) int64 {
	now := m.now()
	l := c.current()
	if l.Enforcement != Strict || !c.isRaised(now) {
		return l.Burst
	}
	recent := c.recent(now)
	lacking := l.StandingShare * float64(l.Burst-recent[0].Burst)
	if !l.IsWindow() {
		lacking = min(lacking, l.perSecond()*(now-recent[1].from).Seconds())
	}
	rounding := int64(m.regions) // each share is a whole number
	return max(recent[0].Burst, l.Burst-int64(lacking)-rounding)
}
