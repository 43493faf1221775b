package bookcheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// hintState is what a line knows about usage in other regions. The checker does not read hints: it trusts a new mark to
// mean that the line has all of them.
type hintState struct {
	marked bool
	// markAt is the last mark's timestamp. step is when the first batch answered with that timestamp was booked or, if
	// the answer reported a break, when it was sealed.
	markAt quota.Micros
	step   int
}

// recordAnswer processes the answer to a line's sealed batch, before the line discards the batch.
func (s *Store) recordAnswer(l *line, a *usage.Answer) {
	if a.Last != a.To {
		l.heard = hintState{step: l.sealedAt, marked: len(a.Mark.Classes) > 0} // after a restore, it brings all hints
		return
	}
	for _, ch := range l.sealed {
		ch.answered = s.c.step
	}
	l.heard.marked = len(a.Mark.Classes) > 0
	if a.Mark.At != l.heard.markAt {
		l.heard.markAt = a.Mark.At
		l.heard.step = s.bookedStep(a.Shard, a.To)
	}
}

// bookedStep returns the step at which a batch was booked, or 0 if it was not.
func (s *Store) bookedStep(shard int, id uint64) int {
	if b := s.c.batches[batchID{s.region, shard, id}]; b != nil {
		return b.booked
	}
	return 0
}

// checkLocalFirst checks Heard for a local-first charge that is not in its line yet. A charge beyond the allowance is
// exempt from Bound.
func (s *Store) checkLocalFirst(ch *charge, a *usage.Check, v *usage.Verdict) {
	if ch.checked == 0 {
		return
	}
	fitsAllowance := a.Need <= v.Room+ch.net
	if fitsAllowance && !v.LocalFirst {
		s.checkAllowance(ch, a)
		return
	}
	if !fitsAllowance {
		ch.checked = 0
		ch.local = true
	}
	if !s.lines[usage.ShardOf(ch.key)].heard.marked {
		s.c.Violate("Heard", "%s admits %v of %s beyond its allowance, without complete hints", s.region, ch.net, ch.key)
	}
	limit := a.Limit
	if h := s.c.historyOf(ch.key); h.hadRecord || h.credit() > 0 { // the region may have heard of any of its limits
		limit = max(limit, h.highestEver())
	}
	if used := s.knownUse(ch); used+a.Need > limit {
		s.c.Violate("Heard", "%s admits %v of %s, and should know that %v of %v are used",
			s.region, ch.net, ch.key, used, limit)
	}
}

// checkAllowance checks that a charge does not use quota that the line knew to be spent elsewhere. It is skipped after
// a more recent edit. The allowance may stem from a higher limit.
func (s *Store) checkAllowance(ch *charge, a *usage.Check) {
	h := s.c.historyOf(ch.key)
	lastEdit := s.c.edits[len(s.c.edits)-1]
	if !h.limit.IsLocalFirstBudget() || s.lines[usage.ShardOf(ch.key)].heard.step < lastEdit.step {
		return
	}
	limit := max(a.Limit, h.highestEver())
	if used := s.knownUse(ch); used+a.Need > limit {
		s.c.Violate("Heard", "%s admits %v of %s by its allowance, and should know that %v of %v are used",
			s.region, ch.net, ch.key, used, limit)
	}
}

// knownUse returns a lower bound on the usage that the region must know about before a charge.
func (s *Store) knownUse(next *charge) quota.Tokens {
	h := s.c.historyOf(next.key)
	shard := usage.ShardOf(next.key)
	l := &s.lines[shard]
	lastBooked := s.bookedStep(shard, l.last)
	from := h.windowAt(s.c.Wall() + tolerance.HintClock(h.limit.Rate.Per))

	var own, others quota.Tokens
	first := next.step
	for _, ch := range h.charges {
		isBooked := ch.answered > 0 && ch.bookedAt >= from
		switch {
		case ch.net < 0 || ch.covered || ch.span != next.span || ch.clock < from:
			continue
		case ch.mayHaveExpired(s.c.now):
			continue
		case slices.Contains(l.open, ch) || slices.Contains(l.sealed, ch):
			own += ch.net
		case isBooked && ch.region == s.region && ch.booked <= lastBooked:
			own += ch.net
		case isBooked && ch.answered < l.heard.step:
			others += ch.net
		}
		first = min(first, ch.step)
	}
	return max(0, own+max(0, others-s.c.HintLag(h.key))-h.refundedSince(first))
}

// refundedSince sums the refunds that may have offset charges since step.
func (h *history) refundedSince(step int) (sum quota.Tokens) {
	for _, ch := range h.charges {
		if ch.net < 0 && (ch.booked == 0 || ch.placed >= step) {
			sum -= ch.net
		}
	}
	return sum
}

// HintLag returns how much of a key's booked usage may be unknown to other regions.
func (c *Checker) HintLag(k quota.Key) quota.Tokens {
	return c.historyOf(k).highestEver() / tolerance.HintParts
}

// highestEver returns the highest limit that the key has had.
func (h *history) highestEver() (highest quota.Tokens) {
	for _, n := range h.limits {
		if n.tokens < quota.MaxTokens { // a rule has counted the key
			highest = max(highest, n.tokens)
		}
	}
	return highest
}
