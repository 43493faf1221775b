package activity

import "github.com/quorate/quorate/coordinator/quota"

// admissions is one bucket for all regions, which is debited with what they have admitted of a strict key. A region
// reports its level only with requests of its own, so one that merely pays the remote charges of others would seem to
// have all its share left.
type admissions struct {
	key     quota.Key    // each fixed window has its own
	spent   quota.Tokens // as of at
	at      quota.Micros
	pending quota.Tokens // admitted since at
}

func (a *admissions) add(u *quota.Usage) {
	if u.Key != a.key || u.GaveBack { // a report does not say how much was given back
		*a = admissions{key: u.Key}
	}
	a.pending = min(a.pending+u.Admitted-u.Undecided, quota.MaxTokens)
}

// spentByAdmissions returns what is spent of the whole limit at least.
func (e *entry) spentByAdmissions(now quota.Micros) quota.Tokens {
	a := &e.admissions
	if !e.limit.InFixedWindows() {
		refilled := e.perSecond(e.limit.Capacity) * (now - a.at).Duration().Seconds() * float64(quota.Token)
		a.spent -= quota.Tokens(min(refilled, float64(a.spent)))
	}
	a.spent = min(max(0, a.spent+a.pending), e.limit.Burst)
	a.pending = 0
	a.at = now
	return a.spent
}
