package telemetry

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// undeclaredFor is how long a rule is reported after its warning, and so also the time between two warnings.
const undeclaredFor = 15 * time.Minute

// undeclaredCosts has the rules that seem to lack `costs: after`, by ID, with the time of their last warning.
type undeclaredCosts struct {
	mu       sync.Mutex
	warnedAt map[string]time.Time
}

// add records a rule, and reports whether its warning is due.
func (u *undeclaredCosts) add(now time.Time, rule string) (isDue bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.expire(now)
	if _, isKnown := u.warnedAt[rule]; isKnown || len(u.warnedAt) >= quota.MaxUndeclaredCosts {
		return false
	}
	if u.warnedAt == nil {
		u.warnedAt = map[string]time.Time{}
	}
	u.warnedAt[rule] = now
	return true
}

func (u *undeclaredCosts) list(now time.Time) []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.expire(now)
	return slices.Sorted(maps.Keys(u.warnedAt))
}

func (u *undeclaredCosts) expire(now time.Time) {
	maps.DeleteFunc(u.warnedAt, func(_ string, at time.Time) bool { return now.Sub(at) >= undeclaredFor })
}

// UndeclaredCost is decider.Config.UndeclaredCost.
func (o *Observer) UndeclaredCost(r *rules.Rule) {
	if o.undeclared.add(time.Now(), r.ID) {
		o.log.Warn("a probe is denied because its key's last cost was, and that cost is not billed; "+
			"set `costs: after` if the gateway reports costs after the work, and otherwise `costs: before`",
			"rule", r.ID)
	}
}

// UndeclaredCosts returns quota.SyncRequest.UndeclaredCosts.
func (o *Observer) UndeclaredCosts() []string { return o.undeclared.list(time.Now()) }
