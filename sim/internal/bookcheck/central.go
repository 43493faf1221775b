package bookcheck

import (
	"math"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// slots is into how many parts the books may divide a sliding window.
	slots = 64
	// keptApart is how many waiting refunds the books tell apart by their times.
	keptApart = 16
	// keptUncounted is how long the books keep an account that no rule counts.
	keptUncounted = 7 * 24 * 3600 * quota.Second
)

// account is what a backup has of a key: two central limiters that see each charge when it is booked. Where the books have a choice,
// one is as strict as they may be, and the other as lenient.
type account struct {
	limit           *rules.Limit // nil while no rule counts the key
	was             *rules.Limit // the last one that was not nil
	chosen          quota.Tokens
	chosenAt        quota.Micros // when the request was made that has chosen
	at              quota.Micros // how far time has passed for it
	strict, lenient central
	// credits are what refunds have not found in lenient. They get it from charges that were made until reach.
	credits []booking
	reach   quota.Micros
	// period is its last fixed window. That closes at its end, also if another algorithm counts the key by then.
	period rules.Window
	// deleted says that the books have deleted the idle account since a plan was chosen. So any entry chooses the next.
	deleted bool
}

func (a account) clone() account {
	a.strict, a.lenient = slices.Clone(a.strict), slices.Clone(a.lenient)
	a.credits = slices.Clone(a.credits)
	return a
}

// number returns the limit that counts.
func (a *account) number() quota.Tokens {
	if a.chosen > 0 && a.limit.Chosen() {
		return a.chosen
	}
	return a.limit.Burst
}

// regains returns what a bucket regains in some time, and 0 for a window.
func (a *account) regains(d quota.Micros) float64 {
	if a.limit.LongestWindow() > 0 {
		return 0
	}
	tokens := a.limit.Rate.Tokens
	if a.limit.Chosen() {
		tokens = a.number()
	}
	return float64(tokens) * float64(d) / float64(a.limit.Rate.Per)
}

// alike reports whether two limits have one algorithm, and the same windows.
func alike(x, y *rules.Limit) bool { return x.Calendar() == y.Calendar() && x.Window == y.Window }

// count takes another limit. It reports whether the earlier charges count in another way from now on.
func (a *account) count(l *rules.Limit, now quota.Micros) (differently bool) {
	back := a.limit == nil && l != nil
	if a.limit = l; l == nil {
		return false
	}
	differently = a.was != nil && !alike(a.was, l)
	switch {
	case back && (differently || now-a.at >= keptUncounted):
		a.strict, a.lenient, differently = a.strict.at(now), nil, true
	case back:
		a.strict = a.strict.at(now)
	case differently:
		a.strict, a.lenient = a.strict.at(now), a.lenient.at(now)
	}
	a.was = l
	return differently
}

// central is what was booked and still counts, the oldest first.
type central []booking

type booking struct {
	at     quota.Micros
	tokens float64
	made   quota.Micros // when its oldest request was
}

func (c central) sum() (sum float64) {
	for _, b := range c {
		sum += b.tokens
	}
	return sum
}

func (c central) used() quota.Tokens { return quota.Tokens(math.Round(c.sum())) }

// at returns the same usage, as if it was all booked at one time.
func (c central) at(now quota.Micros) central { return central{{now, c.sum(), c.latest()}} }

// latest returns a time by which all its bookings were made.
func (c central) latest() (made quota.Micros) {
	for _, b := range c {
		if b.tokens > 0 {
			made = max(made, b.made)
		}
	}
	return made
}

// close puts all bookings out of the reach of refunds, because a correction makes no room.
func (c central) close() {
	for i := range c {
		c[i].made = math.MaxInt64
	}
}

// free takes a refund off the newest bookings that were made by some time. It returns what it has not found.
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

// advance lets the time from a.at to now pass. Bookings leave a window late by some time. A bucket regains nothing for the time before
// a booking.
func (c *central) advance(a *account, now, late quota.Micros, windowAt func(quota.Micros) quota.Micros) {
	if a.limit.LongestWindow() > 0 {
		for from := windowAt(now) - late; len(*c) > 0 && (*c)[0].at < from; {
			*c = (*c)[1:]
		}
	} else if len(*c) > 0 {
		*c = central{{now, max(0, c.sum()-a.regains(now-(*c)[0].at)), c.latest()}}
	}
}
