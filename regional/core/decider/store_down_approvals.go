package decider

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/remotecharge"
)

// When no bucket can pay a remote charge, the leader approves it from a tally of what is stranded in this region's
// store. These tokens are still there when the store recovers, so the agent charges it with the approvals. That
// includes those for requests in other regions, of which the leader tells one agent.
//
// A bucket that fills within seconds is not charged. It has wasted most of the refill that the approvals stand for, so
// the debt would lock the client out. A slower one could collect the refill of many flaps.
//
// A sliding window is told the age of its approvals. If a whole window of them counted from the recovery, a client at
// half of the limit would need all of it by the end of the next window.

// driftDivisor takes 2 % off an age, because the store's clock may be slower than the agent's.
const driftDivisor = 50

// isLongWindow reports whether a limit is a window whose approvals are charged to the store. A tally can give all of a
// shorter one at once, so a charge would not lower its bound.
func isLongWindow(l *rules.Limit) bool { return isWindow(l) && l.Rate.Per > quota.TallyBurstTime }

// approvalsCountFor returns for how long the approvals of a limit stay due. It is 0 if they are not charged.
func (e *Enforcer) approvalsCountFor(l *rules.Limit) quota.Micros {
	leaseRefillTime := e.cfg.Timing.Lifetime() // a lease refills in a store that is down until its session has ended
	switch {
	case isLongWindow(l):
		return l.Rate.Per
	case !isWindow(l) && l.Burst > l.Rate.In(leaseRefillTime).Tokens:
		return leaseRefillTime
	}
	return 0
}

// noteApproval records a charge that the leader has approved.
func (r *Remote) noteApproval(id quota.ChargeID) {
	_, limit := r.e.InForce().Set.LimitOf(id.Key)
	if limit == nil {
		return
	}
	length := r.e.approvalsCountFor(limit)
	if length == 0 {
		return
	}
	approved := remotecharge.Approved{Key: id.Key, Tokens: id.Cost, Length: length, IsSliding: limit.Window > 0}
	r.approvals.Add(r.cfg.Now(), approved)
	if !r.e.outage.Down() {
		r.e.cfg.Owes()
	}
}

// chargeApprovals charges the store with the approvals that still count.
func (e *Enforcer) chargeApprovals(ctx context.Context, s *snapshot) error {
	if e.remote == nil {
		return nil
	}
	clocks := e.clocks(s)
	due := slices.DeleteFunc(e.remote.approvals.TakeAll(clocks.Mono), func(a remotecharge.Approved) bool {
		_, limit := s.Set.LimitOf(a.Key)
		return limit == nil || hasEnded(a.Key, clocks.Wall) || !isWindow(limit) && !e.hasSessionFromBeforeOutage()
	})
	for len(due) > 0 {
		charges := make([]bucket.Charge, min(len(due), chargeBatch))
		for i := range charges {
			k := due[i].Key
			charges[i] = bucket.Charge{Key: k, Tokens: due[i].Tokens, Standing: s.StandingAt(k, clocks.Store, clocks.Wall)}
			charges[i].Age = due[i].Age - due[i].Age/driftDivisor
		}
		if err := e.cfg.Store.Charge(ctx, s.Incarnation, charges); err != nil {
			e.remote.approvals.Add(clocks.Mono, due...)
			return fmt.Errorf("charge %d approvals to the regional store: %w", len(charges), err)
		}
		due = due[len(charges):]
	}
	return nil
}

// hasSessionFromBeforeOutage reports whether the region's leases have outlasted the last outage. Otherwise their refill
// is lost, and no bucket has kept it.
func (e *Enforcer) hasSessionFromBeforeOutage() bool {
	v := e.view.Load()
	return e.connected(v.Now) && v.Now-v.Region.Began >= quota.MicrosOf(v.At-e.outage.Since())
}

// hasEnded reports whether a key is that of a fixed window which is over.
func hasEnded(k quota.Key, wall quota.Micros) bool {
	window := rules.WindowOf(k)
	return !window.IsZero() && window.End <= wall
}
