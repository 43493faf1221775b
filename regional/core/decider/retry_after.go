package decider

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// retryGuess is the Retry-After if nobody knows the real time: until a lease arrives, or until the
// coordinator or the store is back.
const retryGuess = time.Second

// retry returns how long to wait until the cost may fit. It is at most w, plus the time in which a
// debt is paid back.
func (it *item) retry(w time.Duration) time.Duration {
	if wait, ok := it.waitForWholeLimit(); ok {
		return min(w, wait)
	}
	if it.v.Level < 0 {
		if debt, ok := it.v.Capacity.TimeTo(it.v.Level, 0); ok {
			w += debt.Duration()
		}
	}
	if it.spent() {
		switch {
		case it.state == tooLate:
			return min(w, it.lateBy)
		case it.v.Retry > 0 && it.v.Retry < bucket.Forever:
			return min(w, it.v.Retry.Duration())
		case it.limit.Rate.Tokens <= 0 && it.holdsBurst(1):
			return w // spent for good
		}
	}
	moment := retryGuess
	for _, d := range []time.Duration{it.lateBy, it.v.Retry.Duration()} {
		if d > 0 {
			moment = min(moment, d)
		}
	}
	return min(w, moment)
}

// spent reports whether the region had its part of the limit and has used it. If not, the store or
// the coordinator is away, or more tokens may be on their way.
func (it *item) spent() bool {
	if it.basis == local || it.prospect.Coming {
		return false
	}
	return it.v.Holding == bucket.OnLease || it.v.Holding == bucket.OnHold || it.holdsNearlyAll()
}

// maxWait returns the longest time that a limit can ask a client to wait: its period, or the time
// in which it fills from empty if that is longer. For a sliding window, it is how long a slot is in
// use.
func maxWait(l *rules.Limit) time.Duration {
	w := l.Rate.Per
	if full, ok := l.TimeTo(0, l.Burst); ok {
		w = max(w, full)
	}
	if l.Window > 0 {
		w = bucket.Keeps(l.Window, l.Burst)
	}
	return max(0, w.Duration())
}

// usedUp reports whether other regions have not enough tokens either, as the coordinator said last.
func (it *item) usedUp() bool {
	_, known := it.waitForWholeLimit()
	return known
}

// waitForWholeLimit returns how long until the whole limit has enough tokens for a denied item. ok
// is false if other regions may have enough now.
func (it *item) waitForWholeLimit() (wait time.Duration, ok bool) {
	need := max(it.ask.Cost-it.limit.MaxDebt, quota.Token)
	if it.limit.Window > 0 {
		// The next free slot goes to a region that has requests, whichever region it is in.
		return min(it.nextFree, it.v.Retry.Duration()), it.nextFree > 0 && it.elsewhere < need
	}
	if !it.elsewhereKnown {
		return 0, false
	}
	left := it.leftOfLimit()
	if left >= need {
		return 0, false
	}
	if it.limit.Algorithm == rules.FixedWindow {
		return it.maxWait(), true
	}
	in, ok := it.limit.TimeTo(left, need)
	return in.Duration(), ok
}

// probeOtherWaits reads the other limits of a request that a full queue has denied before they were asked. One that is
// spent denies the request too, and may have a longer wait. It ignores errors, because the denial stands.
func (t *task) probeOtherWaits(ctx context.Context) {
	var s step
	for _, it := range t.enforced.items {
		if !it.over() && it.count.early == "" && need(&it.ask) > 0 && it.mayWaitLongerThan(0) {
			s.addProbe(it)
		}
	}
	if len(s.items) == 0 {
		return
	}
	res, err := t.send(ctx, &s)
	if err != nil {
		return
	}
	for i, it := range s.items {
		probed := *it
		probed.recordProbe(&res.Verdicts[i], res.Now, t.e.basisAt(res.Now))
		t.e.elsewhere.set(t.now, &probed)
		if !probed.v.Admitted && probed.leftOfLimit() < need(&it.ask) {
			probed.state = short
			*it = probed
		}
	}
}
