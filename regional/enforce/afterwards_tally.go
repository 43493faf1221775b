package enforce

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
)

// Some gateways learn a cost only after the work, such as the tokens of an LLM reply. They send a probe (a check of
// cost 0, a "look" in exported names) before the work, and the real cost afterwards. That cost is already spent, so it
// must be charged even if it exceeds the limit. Nothing on the wire marks it, so agents infer the pattern for each
// rule, by comparing its numbers of probes and charges (afterwards.go).
//
// A load balancer may send all probes to one agent and all charges to another. So agents add up these numbers in the
// region's store, at two moments:
//
//   - Before a probe is answered, if a notable part of the probes is unpublished. That holds for each of the first
//     ones, and later for one in about a hundred, or one a second.
//   - When an explicit cost is denied, and this agent's own numbers do not show it to be spent. While the region's
//     numbers do not either, the store is asked at most ten times a second.
//
// So apart from probes, no admitted request causes an extra call, nor does one without an explicit cost.

// Tally counts a rule's probes (Looks), and its requests with an explicit cost (Charges) since the first probe.
type Tally struct{ Looks, Charges int64 }

const (
	// TallyLife is how long a tally lasts after its last probe. It must outlast the work between a probe and its
	// charge.
	TallyLife = time.Hour
	// maxTallied is the number of charges at which a tally is halved, so that it follows a reconfigured gateway.
	maxTallied = 1000
	// publishEvery is the time after which the next probe is published regardless. It is also the backoff after an
	// error.
	publishEvery = time.Second
	// askEvery is how long an agent caches the store's answer that a rule's costs are not already spent.
	askEvery = 100 * time.Millisecond
)

// Add returns the sum of two tallies. Both numbers are halved until there are fewer than 1000 charges.
func (t Tally) Add(more Tally) Tally {
	t.Looks, t.Charges = t.Looks+more.Looks, t.Charges+more.Charges
	for t.Charges >= maxTallied {
		t.Looks, t.Charges = t.Looks-t.Looks/2, t.Charges/2
	}
	return t
}

// spent reports whether the rule's costs arrive after the work: there is at least one probe for every two charges. The
// margin allows for probes that other agents have not published yet.
func (t Tally) spent() bool { return t.Looks > 0 && 2*t.Looks >= t.Charges }

// probeTallies holds an agent's tallies for all rules. It is safe for concurrent use.
type probeTallies struct {
	rules  sync.Map // *ruleTally by rule ID
	store  Store
	failed func(error)
}

// ruleTally is an agent's estimate of the region's tally for one rule.
type ruleTally struct {
	until   atomic.Int64  // TallyLife after the last probe, 0 without one
	calling chan struct{} // a semaphore, held during a call to the store

	mu       sync.Mutex
	known    Tally // the store's last answer, and what this agent has seen since
	unshared Tally // the part of known that the store has not got
	// From publishAt on, the next probe is published regardless. From askAt on, a denial may query the store. Before
	// retryAt, no call is made at all.
	publishAt, askAt, retryAt time.Duration
}

// at returns the tally of a rule, and creates it if need be.
func (l *probeTallies) at(r *rules.Rule) *ruleTally {
	k, ok := l.rules.Load(r.ID)
	if !ok {
		k, _ = l.rules.LoadOrStore(r.ID, &ruleTally{calling: make(chan struct{}, 1)})
	}
	return k.(*ruleTally)
}

// current reports whether the rule was probed within TallyLife.
func (k *ruleTally) current(now time.Duration) bool { return int64(now) < k.until.Load() }

// countProbe counts a probe that this agent has received.
func (k *ruleTally) countProbe(now time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.until.Store(int64(now + TallyLife))
	k.known.Looks++
	k.unshared.Looks++
}

// countCharge counts a request with an explicit cost, and reports whether the tally shows that cost to be spent.
func (l *probeTallies) countCharge(r *rules.Rule, now time.Duration) bool {
	at, _ := l.rules.Load(r.ID)
	k, ok := at.(*ruleTally)
	if !ok || !k.current(now) {
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.known = k.known.Add(Tally{Charges: 1})
	k.unshared.Charges++
	return k.known.spent()
}

// publish sends a rule's unpublished probes to the store if they are due. All agents together hold back at most a
// quarter: with 2 agents and 800 known probes, each publishes when it has 100.
func (l *probeTallies) publish(ctx context.Context, r *rules.Rule, now time.Duration, agents int64) {
	k := l.at(r)
	l.exchange(ctx, r, now, func() bool {
		kept := k.unshared.Looks
		return kept > 0 && (now >= k.publishAt || 4*agents*kept >= min(k.known.Looks, maxTallied))
	})
}

// spentInRegion reports whether the probes at all agents show that a denied cost is already spent.
func (l *probeTallies) spentInRegion(ctx context.Context, r *rules.Rule, now time.Duration) bool {
	k := l.at(r)
	spent := func() bool { return k.current(now) && k.known.spent() }
	l.exchange(ctx, r, now, func() bool { return now >= k.askAt && !spent() })
	k.mu.Lock()
	defer k.mu.Unlock()
	return spent()
}

// exchange adds this agent's unpublished counts to the store's tally and reads the sum, if due returns true. A rule has
// one call in flight at a time, so due is checked again after the wait for it. due runs with the mutex held.
func (l *probeTallies) exchange(ctx context.Context, r *rules.Rule, now time.Duration, due func() bool) {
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
	k.unshared, k.publishAt = Tally{}, now+publishEvery
	k.mu.Unlock()
	sum, age, err := l.store.AddTally(context.WithoutCancel(ctx), r.ID, more)
	k.mu.Lock()
	if err != nil {
		k.retryAt = now + publishEvery
		l.failed(err)
		return
	}
	if k.known = sum.Add(k.unshared); sum.Looks > 0 {
		k.until.Store(max(k.until.Load(), int64(now-age+TallyLife)))
	}
	if k.askAt = 0; !sum.spent() {
		k.askAt = now + askEvery
	}
}
