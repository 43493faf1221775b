package enforce

import (
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce/internal/coldstart"
)

// wait is the stage for a request that is denied, or that is not charged yet because a quota rule of it may get a lease.
func wait(ctx context.Context, t *task) stage {
	g, denied := &t.enforced, t.over()
	switch {
	case waitForLease(t, g, stageAsk) || denied && !t.e.connected(t.snap.now()) && waitForSession(t):
		observe(t, g, true)
		return stageSuspend
	case !denied: // the other quota rules pay
		t.mayWait = false
		return stageAsk
	case ctx.Err() == nil && mayAdvance(t):
		observe(t, g, true)
		return stageAdvance
	}
	observe(t, g, false)
	return stageShadow
}

// lookAgain is how often a waiting request looks into the store. An assignment wakes it sooner, but tokens also come
// unheard: by the refill, by a lease that another agent applies, or by one that was applied just before the wait began.
const lookAgain = 100 * time.Millisecond

// Wait is a request that would be denied although more tokens may be on their way. It must be ended
// with Resume.
type Wait struct {
	// Keys are the keys to wait for, until an assignment for each of them was applied.
	Keys []quota.Key
	// Most is how long to wait at most.
	Most time.Duration

	task *task
	then stage // where it enters the loop again
}

// suspend gives a task a Wait. It reports false if the request cannot wait.
func suspend(t *task, w awaited, then stage) bool {
	if len(w.keys) == 0 || !t.e.places.Enter(w.keys) {
		return false
	}
	t.wait = &Wait{Keys: w.keys, Most: w.most, task: t, then: then}
	return true
}

// Resume asks the store once more, and returns the same as Begin. waited is how long the request
// has waited. applied says whether the assignments for its keys have come. The request may wait again
// only if they have, or if it has waited for Most.
func (w *Wait) Resume(ctx context.Context, waited time.Duration, applied bool) (Decision, *Wait, error) {
	t, e := w.task, w.task.e
	e.places.Leave(w.Keys)
	t.now, t.waited, t.resumed, t.refreshed = t.now+waited, t.waited+waited, true, false
	applied = applied || waited >= w.Most // else the caller has no more time
	t.mayWait = applied && ctx.Err() == nil
	switch {
	case ctx.Err() != nil:
	case w.then == stageShadow:
		t.askAgain(&t.shadows)
	default:
		t.askAgain(&t.enforced)
	}
	var d Decision
	again, err := t.run(ctx, w.then, &d)
	denies := func(s Status) bool { return s.Over || s.Shadowed }
	if applied && err == nil && again == nil && !slices.ContainsFunc(d.Statuses, denies) {
		e.cold.Forget(w.Keys)
	}
	return d, again, err
}

// waitForLease suspends a request if only cold keys of a group deny it.
func waitForLease(t *task, g *group, then stage) bool {
	if !t.mayWait {
		return false
	}
	w := coldKeys(t, g)
	w.most = min(w.most, lookAgain)
	return suspend(t, w, then)
}

// awaited is some keys, and how long to wait for all of them.
type awaited struct {
	keys []quota.Key
	most time.Duration
}

// coldKeys returns the keys of a group that deny. It returns none if
// the wait would not help: a rule that must admit cannot get more tokens, or no quota rule can.
func coldKeys(t *task, g *group) (w awaited) {
	quotas := 0 // that can get more tokens
	for _, c := range g.counts {
		switch {
		case !c.over():
		case c.early == "" && !slices.ContainsFunc(c.items, func(it item) bool { return it.over() && it.prospect.Patience <= 0 }):
			if w.add(c); c.quota {
				quotas++
			}
		case !c.quota: // else another quota rule may admit
			return awaited{}
		}
	}
	if !g.shadow && quotas == 0 && t.quotasDeny() {
		return awaited{}
	}
	return w
}

// add adds the keys that deny a count.
func (w *awaited) add(c *count) {
	for i := range c.items {
		if it := &c.items[i]; it.over() {
			if len(w.keys) == 0 || it.prospect.Patience < w.most {
				w.most = it.prospect.Patience
			}
			w.keys = append(w.keys, it.ask.Key)
		}
	}
}

// noteDenials notes the items that the last take denied. If the next request for a key may wait for
// a lease, or get an advance, it must ask the store. So no copy may deny the key. cold reports whether
// there is such a key.
func noteDenials(t *task, g *group) (cold bool) {
	shadow := g.shadow || t.e.cfg.ShadowMode
	passes := shadow || !t.over()
	for _, it := range t.last.items {
		if !it.over() {
			continue
		}
		t.e.elsewhere.set(t.now, it)
		it.prospect = prospectOf(t, it, shadow, passes)
		it.prospect.Patience = max(0, min(it.prospect.Patience, it.limit.ColdStartWait-t.waited))
		if it.prospect.Patience > 0 || mostAdvance(it) > 0 {
			t.e.cache.Drop(it.ask.Key)
			cold = true
		}
	}
	return cold
}

// prospectOf notes a denied item, and returns whether more tokens may be on their way, and how long to wait
// for them. If the lease refills within a moment, a request waits only while enough of the whole limit
// is left: see worthWaiting. No request waits for a shadow rule's key that has a lease: that
// would delay requests again and again that pass anyway. It is the same if the agent only counts (ShadowMode).
//
// Some requests pass although this item denies them: those of a shadow rule, or with another quota rule. Few of them
// wait.
func prospectOf(t *task, it *item, shadow, passes bool) coldstart.Prospect {
	if it.budget {
		return expectAllowance(it)
	}
	if !it.connected() || it.holdsAll() {
		return coldstart.Prospect{} // nobody can be asked, or there is no more to get
	}
	d := coldstart.Denial{Key: it.ask.Key, WindowUsedUp: !it.window.IsZero() && it.usedUp(), Wait: it.limit.ColdStartWait, Pause: coldstart.ColdFor}
	if !passes && it.limit.Window == 0 && it.limit.CountsTokens() {
		d.Pause = time.Second
	}
	switch {
	case !it.leased() && !it.holdsBurst(1): // a share of the whole limit is as good as a lease
		d.Lease = coldstart.NoLease
	case shadow || it.v.Retry.Duration() < retryGuess && it.leftOfLimit() < worthWaiting(it.question):
		d.Lease = coldstart.EnoughLease
	default:
		d.Lease = coldstart.SmallLease
	}
	return t.e.cold.Note(t.now, d)
}

// worthWaiting returns how many tokens must be left of the whole limit, so that a request waits for them. The
// coordinators move single tokens of a sliding window, and of a bucket that takes long to fill (see
// package planner). For other limits it must be a third. Then a key that is denied all the time
// delays few requests.
func worthWaiting(q *question) quota.Tokens {
	if q.limit.Window > 0 || q.limit.CountsTokens() {
		return q.ask.Cost
	}
	return max(q.ask.Cost, q.limit.Burst/3)
}
