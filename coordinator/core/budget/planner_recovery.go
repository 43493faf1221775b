package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// When a region's store recovers, its first agent reports while the others still have usage in memory. If the region
// then confirmed a smaller allowance, another region could be granted what those agents have already admitted. So
// during the recovery (reporter_recovery.go) an allowance falls only by the usage that is booked, or if the books cap
// it. Afterwards, the key's next booking, want or sweep lowers it.
//
// Say eu has 300, and each of two agents has admitted 150 from memory. The first reports its 150, and eu keeps the
// other 150, however much us wants them.

// regionRecovery is the time in which a region's agents may have usage to flush.
type regionRecovery struct{ until quota.Micros }

func (r *regionRecovery) isUnderWay(now quota.Micros) bool { return now < r.until }

// note extends the recovery by that of a request's agent.
func (r *regionRecovery) note(now quota.Micros, req *usage.Request) {
	r.until = max(r.until, now+min(req.RecoversFor, usage.RecoveryTakes))
}

// kept returns how much of its current allowance the region must keep, once the entry of a projection is booked.
func (r *regionRecovery) kept(o *projection, current quota.Tokens) quota.Tokens {
	if !r.isUnderWay(o.now) {
		return 0
	}
	return current - max(0, o.entry.Net)
}
