package ledger

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// replayed is the Account.unseen of the result of a replay.
const replayed = "replayed"

// replayResult is what a timeline leaves to a key without leases.
type replayResult struct {
	// account is nil if no step concerns the key, so that its pool is full.
	account *Account
	// maxOverflow bounds the overflow of this replay and of later ones. Those can have more than account, because they
	// lack the older steps that have expired by then.
	maxOverflow Overflow
}

// replay applies the steps of a timeline to a new account.
func (j *journal) replay(t *timeline) replayResult {
	var u *Account
	var maxOverflow Overflow
	var refilledAt quota.Micros
	window := rules.WindowOf(t.key).Start
	for _, s := range t.steps() {
		previous := j.before(s)
		if previous.version < rules.ResetOf(t.key) { // a reset forgives what regions may have spent
			continue
		}
		clock := s.now.clock
		if u == nil {
			u = newAccount(t.key, t.splitAfter(previous), replayed, clock)
		}
		next := t.splitAfter(s)
		if u.Orphaned() {
			u = newAccount(t.key, next, replayed, clock)
		}
		if next.value == u.split.value {
			continue
		}
		if clock > refilledAt {
			u = newAccount(t.key, u.split, replayed, clock)
		}
		refilledAt = max(refilledAt, clock+inUseFor(&u.split.Limit), clock+inUseFor(&next.Limit))
		if u.Window != window && s.windows[next.Limit.Rate.Per] == window {
			u.Window = window
			u.Least = u.split.Sum.Burst
		}
		change := splitChange{u.split, next, s.now, s.used, quota.StrictVersion}
		maxOverflow = maxOverflow.withGrowth(change)
		u.pool().adopt(u, change)
	}
	return replayResult{u, maxOverflow}
}

// leftAt returns what remains of an overflow while the regions have only the standing shares of s.
func (o Overflow) leftAt(s *split, now moment) quota.Tokens {
	return bucketPool{}.overflow(&Account{split: s, aftermath: aftermath{overflow: o}}, now)
}

// withGrowth adds the most overflow that a step can bring: the growth of the standing shares that regions adopt.
func (o Overflow) withGrowth(e splitChange) Overflow {
	tokens := o.leftAt(e.was, e.now)
	if e.used {
		tokens += max(0, e.next.Sum.Burst-e.was.Sum.Burst)
	}
	return Overflow{min(tokens, e.next.Limit.Burst), e.now.elapsed, e.now.term}
}

// splitAfter returns the split that the key had after a step, without the names of its rule.
func (t *timeline) splitAfter(s *step) *split {
	ro := s.decodeRoster()
	all := make(counts, len(ro.configs))
	for i, c := range ro.configs {
		c.indexWeights()
		all[i].config = c
		if l := t.limitIn(c.Version); l != nil {
			all[i].rule = &rules.Rule{}
			all[i].limit = &rules.Limit{Limit: *l}
		}
	}
	return newSplits(ro).in(&branch{}, t.key, all)
}

// maxCachedBytes bounds the memory of a replayCache, in which an account takes about cachedAccountBytes.
const (
	maxCachedBytes     = 8 << 20
	cachedAccountBytes = 4 << 10
)

// replayCache has the results of replays since the last step, because most keys of a limit have the same timeline. It
// saves time only. It has a lock, since several goroutines may read a ledger.
type replayCache struct {
	mu          sync.Mutex
	bySignature map[string]replayResult
	bytes       int
}

func (c *replayCache) clear() {
	c.bySignature = nil
	c.bytes = 0
}

// cachedReplay is replay. The result is read only.
func (j *journal) cachedReplay(t *timeline) replayResult {
	if len(t.edits) == 0 && len(t.general) == 0 {
		return replayResult{}
	}
	signature := t.appendSignature(make([]byte, 0, 256))
	c := &j.replays
	c.mu.Lock()
	defer c.mu.Unlock()
	if u, ok := c.bySignature[string(signature)]; ok {
		return u
	}
	if c.bySignature == nil || c.bytes > maxCachedBytes {
		c.bySignature = map[string]replayResult{}
		c.bytes = 0
	}
	u := j.replay(t)
	c.bySignature[string(signature)] = u
	c.bytes += len(signature) + cachedAccountBytes
	return u
}
