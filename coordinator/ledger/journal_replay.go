package ledger

import (
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// replayed is the Account.unseen of the result of a replay.
const replayed = "replayed"

// replay returns the account that a key without leases has after its timeline. It returns nil if no step concerns the
// key, so that its pool is full.
func (j *journal) replay(t *timeline) (u *Account) {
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
		u.pool().adopt(u, splitChange{u.split, next, s.now, s.used, quota.StrictVersion})
	}
	return u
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
	bySignature map[string]*Account
	bytes       int
}

func (c *replayCache) clear() {
	c.bySignature = nil
	c.bytes = 0
}

// cachedReplay is replay. The result is read only.
func (j *journal) cachedReplay(t *timeline) *Account {
	if len(t.edits) == 0 && len(t.general) == 0 {
		return nil
	}
	signature := t.appendSignature(make([]byte, 0, 256))
	c := &j.replays
	c.mu.Lock()
	defer c.mu.Unlock()
	if u, ok := c.bySignature[string(signature)]; ok {
		return u
	}
	if c.bySignature == nil || c.bytes > maxCachedBytes {
		c.bySignature = map[string]*Account{}
		c.bytes = 0
	}
	u := j.replay(t)
	c.bySignature[string(signature)] = u
	c.bytes += len(signature) + cachedAccountBytes
	return u
}
