package decider

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

// A request has one deadline: that of its caller, less the time for the answer. It ends every wait for a lease, a
// payment or an allowance, because a gateway that fails open admits a request whose denial comes too late. It never
// ends a store call. Within that deadline, each limit has its own longest wait, which also counts from the arrival.

const (
	// answerTime is the most that is set aside for the last store call and the answer. A caller who allows less than
	// four times as long leaves a quarter for them.
	answerTime = 100 * time.Millisecond
	// noDeadline is the timeout of a caller who has sent none.
	noDeadline = time.Duration(math.MaxInt64)

	// leaseTrips is how many times a lease may cost the region's round trip to the coordinators, which includes a
	// commit: tokens are recalled in one entry of the log and assigned in another, and each may wait for the one before.
	leaseTrips = 4
	// longestDefaultWait leaves time to answer a caller with a timeout of 1 s, even if it sends no deadline.
	longestDefaultWait = 900 * time.Millisecond
)

// setDeadline computes the deadline of a request that has just arrived. An enforcer without Config.Remote has no clock,
// and leaves the deadline to Config.Leases.
func (t *task) setDeadline(ctx context.Context) {
	t.timeToWait = noDeadline
	if _, ok := ctx.Deadline(); ok && t.e.remote != nil {
		left := t.e.remote.cfg.TimeLeft(ctx)
		t.timeToWait = left - min(left/4, answerTime)
	}
}

// elapsed returns the time since the request arrived, including its store calls.
func (t *task) elapsed() time.Duration {
	if t.e.remote == nil {
		return t.waited
	}
	return max(t.waited, t.e.remote.cfg.Now()-t.arrivedAt)
}

// timeLeft returns how much is left of a wait that may last so long from the request's arrival. It is 0 after the
// request's deadline.
func (t *task) timeLeft(wait time.Duration) time.Duration {
	return max(0, min(wait, t.timeToWait)-t.elapsed())
}

// longestWait returns the total time that a request may wait for an item. An explicit cold_start_wait is used as it is.
// The default covers the recall of tokens from a distant region, and grows with this region's own distance from the
// coordinators: a round trip of 80 ms adds 320 ms, up to longestDefaultWait in all. For a budget it grows only if the
// caller has said how long it waits, because an answer that nobody receives would be billed.
func (t *task) longestWait(it *item) time.Duration {
	wait := it.limit.ColdStartWait
	switch {
	case wait == 0, it.limit.ColdStartWaitGiven:
		return wait
	case it.budget && t.timeToWait == noDeadline:
		return wait
	}
	return min(wait+leaseTrips*t.e.view.Load().RoundTrip, longestDefaultWait)
}

// timeoutCause says why a request ran out of time before the store answered. The in-memory fallback needs it for two
// reasons. Clients can choose their deadlines, so a short one must not get them past a limit. And a customer must not
// be billed for an answer that nobody receives.
//
//	cause              rate limits          budgets
//	noTimeout          on_store_failure     on_store_failure
//	storeTooSlow       on_store_failure *   on_store_failure *
//	callerGone         on_store_failure *   deny
//	deadlineTooShort   deny                 deny
//
//	* but allow does not fail open: the agent enforces the limit in memory
//
// Settlements and refunds are not denied for any of these causes. policyFor and admissionPolicy implement the table.
type timeoutCause uint8

const (
	// noTimeout means that the deadline played no part. The store may have failed otherwise, or was not asked.
	noTimeout timeoutCause = iota
	// storeTooSlow means that the store is unresponsive, and that its call was abandoned while the caller still waits.
	storeTooSlow
	// callerGone means that the caller's context had already ended when the fallback decided.
	callerGone
	// deadlineTooShort means that the deadline ended a call to a store that seems healthy. This starts no outage.
	deadlineTooShort
)

// timeoutOf classifies the error of the task's last store call. A call that is abandoned after 2 ms is
// deadlineTooShort, unless an outage has begun, or the store has left any call unanswered for OutageAfter (10 ms).
// Only fallBack sets callerGone, because the context can still end before it decides.
func (t *task) timeoutOf(ctx context.Context, err error) timeoutCause {
	hitDeadline := errors.Is(ctx.Err(), context.DeadlineExceeded) || errors.Is(err, enforce.ErrOutOfTime)
	switch {
	case !hitDeadline || errors.Is(err, errNotAsked):
		return noTimeout
	case t.unanswered < enforce.OutageAfter && !t.e.outage.Down():
		return deadlineTooShort
	}
	return storeTooSlow
}

// mayChargeBudgetsAfterTimeout reports whether the store is to blame, and the caller will still receive the answer.
func (t *task) mayChargeBudgetsAfterTimeout() bool {
	return t.timeout == storeTooSlow
}

// deniedOnlyByTimeout computes Decision.TimedOut after the fallback has decided. It is true if the request is denied,
// but might have been admitted with more time. A server can then return an error instead of "over limit", and leave the
// choice to the gateway's failure mode. That may fail open, so every limit of the request must tolerate it.
func (t *task) deniedOnlyByTimeout() (timedOut bool) {
	if !t.over() || t.inShadow {
		return false
	}
	if slices.ContainsFunc(t.enforced.items, (*item).mustNotFailOpen) {
		return false
	}
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		isSpent := func(it *item) bool { return it.over() && t.isKnownToDeny(b, it) }
		timedOut = !slices.ContainsFunc(t.enforced.items, isSpent)
	})
	return timedOut
}

// mustNotFailOpen reports whether an item rules out TimedOut: its limit is strict, prepaid, zero or fails closed, or it
// is denied for a reason that more time would not change.
func (it *item) mustNotFailOpen() bool {
	l := it.limit
	isStrict := !l.Whole && !l.IsLocalFirstBudget()
	return isStrict || l.Prepaid() || l.Burst <= 0 || failsClosed(l) || it.count.early != "" || it.state == tooLate
}

// isKnownToDeny reports whether the in-memory fallback would deny an item however much time its caller had.
func (t *task) isKnownToDeny(b outage.Buckets, it *item) bool {
	if it.budget {
		o := t.e.cfg.Reporter.TakeInMemory(b.Now, []usage.Check{it.budgetState.check(it.question, 0)}, false)[0]
		return !o.Fits && (!o.Coming || it.need() > it.limit.Burst)
	}
	policy := t.policyFor(it)
	return policy == rules.OnStoreFailureDeny || !t.judgeLocally(b, it, policy).Admitted
}
