package decider

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// This file has what package agentloop does and asks while the store is away, and charges the debts when it is back.
// What requests do then is in store_down_admit.go.

// Lost tells the enforcer that the store did not answer a call that began at asked, for as long as
// waited. It is for calls that are no decisions.
func (e *Enforcer) Lost(asked, waited time.Duration) {
	e.outage.Begin(asked, waited, e.noneAsleep(asked))
	e.outage.StillDown(asked + waited)
}

// viewAge is how old a view may be that says that no share sleeps. The coordinator puts no share to
// sleep in a session that is younger than this.
const viewAge = 1500 * time.Millisecond

// noneAsleep reports whether the region had not heard from the coordinator for so long that no
// share slept.
func (e *Enforcer) noneAsleep(now time.Duration) bool {
	v := e.view.Load()
	return v.Region.Incarnation != "" && v.Region.Wake <= v.Now && now-v.At < viewAge
}

// joinIfCounted gives the agent its part of the standing shares, if it has the region's rules and the others count it.
func (e *Enforcer) joinIfCounted() {
	if e.Adoption() != nil && !e.view.Load().Newcomer {
		e.outage.Join()
	}
}

// Away returns what is known of sleeping shares, and the newest known version of the configuration, so that
// the coordinator can be asked for the rest. ok is false while the store answers.
func (e *Enforcer) Away() (known quota.Asleep, config uint64, ok bool) {
	if !e.outage.Down() {
		return quota.Asleep{}, 0, false
	}
	if a := e.InForce(); a != nil {
		config = a.Version
	}
	known = e.outage.Asleep()
	known.Agents = int(e.agents())
	return known, config, true
}

// IsIsolated reports whether other agents of the region reach the store, and this one does not. now is the monotonic
// clock.
func (e *Enforcer) IsIsolated(now time.Duration) bool { return e.outage.Isolated(now) }

// SessionLife is for how long others must renew the region's session before an agent is isolated.
const SessionLife = outage.SessionLife

// Fenced says, after Lost, that they have done so in another store. The agent is isolated while that session lasts.
func (e *Enforcer) Fenced() { e.outage.Fenced() }

// SetAsleep tells the enforcer what the coordinator has answered to the last call of Away. It ignores the answer if that call
// was in an earlier outage: the answer leaves out the keys that were known then.
func (e *Enforcer) SetAsleep(s quota.Asleep) { e.outage.SetAsleep(s, e.agents()) }

// SetAhead passes newer rules than the region has adopted. They count until the store answers. Then the
// region returns to its own rules until it has adopted these. The next outage also begins with its own rules.
// Other shares can sleep by the newer rules, so call SetAsleep afterwards.
func (e *Enforcer) SetAhead(c quota.Config) error {
	s := e.snap.Load()
	if s == nil {
		return nil
	}
	a, err := s.Ahead(c)
	if err != nil {
		return err
	}
	e.outage.SetAhead(a)
	return nil
}

// Borrow passes rules of the coordinators to an agent that has started while the store is away. It decides by them
// without the store, until Adopt. It has no part of any standing share until SetAsleep says that it joins. Call
// SetAsleep afterwards, as after SetAhead.
func (e *Enforcer) Borrow(region string, c quota.Config) error {
	was := e.snap.Load()
	if was != nil && !was.borrowed {
		return nil // the store has answered meanwhile
	}
	a, err := lease.Borrow(region, c)
	if err != nil {
		return err
	}
	s := &snapshot{Adoption: a}
	s.borrowed = true
	if e.snap.CompareAndSwap(was, s) {
		e.outage.SetAhead(nil)
	}
	return nil
}

// InForce returns what decisions use now: the adoption, or newer rules while the store is away. It returns nil without
// rules.
func (e *Enforcer) InForce() *lease.Adoption {
	s := e.snap.Load()
	if s == nil {
		return nil
	}
	return cmp.Or(e.newerRules(), s.Adoption)
}

// chargeBatch is about how many charges one call to the store makes.
const chargeBatch = 100

// Settle charges the store with what was admitted while it was away. Call it after the region's
// state was read and SetView was called. Otherwise a store that does not answer could
// execute the same charge again and again.
//
// After an error it is unknown whether the store has charged the last batch. The next call charges
// it again, which is the safe side. After ErrStale, the region's configuration must be read first.
func (e *Enforcer) Settle(ctx context.Context) error {
	e.outage.End(e.view.Load().At)
	s := e.snap.Load()
	if s == nil || s.borrowed {
		return nil
	}
	e.outage.ForgiveWasted(e.view.Load().At, e.agents(), s.Set)
	if err := e.chargeDebts(ctx, s); err != nil {
		return err
	}
	if err := e.chargeApprovals(ctx, s); err != nil {
		return err
	}
	if err := e.probeDebts(ctx, s); err != nil {
		return err
	}
	e.outage.Settled(e.view.Load().At)
	return nil
}

func (e *Enforcer) clocks(s *snapshot) outage.Clocks {
	clocks := outage.Clocks{Mono: e.view.Load().At, Store: s.now()}
	if e.cfg.Wall != nil {
		clocks.Wall = e.cfg.Wall()
	}
	return clocks
}

func (e *Enforcer) chargeDebts(ctx context.Context, s *snapshot) error {
	for e.outage.HasDebts() {
		charges := e.outage.BeginCharges(s.Adoption, e.clocks(s), chargeBatch)
		if len(charges) == 0 {
			return nil // another call is charging them
		}
		err := e.cfg.Store.Charge(ctx, s.Incarnation, charges)
		e.outage.EndCharges(charges, err == nil)
		if err != nil {
			return fmt.Errorf("settle %d debts with the regional store: %w", len(charges), err)
		}
	}
	return nil
}

// probeBatch is how many keys one call to the store probes.
const probeBatch = 64

// probeDebts reads which of the charged debts the store has repaid, so that their keys can get a new initial burst.
func (e *Enforcer) probeDebts(ctx context.Context, s *snapshot) error {
	clocks := e.clocks(s)
	asks := e.outage.DueProbes(s.Adoption, clocks, probeBatch)
	if len(asks) == 0 {
		return nil
	}
	res, err := e.callStore(ctx, enforce.Take{Incarnation: s.Incarnation, Config: s.Version, Asks: asks, Patient: true})
	if err != nil {
		return fmt.Errorf("read %d buckets of the regional store: %w", len(asks), err)
	}
	e.outage.Probed(clocks.Mono, e.agents(), asks, res.Verdicts)
	if len(asks) == probeBatch {
		e.cfg.Owes() // more may be due
	}
	return nil
}

// Owing returns the number of keys with a debt: they were admitted while the store was away, and
// are not charged yet.
func (e *Enforcer) Owing() int {
	if e.remote == nil {
		return e.outage.Debts()
	}
	return e.outage.Debts() + e.remote.approvals.Len()
}

// Evicted returns how many in-memory buckets of on_store_failure: local_full were dropped with their usage, because the
// agent had Config.MaxLocalKeys of them.
func (e *Enforcer) Evicted() int64 { return e.outage.Evicted() }
