package remotecharge

import "github.com/quorate/quorate/coordinator/quota"

// A key is far over its limit if it denies requests, and if for at least overloadTime its demand has exceeded
// overloadFactor times the rate, by overloadRequests in all. It stays so until that backlog has drained, or its
// requests pause.
const (
	overloadFactor   = 1.6
	overloadRequests = 6
	overloadTime     = 2 * quota.Second
	overloadPause    = 10 * quota.Second
	// The backlog is capped at this many requests, or at one second of the rate if that is more.
	maxBacklogRequests = 20
)

// overload detects that a key is far over its limit.
type overload struct {
	backlog backlog
	since   quota.Micros // when the backlog began
	until   quota.Micros // the key is far over its limit until then
}

// observe takes the costs of some requests. cost is that of a typical one.
func (o *overload) observe(now quota.Micros, tokens float64, anyDenied bool, rate quota.Rate, cost float64) {
	drain := overloadFactor * perSecond(rate)
	if o.backlog.at(now, drain) <= 0 || now-o.backlog.updatedAt >= overloadPause {
		*o = overload{since: now}
	}
	o.backlog.add(now, tokens, drain, max(maxBacklogRequests*cost, perSecond(rate)))
	if o.isFar(now) || anyDenied && now-o.since >= overloadTime && o.backlog.tokens >= overloadRequests*cost {
		o.until = now + quota.Micros(min(o.backlog.tokens/drain*float64(quota.Second), float64(overloadPause)))
	}
}

func (o *overload) isFar(now quota.Micros) bool { return now < o.until }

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
