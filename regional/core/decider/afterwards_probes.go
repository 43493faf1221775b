package decider

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const (
	// publishEvery is the time after which the next probe is published regardless. It is also the backoff after an
	// error.
	publishEvery = time.Second
	// askEvery is how long an agent caches the store's answer that a rule's costs are not already spent.
	askEvery = 100 * time.Millisecond
)

// probeCounters holds an agent's probe counts for all rules. It is safe for concurrent use.
type probeCounters struct {
	rules  sync.Map // *ruleProbes by rule ID
	store  enforce.Store
	failed func(error)
}

// ruleProbes is an agent's estimate of the region's probe count for one rule.
type ruleProbes struct {
	until   atomic.Int64  // ProbeCountsLife after the last probe, 0 without one
	calling chan struct{} // a semaphore, held during a call to the store

	mu       sync.Mutex
	known    enforce.ProbeCounts // the store's last answer, and what this agent has seen since
	unshared enforce.ProbeCounts // the part of known that the store has not got
	// From publishAt on, the next probe is published regardless. From askAt on, a denial may query the store. Before
	// retryAt, no call is made at all.
	publishAt, askAt, retryAt time.Duration
}

// at returns the probe count of a rule, and creates it if need be.
func (l *probeCounters) at(r *rules.Rule) *ruleProbes {
	k, ok := l.rules.Load(r.ID)
	if !ok {
		k, _ = l.rules.LoadOrStore(r.ID, &ruleProbes{calling: make(chan struct{}, 1)})
	}
	return k.(*ruleProbes)
}

// current reports whether the rule was probed within ProbeCountsLife.
func (k *ruleProbes) current(now time.Duration) bool { return int64(now) < k.until.Load() }

// countProbe counts a probe that this agent has received.
func (k *ruleProbes) countProbe(now time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.until.Store(int64(now + enforce.ProbeCountsLife))
	k.known.Looks++
	k.unshared.Looks++
}

// countCharge counts a request with an explicit cost, and reports whether the probe count shows that cost to be spent.
func (l *probeCounters) countCharge(r *rules.Rule, now time.Duration) bool {
	at, _ := l.rules.Load(r.ID)
	k, ok := at.(*ruleProbes)
	if !ok || !k.current(now) {
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.known = k.known.Add(enforce.ProbeCounts{Charges: 1})
	k.unshared.Charges++
	return k.known.Spent()
}

// publish sends a rule's unpublished probes to the store if they are due. All agents together hold back at most a
// quarter: with 2 agents and 800 known probes, each publishes when it has 100.
func (l *probeCounters) publish(ctx context.Context, r *rules.Rule, now time.Duration, agents int64) {
	k := l.at(r)
	l.exchange(ctx, r, now, func() bool {
		kept := k.unshared.Looks
		return kept > 0 && (now >= k.publishAt || 4*agents*kept >= min(k.known.Looks, enforce.MaxCountedCharges))
	})
}

// spentInRegion reports whether the probes at all agents show that a denied cost is already spent.
func (l *probeCounters) spentInRegion(ctx context.Context, r *rules.Rule, now time.Duration) bool {
	k := l.at(r)
	spent := func() bool { return k.current(now) && k.known.Spent() }
	l.exchange(ctx, r, now, func() bool { return now >= k.askAt && !spent() })
	k.mu.Lock()
	defer k.mu.Unlock()
	return spent()
}

// exchange adds this agent's unpublished counts to the store's probe count and reads the sum, if due returns true. A
// rule has one call in flight at a time, so due is checked again after the wait for it. due runs with the mutex held.
func (l *probeCounters) exchange(ctx context.Context, r *rules.Rule, now time.Duration, due func() bool) {
	k := l.at(r)
	k.mu.Lock()
	wanted := now >= k.retryAt && due()
	k.mu.Unlock()
	if !wanted {
		return
	}
	k.calling <- struct{}{} // the store bounds each call, and after a failure those that wait make none
	defer func() { <-k.calling }()
	k.mu.Lock()
	defer k.mu.Unlock()
	if now < k.retryAt || !due() {
		return
	}
	more := k.unshared
	k.unshared, k.publishAt = enforce.ProbeCounts{}, now+publishEvery
	k.mu.Unlock()
	sum, age, err := l.store.AddTally(context.WithoutCancel(ctx), r.ID, more)
	k.mu.Lock()
	if err != nil {
		k.retryAt = now + publishEvery
		l.failed(err)
		return
	}
	if k.known = sum.Add(k.unshared); sum.Looks > 0 {
		k.until.Store(max(k.until.Load(), int64(now-age+enforce.ProbeCountsLife)))
	}
	if k.askAt = 0; !sum.Spent() {
		k.askAt = now + askEvery
	}
}
