package decider

import (
	"slices"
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

// waitForSession suspends a request if the store is new.
func (t *task) waitForSession() bool {
	// No assignment says that the session has come.
	return t.now < time.Duration(t.e.newStoreUntil.Load()) && t.sleep(min(t.patience(), pollInterval/2), stageAsk)
}

// waitForRefill suspends a request if the agent's own buckets will admit it in time. It does not wait for a rate limit
// that a remote charge can pay, because that needs the time, and is more certain.
func (t *task) waitForRefill() bool {
	lacking := slices.DeleteFunc(slices.Clone(t.last.items), t.willChargeRemotely)
	if len(lacking) < len(t.last.items) && t.storeAnswers() {
		return false // after the charges, it decides the other limits
	}
	since, wait := t.e.outage.Since(), t.untilLocalTokensFor(lacking)
	asksLeader := slices.ContainsFunc(lacking, awaitsAllowance)
	helps := t.e.outage.Down() && t.now-since < firstMoments || asksLeader
	patience := t.patience()
	if asksLeader { // a hung store has already taken half of the usual wait
		patience = t.patienceBy(t.longestWait)
	}
	if !helps || wait <= 0 || wait > patience {
		return false
	}
	// The refill may not come, as when the share is lent. So each look comes later than the one before.
	backoff := min(t.waited/4, patience)
	if !t.sleep(max(wait, backoff), stageFallBack) {
		return false
	}
	t.now = max(t.now, since)
	return true
}

// awaitsAllowance reports whether an item is a budget whose allowance the agent is about to read from the coordinators.
func awaitsAllowance(it *item) bool {
	return it.budget && it.budgetState.FromMemory && it.budgetState.Coming
}

// patience returns how much longer a request may wait for its last take.
func (t *task) patience() time.Duration {
	return t.patienceBy(func(it *item) time.Duration { return it.limit.ColdStartWait })
}

// patienceBy is patience, if each item permits some wait in all.
func (t *task) patienceBy(waitOf func(*item) time.Duration) time.Duration {
	most, anyWaits := rules.MaxColdStartWait, false
	for _, it := range t.last.items {
		if !it.limit.Whole { // such a rate needs no wait, and does not forbid that of another limit
			most = min(most, waitOf(it))
			anyWaits = true
		}
	}
	if !anyWaits {
		return 0
	}
	return t.timeLeft(most)
}

// sleep suspends a request for some time, whether an assignment comes or not. It reports false if the request cannot wait.
func (t *task) sleep(d time.Duration, then stage) bool {
	var keys []quota.Key
	for _, it := range t.last.items {
		keys = append(keys, it.ask.Key)
	}
	if t.inShadow || d <= 0 || !t.suspend(keys, d, then) {
		return false
	}
	t.e.cfg.Wake()
	return true
}
