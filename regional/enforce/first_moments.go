package enforce

import (
	"iter"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// At two moments a region has no tokens although the limit is not used up. A request that would be denied then waits, as it waits for
// a first lease, and no longer:
//
//   - The store has lost its data, so the region has no session, and often no rules. The coordinators send both within a few
//     round trips.
//   - The store has just gone away, so the agent's own buckets are empty. Those of fast limits have tokens a moment later, when
//     the coordinator has said that their shares do not sleep.

// firstMoments is for how long after these events requests wait.
const firstMoments = 2 * time.Second

// waitForSession returns a Wait if the store is new, and nil if the request is to be answered now.
func (e *Enforcer) waitForSession(t *task) *Wait {
	if t.now >= time.Duration(e.newStoreUntil.Load()) {
		return nil
	}
	return e.sleep(t, min(t.patience(), lookAgain/2)) // no assignment says that the session has come
}

// waitForRefill returns a Wait if the agent's own buckets will admit the request in time.
func (e *Enforcer) waitForRefill(t *task) *Wait {
	since, wait := e.untilLocalTokens(t.now, t.p)
	if !e.local.down.Load() || t.now-since >= firstMoments || wait > t.patience() {
		return nil
	}
	next := *t
	next.now, next.away = max(t.now, since), true
	return e.sleep(&next, wait)
}

// patience returns how much longer the request may wait.
func (t *task) patience() time.Duration {
	most := rules.MaxColdStartWait
	for it := range t.p.askedItems() {
		most = min(most, it.limit.ColdStartWait)
	}
	return most - t.waited
}

// sleep returns a Wait after which the request is decided again, whether an assignment has come or not. It returns nil if the
// request cannot wait.
func (e *Enforcer) sleep(t *task, d time.Duration) *Wait {
	if !t.mayWait || e.cfg.ShadowMode || d <= 0 {
		return nil
	}
	var keys []quota.Key
	for it := range t.p.askedItems() {
		keys = append(keys, it.ask.Key)
	}
	if len(keys) == 0 || !e.cold.enter(keys) {
		return nil
	}
	if e.cfg.Wake != nil {
		e.cfg.Wake()
	}
	return &Wait{Keys: keys, Most: d, enforcer: e, turn: *t}
}

// askedItems returns the items of the last take.
func (p *plan) askedItems() iter.Seq[*item] {
	return func(yield func(*item) bool) {
		for _, i := range p.asking {
			c := &p.counts[i]
			for j := c.first; j < c.first+c.n; j++ {
				if !yield(&p.items[j]) {
					return
				}
			}
		}
	}
}
