package remotecharge

import "github.com/quorate/quorate/coordinator/quota"

// A key is overloaded if it denies requests, and if its demand has been above a threshold for at least overloadTime. It
// stays so until the backlog has drained, or its requests pause.
const (
	overloadTime  = 2 * quota.Second
	overloadPause = 10 * quota.Second
)

// threshold is a degree of overload: the demand exceeds factor times the rate, by some requests in all.
type threshold struct {
	factor, requests float64
	// The backlog is capped at maxRequests, or at maxSeconds of the rate if that is more.
	maxRequests, maxSeconds float64
}

var (
	// farOver is where requests no longer wait for other regions, because few of them would get tokens.
	farOver = threshold{factor: 1.6, requests: 6, maxRequests: 20, maxSeconds: 1}
	// steadilyOver is where first come, first served takes a noticeable part of a region's fair share. It takes more
	// requests to tell that from chance. The cap of two seconds is below that many for a limit of up to ten requests a
	// second, so such a limit never reaches this threshold.
	steadilyOver = threshold{factor: 1.1, requests: 21, maxSeconds: 2}
)

// overload detects that the demand for a key is above a threshold.
type overload struct {
	threshold
	backlog backlog
	since   quota.Micros // when the backlog began
	until   quota.Micros // the key is overloaded until then
}

// observe takes the costs of some requests. cost is that of a typical one.
func (o *overload) observe(now quota.Micros, tokens float64, anyDenied bool, rate quota.Rate, cost float64) {
	drain := o.factor * perSecond(rate)
	if o.backlog.at(now, drain) <= 0 || now-o.backlog.updatedAt >= overloadPause {
		*o = overload{threshold: o.threshold, since: now}
	}
	o.backlog.add(now, tokens, drain, max(o.maxRequests*cost, o.maxSeconds*perSecond(rate)))
	if o.isOn(now) || anyDenied && now-o.since >= overloadTime && o.backlog.tokens >= o.requests*cost {
		o.until = now + quota.Micros(min(o.backlog.tokens/drain*float64(quota.Second), float64(overloadPause)))
	}
}

func (o *overload) isOn(now quota.Micros) bool { return now < o.until }

// backlog is a leaky bucket of demand, in the unit of quota.Tokens.
type backlog struct {
	tokens    float64
	updatedAt quota.Micros
}

// at returns the backlog at a later time, if it drains by so much in each second.
func (b *backlog) at(now quota.Micros, drain float64) float64 {
	return max(0, b.tokens-drain*(now-b.updatedAt).Duration().Seconds())
}

func (b *backlog) add(now quota.Micros, tokens, drain, maximum float64) {
	b.tokens = min(b.at(now, drain)+tokens, maximum)
	b.updatedAt = now
}

// perSecond returns a rate in the unit of quota.Tokens.
func perSecond(r quota.Rate) float64 { return r.PerSecond() * float64(quota.Token) }
