package activity

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Effect estimates what other rules would have decided about the requests that a Log remembers. It knows only the
// keys that are kept, and no requests that no rule counted.
type Effect struct {
	Keys             int     // with limits by the minute or shorter, whose limits would change
	Denied, Admitted float64 // tokens that would have been denied, or admitted, and were not
}

// longest is the longest period of limits that the time of a Log says something about.
const longest = 60 * quota.Second

// effect plays the requests of each second on one central bucket with the old limit, and on one with the new limit.
func (l *Log) effect(now quota.Micros, next *rules.Set) (sum Effect) {
	to := secondOf(now-settled) - 1
	for _, e := range l.keys {
		if !e.isShown() || IsBlocked(e.key) || period(e.limit) > longest {
			continue
		}
		rule, limit := next.LimitOf(e.key)
		switch {
		case limit == nil && next.StillLimits(e.key): // under another key, maybe together with others
			continue
		case limit != nil && (period(limit) > longest || limit.Capacity == e.limit.Capacity && limit.Algorithm == e.limit.Algorithm && rule.Shadow == e.rule.Shadow):
			continue
		}
		asked := make([]float64, Span)
		for _, p := range e.places {
			admitted, denied := p.counts.list(to-Span+1, to)
			for i := range asked {
				asked[i] += float64(admitted[i] + denied[i])
			}
		}
		sum.Keys++
		if more := denials(asked, rule, limit) - denials(asked, e.rule, e.limit); more > 0 {
			sum.Denied += more
		} else {
			sum.Admitted -= more
		}
	}
	return sum
}

// denials returns how many of the tokens that were asked for in each second a limit denies. It is 0 without a limit.
func denials(asked []float64, rule *rules.Rule, l *rules.Limit) (denied float64) {
	if l == nil || rule.Shadow {
		return 0
	}
	burst := tokens(l.Burst)
	level, admitted := burst, make([]float64, len(asked))
	for i, want := range asked {
		if past := i - int(period(l)/quota.Second); past >= 0 && l.Rate.Tokens == 0 { // a window
			level += admitted[past]
		}
		level += l.Rate.PerSecond() // as if the requests of a second were evenly spaced
		admitted[i] = min(want, level)
		level = min(burst, level-admitted[i])
		denied += want - admitted[i]
	}
	return denied
}
