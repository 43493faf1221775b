package budget

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

// denials remembers for which keys an agent has lately told the leader that it denies requests. The books make an event
// of that, if the budget really is spent.
type denials map[quota.Key]quota.Micros

// isNews reports whether the leader should hear of an ask that does not fit, and notes that it does.
func (d denials) isNews(now quota.Micros, a *Ask) bool {
	if !a.Notify || a.Need >= quota.MaxTokens {
		return false
	}
	if at, told := d[a.Key]; told && now-at < hintAge {
		return false
	}
	if len(d) >= maxWants {
		maps.DeleteFunc(d, func(_ quota.Key, at quota.Micros) bool { return now-at >= hintAge })
	}
	if len(d) >= maxWants {
		return false
	}
	d[a.Key] = now
	return true
}
