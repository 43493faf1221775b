package enforce

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A region has a part of a key's limit. The rest is with the coordinator and in other regions. The
// first denial brings a larger lease, one or two round trips later. Until then the key is cold:
// requests that would be denied wait for the lease, and for the next one if it brings too few tokens.
// No request waits longer than the limit's cold_start_wait in total.

const (
	// coldFor is the time from one wait for a key to the next, so that a key that is denied all the
	// time delays few requests. If a key was denied for that long and has a lease, the region has
	// its part of the limit. Then clients learn when the lease refills.
	coldFor = 10 * time.Second
	// maxCold is how many cold keys are stored. For further keys no request waits.
	maxCold = 65_536
	// sweepEvery is how often old keys are dropped.
	sweepEvery = time.Second
	// lookAgain is how often a waiting request looks into the store. An assignment wakes it sooner, but tokens also come
	// unheard: by the refill, by a lease that another agent applies, or by one that was applied just before the wait began.
	lookAgain = 100 * time.Millisecond
)

// cold has the keys that were denied lately while more tokens could come. It limits how many
// requests wait for them.
type cold struct {
	mu      sync.Mutex
	most    int // requests that may wait
	waiting int
	waitFor map[quota.Key]int // how many of them wait for each key
	keys    map[quota.Key]coldKey
	swept   time.Duration
}

// coldKey is a key that was denied at least once in each coldFor.
type coldKey struct {
	firstDenial  time.Duration
	waitFrom     time.Duration // the denial that started the present wait
	withoutLease bool          // the region had no lease then
}

func newCold(most int) *cold {
	return &cold{most: most, waitFor: make(map[quota.Key]int), keys: make(map[quota.Key]coldKey)}
}

// noteDenial sets whether more tokens may be on their way for a denied item, and how long to wait
// for them. If the lease refills within a moment, a request waits only while enough of the whole limit
// is left: see worthWaiting. No request waits for a shadow rule's key that has a lease: that
// would delay requests again and again that pass anyway. It is the same if the agent only counts (ShadowMode).
//
// Some requests pass although this item denies them: those of a shadow rule, or with another quota rule. Few of them
// wait.
func (c *cold) noteDenial(now time.Duration, it *item, shadow, passes bool) {
	if it.account != nil {
		it.expectAllowance()
		return
	}
	it.coming, it.firstLease, it.patience = false, false, 0
	if !it.connected || it.holdsAll() {
		return // nobody can be asked, or there is no more to get
	}
	leased := it.leased() || it.holdsBurst(1) // a share of the whole limit is as good as a lease
	enough := leased && (shadow || it.v.Retry.Duration() < retryGuess && it.leftOfLimit() < it.worthWaiting())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sweep(now)
	d, ok := c.keys[it.ask.Key]
	if !ok || now-d.waitFrom >= it.pause(passes) {
		if enough || !ok && len(c.keys) >= maxCold {
			return
		}
		if d.waitFrom, d.withoutLease = now, !leased; !ok {
			d.firstDenial = now
		}
		c.keys[it.ask.Key] = d
	}
	it.coming = !leased || now-d.firstDenial < coldFor
	it.firstLease = !leased || d.withoutLease && now-d.waitFrom < retryGuess
	// What all regions have used of a fixed window does not come back, but at first the region may not know how much it is.
	over := it.window != (rules.Window{}) && it.usedUp() && now-d.firstDenial >= coldFor
	if !enough && !over && now-d.waitFrom < it.limit.ColdStartWait {
		it.patience = it.limit.ColdStartWait
	}
}

// worthWaiting returns how many tokens must be left of the whole limit, so that a request waits for them. The
// coordinators move single tokens of a sliding window, and of a bucket that takes long to fill (see
// divide_tokens.go of the planner). For other limits it must be a third. Then a key that is denied all the time
// delays few requests.
func (it *item) worthWaiting() quota.Tokens {
	if it.limit.Window > 0 || it.limit.CountsTokens() {
		return it.ask.Cost
	}
	return max(it.ask.Cost, it.limit.Burst/3)
}

// pause returns the time from one wait for the item's key to the next.
func (it *item) pause(passes bool) time.Duration {
	if !passes && it.limit.Window == 0 && it.limit.CountsTokens() {
		return time.Second
	}
	return coldFor
}

// noteDenials notes the items that the last take denied. If the next request for a key may wait for
// a lease, or get an advance, it must ask the store. So no copy may deny the key. cold reports whether
// there is such a key.
func (e *Enforcer) noteDenials(t *task) (cold bool) {
	shadow := t.shadow || e.cfg.ShadowMode
	passes := shadow || !t.p.over()
	for _, i := range t.p.asking {
		c := &t.p.counts[i]
		for j := c.first; j < c.first+c.n; j++ {
			it := &t.p.items[j]
			if !it.over {
				continue
			}
			e.elsewhere.set(t.now, it)
			e.cold.noteDenial(t.now, it, shadow, passes)
			it.patience = max(0, min(it.patience, it.limit.ColdStartWait-t.waited))
			if it.patience > 0 || it.advance() > 0 {
				e.copies.drop(it.ask.Key)
				cold = true
			}
		}
	}
	return cold
}

// asleep reports whether the region's standing share sleeps. Then the region has less than its
// share.
func (it *item) asleep() bool {
	share := it.ask.Standing.Capacity
	return !it.ask.Standing.Sliding && !it.v.Capacity.In(share.Rate.Per).Covers(share)
}

// sweep drops the keys that were not denied lately.
func (c *cold) sweep(now time.Duration) {
	if now-c.swept < sweepEvery {
		return
	}
	c.swept = now
	for k, d := range c.keys {
		if now-d.waitFrom >= 2*coldFor {
			delete(c.keys, k)
		}
	}
}

// forget lets the next requests wait, too, because a wait was worth it: a lease has brought a token. A key that
// is denied all the time still delays few requests.
func (c *cold) forget(keys []quota.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range keys {
		delete(c.keys, k)
	}
}

// enter reports whether one more request may wait for some keys, and counts it. The requests for one key can take half of
// the places that are free, so that one busy client leaves some for all others.
func (c *cold) enter(keys []quota.Key) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range keys {
		if 2*c.waitFor[k] >= c.most-c.waiting {
			return false
		}
	}
	for _, k := range keys {
		c.waitFor[k]++
	}
	c.waiting++
	return true
}

func (c *cold) leave(keys []quota.Key) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range keys {
		if c.waitFor[k]--; c.waitFor[k] == 0 {
			delete(c.waitFor, k)
		}
	}
	c.waiting--
}

// Wait is a request that would be denied although more tokens may be on their way. It must be ended
// with Resume.
type Wait struct {
	// Keys are the keys to wait for, until an assignment for each of them was applied.
	Keys []quota.Key
	// Most is how long to wait at most.
	Most time.Duration

	enforcer *Enforcer
	turn     task
}

// Resume asks the store once more, and returns the same as Begin. waited is how long the request
// has waited. applied says whether the assignments for its keys have come. The request may wait again
// only if they have, or if it has waited for Most.
func (w *Wait) Resume(ctx context.Context, waited time.Duration, applied bool) (Decision, *Wait, error) {
	w.enforcer.cold.leave(w.Keys)
	t := w.turn
	t.now, t.waited, t.refreshed = t.now+waited, t.waited+waited, false
	applied = applied || waited >= w.Most // else the caller has no more time
	t.mayWait = applied && ctx.Err() == nil
	t.p.waited, t.p.now = true, t.now
	if ctx.Err() == nil {
		t.p.askAgain(t.shadow)
	}
	d := Decision{}
	again, err := w.enforcer.run(ctx, &t, &d)
	denies := func(s Status) bool { return s.Over || s.Shadowed }
	if applied && err == nil && again == nil && !slices.ContainsFunc(d.Statuses, denies) {
		w.enforcer.cold.forget(w.Keys)
	}
	return d, again, err
}

// wait returns a Wait if only cold keys deny the request, and nil if the request is to be answered
// now.
func (e *Enforcer) wait(t *task) *Wait {
	if !t.mayWait || t.p.over() == t.shadow && !t.p.paused {
		return nil // admitted, or denied whatever its shadow rules say
	}
	keys, most := t.p.coldKeys(t.shadow)
	if len(keys) == 0 || !e.cold.enter(keys) {
		return nil
	}
	return &Wait{Keys: keys, Most: min(most, lookAgain), enforcer: e, turn: *t}
}

// coldKeys returns the keys that deny and how long to wait for all of them. It returns no keys if
// the wait would not help: a rule that must admit cannot get more tokens, or no quota rule can.
func (p *plan) coldKeys(shadow bool) (keys []quota.Key, most time.Duration) {
	quotas := 0 // that can get more tokens
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow != shadow || !c.over {
			continue
		}
		own, patience := p.coldKeysOf(c)
		switch {
		case len(own) > 0 && c.quota:
			quotas++
		case len(own) > 0:
		case c.quota:
			continue // another quota rule may admit
		default:
			return nil, 0
		}
		if len(keys) == 0 || patience < most {
			most = patience
		}
		keys = append(keys, own...)
	}
	if !shadow && quotas == 0 && p.quotasDeny() {
		return nil, 0
	}
	return keys, most
}

// coldKeysOf returns the keys that deny a count, and how long to wait for all of them. It returns no keys
// if one of them is not worth a wait.
func (p *plan) coldKeysOf(c *count) (keys []quota.Key, most time.Duration) {
	for j := c.first; c.early == "" && j < c.first+c.n; j++ {
		it := &p.items[j]
		if !it.over {
			continue
		}
		if it.patience <= 0 {
			return nil, 0
		}
		if len(keys) == 0 || it.patience < most {
			most = it.patience
		}
		keys = append(keys, it.ask.Key)
	}
	return keys, most
}
