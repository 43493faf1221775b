package bookcheck

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check/bookkeeper"
)

const (
	// slots is the number of slots into which the books may divide a sliding window.
	slots = 64
	// maxDatedRefunds is the number of pending refunds for which the books keep separate timestamps.
	maxDatedRefunds = 16
	// maxLead is how far ahead of their own time the books date a request.
	maxLead = 60 * quota.Second
	// uncountedRetention is how long the books keep an account that no rule counts.
	uncountedRetention = 7 * 24 * 3600 * quota.Second
)

// account is the per-key state that a backup includes: two reference limiters that see each charge when it is booked.
// Where the books have latitude, one takes the strictest permitted choice and the other the most lenient.
type account struct {
	limit           *rules.Limit // nil while no rule counts the key
	lastLimit       *rules.Limit // the last non-nil limit
	at              quota.Micros // the time to which the account has advanced
	strict, lenient central
	// granted is the limit that the customer has under the rule, their plan and their record.
	granted bookkeeper.Limit
	// unmatchedRefunds are refunds that matched no charge in lenient. They may offset charges made up to reach.
	unmatchedRefunds []booking
	reach            quota.Micros
	// freedEarly is what such refunds have taken off other charges than the one being booked.
	freedEarly float64
	// covered is the late usage that the running period has billed, and that lenient lacks. See late_usage.go.
	covered quota.Tokens
	// held is the most of lenient that earlier periods have covered. It counts only until the running period ends.
	held quota.Tokens
	// included is a lower bound on what the limits of the running period have included so far, before refunds.
	included quota.Tokens
	// funds has only a balance: the most that corrections have added, for the overage of closed periods.
	funds bookkeeper.Account
	// mayCorrect has the refunds of the running period that may wait for their charges until it has closed.
	mayCorrect []booking
	// holds are the booked entries of holds and their releases.
	holds []usage.Entry
	// period is the last fixed window, without the part that earlier periods had under another calendar. It closes at
	// its end, even if the key has another algorithm by then.
	period rules.Window
}

func (a account) clone() account {
	a.strict = slices.Clone(a.strict)
	a.lenient = slices.Clone(a.lenient)
	a.unmatchedRefunds = slices.Clone(a.unmatchedRefunds)
	a.mayCorrect = slices.Clone(a.mayCorrect)
	a.holds = slices.Clone(a.holds)
	return a
}

// refillIn returns the tokens that a bucket with some limit refills in d, or 0 for a window.
func (h *history) refillIn(d quota.Micros, limit quota.Tokens) float64 {
	if h.limit.LongestWindow() > 0 {
		return 0
	}
	tokens := h.limit.Rate.Tokens
	if h.limit.Chosen() || h.granted.Custom != nil {
		tokens = limit
	}
	return float64(tokens) * float64(d) / float64(h.limit.Rate.Per)
}

// sameAlgorithm reports whether two limits have the same algorithm and windows.
func sameAlgorithm(x, y *rules.Limit) bool {
	return x.Calendar() == y.Calendar() && x.Window == y.Window
}

// setLimit replaces the limit, and reports whether earlier charges are counted differently from now on.
func (a *account) setLimit(l *rules.Limit, now quota.Micros) (recounts bool) {
	isReadded := a.limit == nil && l != nil
	a.limit = l
	if l == nil {
		return false
	}
	recounts = a.lastLimit != nil && !sameAlgorithm(a.lastLimit, l)
	switch {
	case isReadded && (recounts || now-a.at >= uncountedRetention):
		a.strict = a.strict.at(now)
		a.lenient = nil
		recounts = true
	case isReadded:
		a.strict = a.strict.at(now)
	case recounts:
		a.strict = a.strict.at(now)
		a.lenient = a.lenient.at(now)
	}
	a.lastLimit = l
	return recounts
}

// central is a reference limiter: the bookings that still count, oldest first.
type central []booking

type booking struct {
	at     quota.Micros
	tokens float64
	made   quota.Micros // time of its oldest request
}

func (c central) sum() (sum float64) {
	for _, b := range c {
		sum += b.tokens
	}
	return sum
}

func (c central) used() quota.Tokens { return quota.Tokens(math.Round(c.sum())) }

// at returns the same usage as a single booking at now.
func (c central) at(now quota.Micros) central { return central{{now, c.sum(), c.latest()}} }

// latest returns the latest request time among the bookings.
func (c central) latest() (made quota.Micros) {
	for _, b := range c {
		if b.tokens > 0 {
			made = max(made, b.made)
		}
	}
	return made
}

// close makes all bookings non-refundable, because correcting a closed period frees no quota.
func (c central) close() {
	for i := range c {
		c[i].made = math.MaxInt64
	}
}

// free subtracts a refund from the newest bookings up to the time made, and returns the unmatched remainder.
func (c *central) free(refund float64, made quota.Micros) (rest float64) {
	for i := len(*c) - 1; i >= 0; i-- {
		if b := &(*c)[i]; b.made <= made {
			freed := min(refund, b.tokens)
			b.tokens -= freed
			refund -= freed
		}
	}
	*c = slices.DeleteFunc(*c, func(b booking) bool { return b.tokens == 0 })
	return refund
}

// advance moves time from h.at to now. Bookings leave a window with a delay of late. A bucket does not refill for the
// time before a booking.
func (c *central) advance(h *history, limit quota.Tokens, now, late quota.Micros) {
	if h.limit.LongestWindow() > 0 {
		from := h.windowAt(now) - late
		for len(*c) > 0 && (*c)[0].at < from {
			*c = (*c)[1:]
		}
	} else if len(*c) > 0 {
		*c = central{{now, max(0, c.sum()-h.refillIn(now-(*c)[0].at, limit)), c.latest()}}
	}
}
