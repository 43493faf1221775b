package decider

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

// This file is the in-memory fallback, which decides a request that the store has not answered. Each limit follows its
// on_store_failure policy:
//
//	allow        fail open
//	deny         fail closed
//	local        enforce this agent's part of the region's share, in a bucket that starts empty
//	local_full   the same, in a bucket that starts full
//	bounded      the same, with a bound on what that adds; then remote charges and unpaid hits (store_down_remote.go).
//	             A window's part is that of local
//
// Package outage has these buckets, and the reporter has the equivalent for budgets. Both charge the store with what
// they have admitted once it recovers. A timeout can overrule the policy: see timeoutCause.

// errNotAsked sends a request to the fallback although the store may answer: see owesAny, reserveParts and
// Enforcer.bypassesStore.
var errNotAsked = errors.New("the store was not asked")

// maxRestarts is how often a request starts again with newer rules before it gives up on the store. Once is not enough:
// after a wait, the agent's rules can be newer than the request's, and yet older than the store's.
const maxRestarts = 3

// diagnose is the stage after a store error on the enforced rules. ErrStale means that nothing was charged, so the
// request starts again with refreshed rules. Other errors lead to the fallback, and start an outage if the store is to
// blame. The failed call may have charged rate limits. What it has charged to budgets, the reporter refunds.
func (t *task) diagnose(ctx context.Context) stage {
	e, stale := t.e, errors.Is(t.err, enforce.ErrStale)
	switch {
	case stale && t.restarts < maxRestarts && e.refresh(ctx, t.now, t.snap):
		t.snap = e.snap.Load()
		t.restarts++
		return stageMatch
	case errors.Is(ctx.Err(), context.Canceled):
		if t.plan.hasLateCost() {
			return stageFallBack
		}
		return stageCancel
	case stale && t.untilLocalTokens() > 0 && t.waitForSession():
		return stageSuspend
	}
	t.timeout = t.timeoutOf(ctx, t.err)
	if t.isShed() {
		return stageCancel
	}
	if !errors.Is(t.err, errNotAsked) && t.timeout != deadlineTooShort {
		e.cfg.Failed(t.err)
		e.outage.Begin(t.now, t.blocked, e.noneAsleep(t.now))
	}
	return stageFallBack
}

// fallBack is the stage that decides without the store, by the newest rules. The store is not asked again, not even
// after a wait: it may have charged the request. Shadow rules are not counted.
func (t *task) fallBack(ctx context.Context) stage {
	if ctx.Err() == nil && t.timeout == noTimeout && !t.remote.withoutStore && t.waitForRefill() {
		return stageSuspend
	}
	if ctx.Err() != nil && t.timeout != deadlineTooShort {
		t.timeout = callerGone
	}
	t.degrade()
	t.applyDeniedCosts(ctx) // to a new plan, if the rules have changed
	t.decideLocally(paidOnly)
	if t.over() {
		if next, ok := t.chargeWithoutSession(ctx); ok {
			return next
		}
	}
	if t.over() && ctx.Err() == nil && t.leaveBudgetsToStore() {
		return stageAsk
	}
	if t.over() && slices.ContainsFunc(t.enforced.items, t.mayAdmitUnpaid) {
		t.decideLocally(allowUnpaid)
	}
	t.timedOut = t.deniedOnlyByTimeout()
	t.observeFallback()
	return stageRecord
}

// paymentRule says whether a limit that nothing pays for may admit a request as an unpaid hit.
type paymentRule bool

const paidOnly, allowUnpaid paymentRule = false, true

// decideLocally decides the enforced rules by their policies. It charges all or none, as the store does.
func (t *task) decideLocally(payment paymentRule) {
	t.askAgain(&t.enforced)
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		for _, it := range t.enforced.items {
			if it.count.early == "" {
				t.setLocalVerdict(b, it, payment)
			}
		}
		if t.over() {
			return
		}
		for _, it := range t.enforced.items {
			if it.count.pays() {
				it.count.charged = true
				t.chargeLocally(b, it)
			}
		}
	})
}

// setLocalVerdict admits an item if its bucket, a remote payment or an unpaid hit does.
func (t *task) setLocalVerdict(b outage.Buckets, it *item, payment paymentRule) {
	policy := t.admissionPolicy(it)
	v := t.judgeLocally(b, it, policy)
	if t.applyPayment(it) && policy != rules.OnStoreFailureDeny {
		v.Admitted = true
	}
	it.isUnpaid = payment == allowUnpaid && !v.Admitted && t.mayAdmitUnpaid(it)
	v.Admitted = v.Admitted || it.isUnpaid
	it.setVerdict(&v, local)
	denyIfLate(it, t.req.MaxDelay)
}

// admissionPolicy returns the policy by which an item is checked. It is policyFor, except that rate limits fail closed
// after deadlineTooShort. Settlements and refunds are exempt from that.
func (t *task) admissionPolicy(it *item) rules.OnStoreFailure {
	if t.timeout == deadlineTooShort && !it.budget && !it.ask.Settle && it.ask.Cost >= 0 {
		return rules.OnStoreFailureDeny
	}
	return t.policyFor(it)
}

// policyFor returns an item's on_store_failure policy, adjusted for a timeout. A budget then fails closed if the caller
// may never receive the answer. And no limit fails open, or clients could bypass it with short deadlines.
func (t *task) policyFor(it *item) rules.OnStoreFailure {
	switch {
	case t.timeout == noTimeout:
	case it.budget && !it.outlivesCaller() && !t.mayChargeBudgetsAfterTimeout():
		return rules.OnStoreFailureDeny
	case it.limit.OnStoreFailure == rules.OnStoreFailureAllow && !it.budget:
		return rules.OnStoreFailureLocalFull
	case it.limit.OnStoreFailure == rules.OnStoreFailureAllow:
		return rules.OnStoreFailureLocal
	}
	return t.onStoreFailure(it)
}

// onStoreFailure returns the policy of an item's in-memory bucket. That is the policy of its limit, except that a
// bounded window starts empty: nothing would refill the store's window to repay a part that starts full.
func (t *task) onStoreFailure(it *item) rules.OnStoreFailure {
	policy := it.limit.StoreFailure()
	if policy == rules.OnStoreFailureBounded && isWindow(it.limit) {
		return rules.OnStoreFailureLocal
	}
	return policy
}

// isBounded reports whether an item has the in-memory bucket of the policy bounded.
func (t *task) isBounded(it *item) bool { return t.onStoreFailure(it) == rules.OnStoreFailureBounded }

// judgeLocally checks an item under a policy, and charges nothing.
func (t *task) judgeLocally(b outage.Buckets, it *item, policy rules.OnStoreFailure) bucket.Verdict {
	if it.budget {
		return it.budgetState.decideLocally(t.e.cfg.Reporter, b.Now, it.question, policy, false)
	}
	switch policy {
	case rules.OnStoreFailureLocalFull:
		return b.JudgeLocalFull(&it.ask, &it.limit.Limit)
	case rules.OnStoreFailureBounded:
		return b.JudgeBounded(t.boundedAsk(it))
	default:
		return b.Judge(&it.ask, policy)
	}
}

// chargeLocally records an item's cost or refund in memory. What it cannot record is the verdict's Uncharged.
func (t *task) chargeLocally(b outage.Buckets, it *item) {
	switch a, policy := &it.ask, t.policyFor(it); {
	case it.paidRemotely:
	case it.isUnpaid:
		t.admitUnpaid(b, it)
	case it.budget:
		it.v = it.budgetState.decideLocally(t.e.cfg.Reporter, b.Now, it.question, policy, true)
	case policy == rules.OnStoreFailureLocalFull:
		t.chargeLocalFull(b, it)
	case policy == rules.OnStoreFailureBounded:
		t.chargeBounded(b, it)
	case policy != rules.OnStoreFailureLocal: // allow and deny have no bucket that could record anything
		if a.Settle && (a.Cost < 0 || policy == rules.OnStoreFailureDeny) {
			it.v.Uncharged = max(a.Cost, -a.Cost)
		}
	case it.count.cost > 0:
		it.v = b.Charge(a, it.v)
		t.e.recordUsage(t.now, it.limit, a, &it.v)
	case it.count.cost < 0:
		if it.v.Uncharged = -a.Cost; errors.Is(t.err, errNotAsked) { // else the failed call may have refunded it
			it.v = b.Refund(*a, it.v)
		}
		t.e.recordUsage(t.now, it.limit, a, &it.v)
	}
}

// chargeLocalFull is chargeLocally for local_full.
func (t *task) chargeLocalFull(b outage.Buckets, it *item) {
	switch a := &it.ask; {
	case a.Cost > 0:
		it.v = b.ChargeLocalFull(a, &it.limit.Limit)
	case a.Cost < 0:
		it.v.Uncharged = -a.Cost
		if errors.Is(t.err, errNotAsked) { // else the failed call may have refunded it
			it.v = b.RefundLocalFull(*a, &it.limit.Limit, it.v)
		}
	}
	t.e.recordUsage(t.now, it.limit, &it.ask, &it.v)
}

// chargeBounded is chargeLocally for bounded.
func (t *task) chargeBounded(b outage.Buckets, it *item) {
	switch a := t.boundedAsk(it); {
	case a.Cost > 0:
		it.v = b.ChargeBounded(a)
	case a.Cost < 0:
		it.v.Uncharged = -a.Cost
		if errors.Is(t.err, errNotAsked) { // else the failed call may have refunded it
			it.v = b.RefundBounded(a, it.v)
		}
	}
}

// untilLocalTokens returns the time until the fallback would admit the task's last take, or 0 if it would now.
func (t *task) untilLocalTokens() time.Duration { return t.untilLocalTokensFor(t.last.items) }

// untilLocalTokensFor is untilLocalTokens for some of its items.
func (t *task) untilLocalTokensFor(items []*item) (wait time.Duration) {
	t.e.outage.Step(t.now, t.e.agents(), func(b outage.Buckets) {
		for _, it := range items {
			if it.ask.Cost <= 0 || it.ask.Settle || it.paidRemotely {
				continue
			}
			v := t.judgeLocally(b, it, t.onStoreFailure(it))
			if v.Admitted {
				continue
			}
			retry := cmp.Or(v.Retry, bucket.Forever).Duration()
			// The share is unusable because it may be lent out, but the coordinator may soon say that it is not.
			if at, ok := b.IfAwake(&it.ask); ok && v.Holding == bucket.OnNothing {
				retry = max(pollInterval/2, at-t.now)
			}
			wait = max(wait, retry)
		}
	})
	return wait
}
