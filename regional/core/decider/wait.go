package decider

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider/internal/coldstart"
	"github.com/quorate/quorate/regional/enforce"
)

// A region holds only part of a strict limit, so it can run out while the global limit still has tokens. The key is
// then "cold": a larger lease or allowance is a few round trips away. Instead of being denied, a request waits for it,
// for at most the limit's cold_start_wait, and retries. This file decides whether to wait, and deadline.go how long.
// It never blocks: it returns a Wait, and the caller sleeps and calls Resume. An assignment brings a lease.

// wait is the stage for a request that is denied, or is not charged yet because one of its quota_mode rules may get a
// lease. It chooses between an overdraft, a wait, and accepting the verdicts as they are.
func (t *task) wait(ctx context.Context) stage {
	g, denied := &t.enforced, t.over()
	if denied && ctx.Err() == nil {
		if next, ok := t.chargeWithoutSession(ctx); ok {
			return next
		}
		if next, ok := t.chargeRemotely(); ok {
			return next
		}
	}
	switch keys, timeout := t.coldKeys(g); {
	case denied && ctx.Err() == nil && t.mayOverdraw():
		t.observe(g, true)
		return stageOverdraw
	case t.suspend(keys, timeout, stageAsk) || denied && !t.e.connected(t.snap.now()) && t.waitForSession():
		t.observe(g, true)
		return stageSuspend
	case !denied: // the other quota rules pay
		t.mayWait = false
		return stageAsk
	case len(keys) == 0:
		t.returnWaitingPeriods(g)
	}
	t.markExhausted(g)
	return t.deny()
}

// returnWaitingPeriods is for a request that does not wait for its cold keys, because another limit denies it for good.
// Their waiting periods would end unused, and the client's retry would be denied without a wait.
func (t *task) returnWaitingPeriods(g *group) {
	if t.waited > 0 {
		return
	}
	for _, it := range g.items {
		if it.over() && it.prospect.MaxWait > 0 {
			t.e.cold.Forget([]quota.Key{it.ask.Key})
		}
	}
}

// deny makes the denial of the enforced rules final.
func (t *task) deny() stage {
	t.noteSpentLimits()
	t.observe(&t.enforced, false)
	return stageShadow
}

// markExhausted records the rate limits that still deny a request after its wait, so that the next requests do not wait
// for them. A wait shorter than pollInterval proves too little, and is ignored.
func (t *task) markExhausted(g *group) {
	if t.waited < pollInterval {
		return
	}
	for _, it := range g.items {
		if it.over() && !it.budget {
			t.e.cold.Exhaust(t.now, it.ask.Key, it.requestRate())
		}
	}
}

// requestRate returns how many requests of an item's cost its whole limit admits in a second.
func (it *item) requestRate() float64 {
	tokens := it.limit.Steady(it.limit.Capacity).PerSecond()
	return tokens * float64(quota.Token) / float64(max(it.ask.Cost, quota.Token))
}

// pollInterval is how often a waiting request retries the store. An assignment wakes it sooner, but tokens also arrive
// without notice: by refill, or by a lease that another agent applies, or that came just before the wait began.
const pollInterval = 100 * time.Millisecond

// maxPollers is about how many requests poll in one pollInterval, of those that only a first lease can serve. If more
// wait, each polls less often, so that a flood of new keys does not overload the store: with 640, every 1.1 s.
const maxPollers = 64

// untilNextPoll returns how long a request waits for an item unless an assignment wakes it.
func (t *task) untilNextPoll(it *item) time.Duration {
	if it.budget || it.leased() || it.v.Retry < quota.Second {
		return pollInterval
	}
	return pollInterval * time.Duration(1+t.e.places.Taken()/maxPollers)
}

// Wait is a request that would be denied although more tokens may be on their way. It must be ended
// with Resume.
type Wait struct {
	// Keys are the keys to wait for, until an assignment for each of them was applied.
	Keys []quota.Key
	// Most is how long to wait at most.
	Most time.Duration

	task *task
	then stage // the stage at which Resume continues
}

// suspend gives a task a Wait for some keys, which ends by the request's deadline. It reports false if there are no
// keys, or the request cannot wait.
func (t *task) suspend(keys []quota.Key, timeout time.Duration, then stage) bool {
	if !t.mayWait || len(keys) == 0 {
		return false
	}
	timeout = min(timeout, t.timeLeft(noDeadline))
	if timeout <= 0 || takesSlot(then) && !t.e.places.Enter(keys) {
		return false
	}
	t.suspended = &Wait{Keys: keys, Most: timeout, task: t, then: then}
	return true
}

// takesSlot reports whether a wait counts towards Config.MaxWaiting. Remote charges have bounds of their own for each
// rule, so that a flood under one rule leaves room for those of the others.
func takesSlot(then stage) bool { return then != stageAwaitCharge }

// Resume asks the store once more, and returns the same as Begin. waited is how long the request
// has waited. applied says whether the assignments for its keys have come. The request may wait again
// only if they have, or if it has waited for Most.
func (w *Wait) Resume(ctx context.Context, waited time.Duration, applied bool) (enforce.Decision, *Wait, error) {
	t, e := w.task, w.task.e
	if takesSlot(w.then) {
		e.places.Leave(w.Keys)
	}
	t.now += waited
	t.waited += waited
	t.resumed = true
	t.restarts = 0
	applied = applied || waited >= w.Most // else the caller has no more time
	t.mayWait = applied && ctx.Err() == nil
	if ctx.Err() == nil && w.then == stageShadow {
		t.askAgain(&t.shadows)
	} else if ctx.Err() == nil && w.then != stageAwaitCharge {
		t.askAgain(&t.enforced)
	}
	var d enforce.Decision
	again, err := t.run(ctx, w.then, &d)
	denies := func(s enforce.Status) bool { return s.Over || s.Shadowed }
	if applied && err == nil && again == nil && !slices.ContainsFunc(d.Statuses, denies) {
		e.cold.Forget(w.Keys)
	}
	return d, again, err
}

// coldKeys returns the denied keys of a group, and how long to wait for them before the next poll. It returns none if
// waiting cannot help: an ordinary rule denies and expects no tokens, or that is so for all quota_mode rules.
func (t *task) coldKeys(g *group) (keys []quota.Key, timeout time.Duration) {
	timeout = longestDefaultWait
	quotaDenies := !g.shadow && t.quotasDeny() // even after the wait
	for _, it := range g.items {
		switch c := it.count; {
		case t.deniesForGood(c) || c.quotaGroup != nil && slices.ContainsFunc(c.quotaGroup.members, t.deniesForGood):
			if !c.quota { // else another quota rule may admit
				return nil, 0
			}
		case it.over() && it.prospect.MaxWait > 0:
			keys = append(keys, it.ask.Key)
			timeout = min(timeout, it.prospect.MaxWait, t.untilNextPoll(it))
			quotaDenies = quotaDenies && !c.quota
		}
	}
	if quotaDenies {
		return nil, 0
	}
	return keys, timeout
}

// deniesForGood reports whether a limit of the count denies, and expects no tokens. One that a charge without a session
// can pay does expect them: that charge is made once the request's other limits have their leases.
func (t *task) deniesForGood(c *count) bool {
	for i := range c.items {
		it := &c.items[i]
		if !it.over() || it.prospect.MaxWait > 0 {
			continue
		}
		if t.routeOf(it) == viaSession || !t.willChargeRemotely(it) {
			return true
		}
	}
	return c.early != ""
}

// noteDenials sets the prospect of each item that the last take denied. cold reports whether any of them may wait for a
// lease, or get an overdraft. The cached denial of such a key is dropped, so that its next request reaches the store.
func (t *task) noteDenials(g *group) (cold bool) {
	shadow := g.shadow || t.inShadow
	passes := shadow || !t.over()
	for _, it := range t.last.items {
		if !it.over() {
			continue
		}
		t.e.elsewhere.set(t.now, it)
		t.setProspect(it, shadow, passes)
		if it.prospect.MaxWait > 0 || maxOverdraft(it) > 0 {
			t.e.cache.Drop(it.ask.Key)
			cold = true
		}
	}
	return cold
}

// setProspect sets the prospect of a denied item. Its wait counts from the request's arrival, because the waiting
// periods of a key can follow each other without a gap.
func (t *task) setProspect(it *item, shadow, passes bool) {
	it.prospect = t.prospectOf(it, shadow, passes)
	it.prospect.MaxWait = max(0, min(it.prospect.MaxWait, t.longestWait(it)-t.elapsed()))
}

// prospectOf records a denial with package coldstart, and returns whether more tokens may come, and how long to wait. A
// key that has a lease is not worth a wait in shadow mode, where the request passes anyway. Nor is it if the lease
// refills within a second and little of the global limit is left (worthWaiting).
//
// passes says that the request is served despite this denial, in shadow mode or by another quota_mode rule. Such
// requests always get the long pause between waits, so that few of them are delayed.
func (t *task) prospectOf(it *item, shadow, passes bool) coldstart.Prospect {
	if it.budget {
		return t.expectAllowance(it)
	}
	if !it.connected() || it.holdsAll() {
		return coldstart.Prospect{} // the region is partitioned, or already holds the whole limit
	}
	d := coldstart.Denial{
		Key:          it.ask.Key,
		WindowUsedUp: !it.window.IsZero() && it.usedUp(),
		Elsewhere:    it.leftOfLimit() >= it.ask.Cost,
		Plenty:       it.leftOfLimit() >= plenty(it.question),
		Waiting:      t.waited > 0,
		LeftToLease:  !shadow && t.isLeftToLease(it),
		Rate:         it.requestRate(),
		Wait:         t.longestWait(it),
		Pause:        coldstart.ColdFor,
	}
	if !passes && it.limit.Window == 0 && it.limit.CountsTokens() {
		d.Pause = time.Second + 2*(d.Wait-it.limit.ColdStartWait) // a longer default must not delay more requests
	}
	switch {
	case !it.leased() && !it.holdsBurst(1): // a share of the whole limit is as good as a lease
		d.Lease = coldstart.NoLease
	case d.LeftToLease:
		d.Lease = coldstart.SmallLease
	case shadow || it.v.Retry.Duration() < retryGuess && it.leftOfLimit() < worthWaiting(it.question):
		d.Lease = coldstart.EnoughLease
	default:
		d.Lease = coldstart.SmallLease
	}
	return t.e.cold.Note(t.now, d)
}

// isLeftToLease reports whether the leader has declined the request's remote charge, although the limit has its cost.
// It does so while it moves these tokens to a lease, so the request waits for that, however few they are.
func (t *task) isLeftToLease(it *item) bool {
	charge := t.remote.chargeOf(it.ask.Key)
	if charge == nil || it.leftOfLimit() < it.ask.Cost {
		return false
	}
	outcome, answered := charge.Outcome()
	return answered && outcome == quota.ChargeDeclined
}

// worthWaiting returns how much of the global limit must be left to justify a wait. For a sliding window or a slow
// bucket, the coordinators move single tokens, so the cost is enough. Other limits need a third of their burst, so that
// a key that is constantly over its limit delays few requests.
func worthWaiting(q *question) quota.Tokens {
	if q.limit.Window > 0 || q.limit.CountsTokens() {
		return q.ask.Cost
	}
	return plenty(q)
}

// plenty returns how many tokens must be left of the whole limit to show that its callers do not exceed it.
func plenty(q *question) quota.Tokens { return max(q.ask.Cost, q.limit.Burst/3) }
