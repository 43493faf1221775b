package enforce

import (
	"math"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// answer turns a finished plan into the answer to its request. It uses the memory of into.
func (e *Enforcer) answer(s *snapshot, p *plan, req *Request, into *Decision) {
	p.restoreCosts()
	if req.LooksFirst {
		p.denyOverdrawn()
	}
	for i := range p.items {
		e.elsewhere.set(p.now, &p.items[i])
	}
	p.excuse()
	n := len(p.descriptors)
	d := Decision{
		Over: p.over(), Degraded: p.degraded, Waited: p.waited, Prefetched: p.prefetched && !p.late,
		UnknownDomain: p.descriptors[0].rule == nil && !s.Set.HasDomain(req.Domain),
		Statuses:      slices.Grow(into.Statuses[:0], n)[:n],
	}
	for i := range d.Statuses {
		d.Statuses[i] = p.status(&p.descriptors[i])
	}
	p.spare(d.Statuses)
	for i := range d.Statuses {
		if s := &d.Statuses[i]; d.Over && s.Denies() && !e.cfg.ShadowMode {
			d.Retry = max(d.Retry, s.Retry)
		}
	}
	if p.shaped && !d.Over {
		d.Delay = p.delays(d.Statuses)
	}
	if e.cfg.ShadowMode {
		d.Over, d.Shadowed, d.Delay = false, d.Over, 0
	}
	if !d.Over {
		p.markWaived(d.Statuses)
	}
	*into = d
}

// spare marks the statuses that deny nothing. Quota rules deny only together, until the first of them admits.
func (p *plan) spare(all []Status) {
	var first *Status // will admit first
	for i := range all {
		s := &all[i]
		if !s.Over || !p.counts[p.descriptors[i].count].quota {
			continue
		}
		s.Spared = true
		if first == nil || first.Never && !s.Never || first.Never == s.Never && s.Retry < first.Retry {
			first = s
		}
	}
	if first != nil && p.quotasDeny() {
		first.Spared = false
	}
}

func (p *plan) status(d *planned) Status {
	switch {
	case d.rule == nil:
		return Status{Reason: NoRule}
	case d.replaced:
		return Status{Rule: d.rule, Reason: Replaced}
	case d.count < 0:
		return Status{Rule: d.rule, Remaining: math.MaxUint32, Reason: Unlimited}
	}
	c := &p.counts[d.count]
	s := p.binding(c)
	s.Rule = c.rule
	if p.settles {
		s.Uncharged = p.uncharged(c)
	}
	if c.rule.Shadow && s.Over {
		s.Over, s.Never, s.Shadowed = false, false, true
		s.Retry, s.Reason = 0, Shadow
	}
	return s
}

// binding returns the status of the limit that denies. If several do, it is the one with the
// longest wait. If none does, it is the one that the client reaches first.
func (p *plan) binding(c *count) Status {
	if c.early != "" {
		return early(c.early, p.items[c.first+c.earlyAt].limit)
	}
	var bind Status
	var from *item // bind is its status
	for i := range c.n {
		it := &p.items[c.first+i]
		if !it.asked && !it.local {
			if c.over && !p.degraded {
				continue // another limit of the count was denied from memory
			}
			if c.rule.Shadow && (p.degraded || p.retained) {
				return Status{Reason: StoreDegraded}
			}
			return Status{Reason: NotAsked}
		}
		s := it.status()
		if it.excused() {
			s.Reason, s.Source = NotAsked, ""
		}
		if from == nil || s.Over && (!bind.Over || s.Retry > bind.Retry) || !s.Over && !bind.Over && it.isReachedBefore(from) {
			bind, from = s, it
		}
	}
	return bind
}

// unknownRetry is when to ask again while the coordinators do not know the region. Somebody must add it.
const unknownRetry = 10 * time.Second

// early is the status of a limit that denies the cost without asking the store.
func early(reason Reason, l *rules.Limit) Status {
	w := maxWait(l)
	if reason == UnknownRegion {
		w = min(w, unknownRetry)
	}
	return Status{Over: true, Never: reason != UnknownRegion, Limit: l, Reset: w, Retry: w, Reason: reason}
}

func (it *item) status() Status {
	if it.account != nil {
		return it.budgetStatus()
	}
	s := Status{Over: it.over, Limit: it.limit, Reason: it.reason(), Source: sources[it.v.Holding]}
	if it.local && s.Source == FromShare {
		s.Source = FromFallback
	}
	if it.window != (rules.Window{}) {
		s.WindowSeconds = uint32(it.window.Length() / quota.Second)
	}
	left := it.leftOfLimit()
	if it.over {
		s.TooLarge = it.v.Capacity.Burst > 0 && it.ask.Cost > it.v.Capacity.Burst+it.ask.Debt
		s.Retry = it.retry(it.maxWait())
		s.Reset = s.Retry
		if !it.costsMoreThan(left) {
			left = 0
		}
	} else {
		s.Reset = it.more(left).Duration()
		s.Partial = it.local || !it.connected && (it.v.Holding == bucket.Allowed || it.v.Capacity.Burst < it.limit.Burst)
	}
	s.Remaining = uint32(min(max(left.Floor(), 0), math.MaxUint32))
	return s
}

// more returns how long until one more request fits than now. For a sliding window, it is how long until
// all slots are free, because the next free slot is not known.
func (it *item) more(left quota.Tokens) quota.Micros {
	if it.window != (rules.Window{}) {
		return it.left
	}
	if it.limit.Window > 0 {
		return it.v.Full
	}
	next := min(quota.Whole(uint64(max(left.Floor(), 0)+1)), it.limit.Burst)
	wait, _ := it.limit.TimeTo(left, next)
	return wait
}

func (it *item) reason() Reason {
	switch {
	case it.lateBy > 0:
		return DelayTooLong
	case it.local:
		return StoreDegraded
	case it.advanced && !it.over:
		return ColdStart
	case it.v.Holding == bucket.OnHold, it.v.Holding == bucket.Denied, it.v.Holding == bucket.Allowed:
		return CoordinatorUnreachable
	case it.v.Holding == bucket.OnLease && !it.over:
		return WithinLease
	case it.v.Holding == bucket.OnLease && (it.holdsNearlyAll() || it.usedUp()):
		return GlobalExhausted
	case it.v.Holding == bucket.OnLease:
		return LeaseEmpty
	case it.v.Holding == bucket.OnStanding && !it.over:
		return StandingShare
	case it.connected && it.usedUp(), it.v.Holding == bucket.OnStanding && it.v.Capacity.Burst >= it.limit.Burst:
		return GlobalExhausted
	case it.connected:
		return LeaseEmpty
	}
	return CoordinatorUnreachable
}

// sources says whose tokens a bucket has.
var sources = [...]Source{
	0: FromNobody, bucket.OnNothing: FromNobody, bucket.OnLease: FromLease, bucket.OnHold: FromHeldLease,
	bucket.OnStanding: FromShare, bucket.Denied: FromPolicy, bucket.Allowed: FromPolicy,
}

// holdsNearlyAll reports whether the region has nearly all that it can get of the limit.
func (it *item) holdsNearlyAll() bool {
	l, has := it.limit, it.v.Capacity
	return it.holdsBurst(nearly) && (l.Rate.Tokens <= 0 || float64(has.Rate.In(l.Rate.Per).Tokens) >= nearly*float64(l.Rate.Tokens))
}

// holdsAll reports whether the region can get no more of the limit, not even its last tokens. Of a fixed window it can also
// get the standing shares that others do not use. And a share of the whole limit may have grown lately: then the coordinators have the new tokens.
func (it *item) holdsAll() bool {
	if it.window != (rules.Window{}) {
		return it.v.Capacity.Burst >= it.limit.Burst
	}
	return it.holdsBurst(1) && it.holdsNearlyAll() && (it.leased() || it.limit.Window > 0 || it.ask.Standing.Base >= it.ask.Standing.Burst)
}

// holdsBurst reports whether the region has at least this part of the burst that it can get. Floats
// are exact enough to choose a reason or a guess.
func (it *item) holdsBurst(part float64) bool {
	return float64(it.v.Capacity.Burst) >= part*float64(it.reachableBurst())
}

// reachableBurst returns the burst that the region can get for certain. For a window, this excludes the
// standing shares of the other regions.
func (it *item) reachableBurst() quota.Tokens {
	whole := it.limit.Burst
	if it.limit.Window > 0 || it.window != (rules.Window{}) {
		shares := quota.Tokens(float64(whole) * float64(it.limit.Standing) / quota.PPM)
		whole -= max(0, shares-it.ask.Standing.Burst)
	}
	return whole
}

// nearly is the part of the limit that counts as all of it.
const nearly = 0.9
