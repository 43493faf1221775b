package model

import (
	"fmt"
	"strings"
)

var kindNames = [kinds]string{
	"admit", "apply", "apply stray", "confirm", "store answer", "store late answer", "drop session", "open session",
	"open session of the gone", "end session", "mark silent", "clear silence", "lose answer", "answer deposed", "hear",
	"reset store", "assign", "fill", "tick", "elect",
}

// describe describes a step from s for people.
func (c *Config) describe(s *state, st step) string {
	r, who := &s.side[st.side], name(st.side)
	switch st.kind {
	case admits:
		return who + " admits a token"
	case applies:
		return fmt.Sprintf("%s applies its assignment: %v", who, r.flight)
	case appliesStray:
		return fmt.Sprintf("%s applies an assignment of the session that has ended: %v", who, r.flight)
	case confirms:
		return fmt.Sprintf("commit: %s has applied its assignment and surrendered %d", who, r.returned)
	case stores:
		return fmt.Sprintf("the leader answers %s, which stores that: all sleep for %d", who, s.sure)
	case storesLate:
		return who + " stores an answer that comes too late"
	case drops:
		return who + " drops its session"
	case opens:
		return "commit: open a session for " + who
	case opensGone:
		return "commit: open a session for an incarnation of " + who + " that is gone"
	case ends:
		return "commit: end the session of " + who
	case marks:
		return "commit: the session of " + who + " is silent"
	case clears:
		return "commit: the session of " + who + " is heard again"
	case loses:
		return fmt.Sprintf("the leader answers %s, which does not hear it", who)
	case answersDeposed:
		return fmt.Sprintf("a deposed leader answers %s, which stores that", who)
	case hears:
		return fmt.Sprintf("the leader hears that %s has stored its answer", who)
	case resets:
		return "the store of " + who + " loses its data"
	case assigns:
		return fmt.Sprintf("commit: assign %s %v", who, st.offer)
	case fills:
		return "every bucket gains the tokens of the tick"
	case ticks:
		return "the next tick begins"
	case elects:
		return "a new leader begins its term"
	}
	return "unknown step"
}

// String writes the lease and the credit of an assignment.
func (p parcel) String() string { return fmt.Sprintf("%v with credit %d", p.lease, p.credit) }

// draw writes a state in three lines: the level of the Bound's bucket with the pool, and each
// region.
func (c *Config) draw(s *state) string {
	var b strings.Builder
	fmt.Fprintf(&b, "bound %d, pool %v with %d, all sleep for %d\n", s.audit, c.pool(s), s.level, s.sure)
	for i := range s.side {
		r := &s.side[i]
		fmt.Fprintf(&b, "%s: ledger %s; store %s\n", name(i), r.ledgerWords(), c.storeWords(r, i))
	}
	return strings.TrimSuffix(b.String(), "\n")
}

func (r *side) ledgerWords() string {
	if !r.open {
		return fmt.Sprintf("%v, no session", r.lease)
	}
	w := fmt.Sprintf("%v, %d ticks left, sleeps for %d", r.lease, r.timer, r.heard)
	if r.gone {
		w = fmt.Sprintf("%v, nobody uses the session, sleeps for %d", r.lease, r.heard)
	}
	if r.silent {
		w += fmt.Sprintf(", silent for %d", r.silence)
	}
	if r.flying {
		w += fmt.Sprintf(", in flight %v", r.flight)
	}
	return w
}

func (c *Config) storeWords(r *side, i int) string {
	w := fmt.Sprintf("%v with %d", c.inForce(r, i), *c.level(r))
	switch {
	case c.leased(r):
		w += fmt.Sprintf(", leased for %d", r.deadline)
	case r.bond != unbound:
		w += fmt.Sprintf(", lease %v is over", r.held)
	}
	if r.bond == before {
		w += ", of a session that has ended"
	}
	if r.bond != unbound {
		w += fmt.Sprintf(", trusts for %d", r.trust)
	}
	if r.wake > 0 {
		w += fmt.Sprintf(", wakes in %d", r.wake)
	}
	return w
}
