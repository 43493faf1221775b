package outage

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
)

// While the store works, time alone cannot renew the initial burst of a bounded bucket. The share may be lent
// meanwhile, so that the store repays nothing, and each outage would add another burst to its debt. So the agent reads
// the store's level, and forgets the bucket once that is no longer negative. Usually the first probe does it.

const (
	// These bound the time until a key that is still in debt is probed again.
	shortestProbePause = quota.Second / 2
	longestProbePause  = 60 * quota.Second
)

func (all *optimisticBuckets) probeSoon(f *optimisticBucket) {
	f.probeAt = 0
	all.probeAt = 0
}

// DueProbes returns asks of cost 0 for up to n keys. a is what the region has adopted.
func (o *Outage) DueProbes(a *lease.Adoption, c Clocks, n int) (asks []bucket.Ask) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := quota.MicrosOf(c.Mono)
	if now < o.optimistic.probeAt || o.IsCatchingUp(c.Mono) { // until then, the store may lack the charges of other agents
		return nil
	}
	next := bucket.Forever + now
	for k, f := range o.optimistic.byKey {
		if f.policy != (bounded{}) {
			continue
		}
		next = min(next, f.probeAt)
		if now < f.probeAt || f.owed > 0 {
			continue
		}
		standing := a.StandingAt(k, c.Store, c.Wall)
		if standing.Burst == 0 || standing.Sliding || standing.Lasts > 0 { // an edit has ended its share
			delete(o.optimistic.byKey, k)
			continue
		}
		asks = append(asks, bucket.Ask{Key: k, Standing: standing})
		if len(asks) == n {
			next = now
			break
		}
	}
	o.optimistic.probeAt = next
	slices.SortFunc(asks, func(x, y bucket.Ask) int { return cmp.Compare(x.Key, y.Key) })
	return asks
}

// Probed takes the store's verdicts on the asks of DueProbes.
func (o *Outage) Probed(now time.Duration, agents int64, asks []bucket.Ask, verdicts []bucket.Verdict) {
	o.Step(now, agents, func(b Buckets) {
		for i := range asks {
			o.Levels.Note(now, &asks[i], &verdicts[i])
			b.followStore(&asks[i], verdicts[i].Level)
		}
	})
}

// followStore fits a bucket to the level of the store's. The agent does not know whose debt that is. So it assumes that
// its own part of it is at least an even one, and at most all. If the store is at -40, and each of four parts is 45,
// the bucket has between 5 and 35.
func (b Buckets) followStore(a *bucket.Ask, level quota.Tokens) {
	all := &b.outage.optimistic
	f := all.byKey[a.Key]
	if f == nil || f.policy != (bounded{}) {
		return
	}
	debt := max(0, -level)
	if debt == 0 && f.owed == 0 {
		delete(all.byKey, a.Key)
		return
	}
	full := b.partOf(a).Burst - f.owed
	f.level = max(f.level, full-debt)
	f.level = min(f.level, max(0, full-debt/b.agents))
	f.at = max(f.at, b.Now)

	pause, _ := a.Standing.TimeTo(0, min(debt, a.Standing.Burst)/4)
	f.probeAt = b.Now + min(max(pause, shortestProbePause), longestProbePause)
}
