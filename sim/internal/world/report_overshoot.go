package world

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check"
	"github.com/quorate/quorate/sim/internal/ratecheck"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// This file measures the overshoot of strict rate limits as callers see it, and checks nothing. It compares their
// answers with one central counter that has the key's highest limit of the run, and allows only for clock drift. That
// counter may have decided a request at any time between its arrival and its answer.

// servedKey is what callers have got of one key.
type servedKey struct {
	// admissions are in the order of their answers, and without what was refunded.
	admissions []check.Admission
	// hasLateCost is set if a late cost has been charged to the key, which needs no tokens.
	hasLateCost bool
	// judged is how many admissions came before any exception of the promise Outage, and limit the highest of those.
	judged int
	limit  *rules.Limit
}

// noteServed records an admitted cost, or a refund if it is negative.
func (w *World) noteServed(c *caller, k quota.Key, l *rules.Limit, cost quota.Tokens) {
	if l.Whole || cost == 0 {
		return
	}
	s := w.served[k]
	if s == nil {
		s = &servedKey{limit: l}
		w.served[k] = s
	}
	if cost < 0 {
		s.refund(-cost)
		return
	}
	s.hasLateCost = s.hasLateCost || c.hasLateCost()
	s.admissions = append(s.admissions, check.Admission{Cost: cost, Sent: c.came, Answered: w.loop.Now()})
	if w.hasOutageException() {
		return
	}
	s.judged = len(s.admissions)
	if _, raised := w.truth.Current().Rules().LimitOf(k); raised != nil {
		s.limit = raised
	}
}

// noteRefunded records the refunds of a settlement that the store has applied.
func (a *agent) noteRefunded(req enforce.Request, d *enforce.Decision) {
	c := &caller{req: req, wall: a.wall()}
	for i := range d.Statuses {
		asked := &req.Descriptors[i]
		if !asked.Refund || d.Statuses[i].Rule == nil {
			continue
		}
		for k, l := range a.ratesOf(c, asked, &d.Statuses[i]) {
			a.region.w.noteServed(c, k, l, -l.Cost(quota.Whole(*asked.Hits)))
		}
	}
}

// refund takes tokens off the latest admissions.
func (s *servedKey) refund(tokens quota.Tokens) {
	for tokens > 0 && len(s.admissions) > 0 {
		last := &s.admissions[len(s.admissions)-1]
		refunded := min(tokens, last.Cost)
		last.Cost -= refunded
		tokens -= refunded
		if last.Cost == 0 {
			s.admissions = s.admissions[:len(s.admissions)-1]
			s.judged = min(s.judged, len(s.admissions))
		}
	}
}

// seenOvershoot returns Report.SeenOvershoot.
func (w *World) seenOvershoot() map[string]float64 {
	hadFaults := w.tolerances.HasHappened(tolerance.StoreFailure | tolerance.ClockFreeze)
	faults := either(hadFaults, "with Redis faults", "no Redis faults")
	worst := map[string]float64{}
	for k, s := range w.served {
		l := w.loosestLimit(k)
		settings := either(l.permitsOvershoot || s.hasLateCost, "with allow, hold or debts", "default settings")
		kind := settings + ", " + faults
		over := l.overshoot(s.admissions, w.plan.Faults.DriftPPM)
		worst[kind] = max(worst[kind], float64(over)/float64(max(l.Burst, quota.Token)))
	}
	return worst
}

// looseLimit admits whatever any limit of a key has admitted.
type looseLimit struct {
	quota.Capacity
	// window is the length of a sliding window, or 0.
	window quota.Micros
	// permitsOvershoot is set if a limit had a setting that gives up the bound.
	permitsOvershoot bool
}

func (w *World) loosestLimit(k quota.Key) (loosest looseLimit) {
	for _, config := range w.audit.configs {
		_, l := config.Rules().LimitOf(k)
		if l == nil {
			continue
		}
		loosest.Capacity = ratecheck.Higher(cmp.Or(loosest.Capacity, l.Capacity), l.Capacity)
		loosest.window = min(cmp.Or(loosest.window, l.Window), l.Window)
		failsOpen := l.OnStoreFailure == rules.OnStoreFailureAllow || l.OnDisconnect == rules.OnDisconnectAllow
		if failsOpen || l.OnDisconnect == rules.OnDisconnectHold || tolerance.PermittedDebt(l) > 0 {
			loosest.permitsOvershoot = true
		}
	}
	if !rules.WindowOf(k).IsZero() { // each fixed window has a key of its own, which never refills
		loosest.Rate = quota.Rate{}
	}
	return loosest
}

// overshoot returns the least overshoot that explains the admissions.
func (l looseLimit) overshoot(admissions []check.Admission, driftPPM int64) quota.Tokens {
	if l.window > 0 {
		return max(0, mostInWindow(admissions, ratecheck.DriftingWindow(l.window, driftPPM))-l.Burst)
	}
	limit := ratecheck.Drifting(l.Capacity, driftPPM)
	byAnswers := check.NewMeter(limit)
	for _, a := range admissions {
		byAnswers.Admit(a.Answered, a.Cost)
	}
	if byAnswers.Worst() >= 0 { // the usual case, which is much faster
		return 0
	}
	return check.Audit(limit, 0, admissions).Certain
}

// mostInWindow returns the largest sum of admissions that were both sent and answered within one window.
func mostInWindow(admissions []check.Admission, length quota.Micros) (most quota.Tokens) {
	type change struct {
		start  quota.Micros // of the first window that it concerns
		tokens quota.Tokens
	}
	var changes []change
	for _, a := range admissions {
		if a.Answered-a.Sent < length {
			changes = append(changes, change{a.Answered - length + 1, a.Cost}, change{a.Sent + 1, -a.Cost})
		}
	}
	slices.SortFunc(changes, func(x, y change) int {
		return cmp.Or(cmp.Compare(x.start, y.start), cmp.Compare(x.tokens, y.tokens))
	})
	var sum quota.Tokens
	for _, c := range changes {
		sum += c.tokens
		most = max(most, sum)
	}
	return most
}
