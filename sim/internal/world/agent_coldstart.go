package world

import (
	"slices"
	"sort"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// waiter is a request that waits for leases of its keys. It stands for a goroutine that
// blocks in uplink's Await.
type waiter struct {
	came quota.Micros
	keys []quota.Key        // without an assignment since it began to wait
	wake func(applied bool) // nil once it was called
}

// await resumes a request when this agent has applied an assignment of each key that it waits for,
// or when it has waited long enough.
func (a *agent) await(wait *decider.Wait, c *caller) {
	w, start := a.region.w, a.region.w.loop.Now()
	most := quota.MicrosOf(wait.Most)
	one := &waiter{came: c.came, keys: wait.Keys}
	one.wake = func(applied bool) {
		one.wake = nil
		c.waited = true
		a.serve(c, func() (enforce.Decision, *decider.Wait, error) {
			waited := (w.loop.Now() - start).Duration()
			return wait.Resume(c.ctx, a.addWait(c, waited), applied || waited >= wait.Most)
		})
	}
	place := sort.Search(len(a.waiters), func(i int) bool { return a.waiters[i].came > c.came })
	a.waiters = slices.Insert(a.waiters, place, one)
	w.loop.After(most, func() {
		if one.wake != nil {
			a.waiters = slices.DeleteFunc(a.waiters, func(o *waiter) bool { return o == one })
			one.wake(false)
		}
	})
}

// addWait returns by how much a wait in true time moves the time of a request. While the store is away, buckets in
// memory refill by that time, so it must not pass the agent's clock.
func (a *agent) addWait(c *caller, waited time.Duration) time.Duration {
	if a.region.down {
		waited = max(0, min(waited, a.now()-c.now))
	}
	c.now += waited
	return waited
}

// notify wakes the requests that waited only for an assignment of the key k. They resume after the
// agent's current step.
func (a *agent) notify(k quota.Key) {
	a.waiters = slices.DeleteFunc(a.waiters, func(one *waiter) bool {
		one.keys = slices.DeleteFunc(slices.Clone(one.keys), func(o quota.Key) bool { return o == k })
		if len(one.keys) > 0 {
			return false
		}
		a.region.w.loop.After(0, func() {
			if one.wake != nil {
				one.wake(true)
			}
		})
		return true
	})
}

// expectLease is for a request that was wrongly denied for want of a lease. If its caller or its rule left no time for
// a first one, the promise is that a retry passes. Simulated callers do not retry, so it looks into the store for them.
func (a *audit) expectLease(r *region, k int, win rules.Window, cost quota.Tokens) {
	w := a.w
	byRule := quota.MicrosOf(w.keys[k].first.ColdStartWait)
	wait := max(byRule, quota.MicrosOf(rules.DefaultColdStartWait))
	isHasty := byRule < wait || w.plan.Deadline > 0 && w.plan.Deadline < wait
	if !isHasty || !w.measures() || w.keys[k].account != "" {
		return
	}
	name := w.current(w.life(w.keys[k]))
	if r.probe(name).Capacity.Burst >= cost {
		return
	}
	w.loop.After(wait, func() {
		if r.probe(name).Level < cost {
			return
		}
		w.tolerances.Apply(tolerance.CannotWait, name)
		t := a.keys[k]
		t.finalWrong -= cost
		t.final[r.name] += cost
		t.retried[win] += cost
	})
}
