package check

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Slots is an exact sliding window: it limits what is admitted in any window of one length. Like
// Meter and Ideal for a bucket, it can measure admissions or admit requests; use one value for
// each. Call it in the order of time. It is not safe for concurrent use.
type Slots struct {
	limit    quota.Tokens
	length   quota.Micros
	log      []Admission // of the last window, with its time in Sent
	inUse    quota.Tokens
	worst    quota.Tokens
	admitted quota.Tokens
}

// NewSlots returns an empty window. Two admissions that are exactly one length apart are not in the
// same window.
func NewSlots(limit quota.Tokens, length quota.Micros) *Slots {
	return &Slots{limit: limit, length: length, worst: limit}
}

func (s *Slots) advance(now quota.Micros) {
	n := 0
	for n < len(s.log) && s.log[n].Sent <= now-s.length {
		s.inUse -= s.log[n].Cost
		n++
	}
	s.log = s.log[n:]
}

// Admit counts an admission of cost at the time at.
func (s *Slots) Admit(at quota.Micros, cost quota.Tokens) {
	s.advance(at)
	s.log = append(s.log, Admission{Cost: cost, Sent: at})
	s.inUse += cost
	s.admitted += cost
	s.worst = min(s.worst, s.limit-s.inUse)
}

// Insert counts an admission of cost at a time before the latest one. It does not change Worst.
func (s *Slots) Insert(at quota.Micros, cost quota.Tokens) {
	n := len(s.log)
	for n > 0 && s.log[n-1].Sent > at {
		n--
	}
	s.log = slices.Insert(s.log, n, Admission{Cost: cost, Sent: at})
	s.inUse += cost
	s.admitted += cost
}

// GiveBack frees slots of the latest admissions after a refund, as many as are left.
func (s *Slots) GiveBack(at quota.Micros, cost quota.Tokens) {
	s.advance(at)
	for n := len(s.log); n > 0 && cost > 0; n = len(s.log) {
		last := &s.log[n-1]
		freed := min(cost, last.Cost)
		last.Cost, s.inUse, cost = last.Cost-freed, s.inUse-freed, cost-freed
		if last.Cost == 0 {
			s.log = s.log[:n-1]
		}
	}
}

// Admitted returns the sum of all costs.
func (s *Slots) Admitted() quota.Tokens { return s.admitted }

// Headroom returns what can be admitted at now. It is negative while too much is in the window.
func (s *Slots) Headroom(now quota.Micros) quota.Tokens {
	s.advance(now)
	return s.limit - s.inUse
}

// Worst returns the smallest headroom so far.
func (s *Slots) Worst() quota.Tokens { return s.worst }

// Offer admits an arrival of cost at the time at when the window has room, and reports
// whether it did.
func (s *Slots) Offer(at quota.Micros, cost quota.Tokens) bool {
	if s.Headroom(at) < cost {
		return false
	}
	s.Admit(at, cost)
	return true
}
