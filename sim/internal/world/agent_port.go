package world

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/lease"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// port is one agent's connection to the store. It models package redisbucket: a call executes at most once, and its
// outcome is unknown after an error.
type port struct{ a *agent }

// reach returns an error if the store is unreachable.
func (p port) reach() error {
	if p.a.region.down {
		p.a.region.w.count("store calls failed")
		return enforce.ErrStoreDown
	}
	return nil
}

// reply returns an error if the call's reply is lost.
func (p port) reply() error {
	w := p.a.region.w
	if w.faults.LostReplies > 0 && w.rand.Float64() < w.faults.LostReplies {
		w.count("store replies lost")
		w.tolerances.Happen(tolerance.StoreTimeout)
		p.a.region.trouble(0)
		return enforce.ErrStoreDown
	}
	return nil
}

// Charge implements enforce.Store.
func (p port) Charge(_ context.Context, incarnation string, charges []bucket.Charge) error {
	if err := p.reach(); err != nil {
		return err
	}
	r := p.a.region
	r.w.count("local debts charged")
	if err := p.a.charge(incarnation, charges); err != nil {
		return fmt.Errorf("%w: %w", enforce.ErrStale, err)
	}
	if err := p.reply(); err != nil {
		return err
	}
	for _, c := range charges {
		if c.Tokens > 0 {
			delete(p.a.owed, c.Key)
			delete(p.a.settled, c.Key)
		}
	}
	return nil
}

// State implements agentloop.Store.
func (p port) State(context.Context) (bucket.State, error) {
	if err := p.reach(); err != nil {
		return bucket.State{}, err
	}
	r := p.a.region
	return r.store.State(r.time()), nil
}

// Replaced implements agentloop.Store.
func (p port) Replaced() string { return p.a.died }

// MarkFirst implements agentloop.Store.
func (p port) MarkFirst(_ context.Context, incarnation string) error {
	if err := p.reach(); err != nil {
		return err
	}
	return p.a.region.store.MarkFirst(incarnation)
}

// Renew implements agentloop.Store.
func (p port) Renew(_ context.Context, incarnation string, session quota.SessionID, deadline, trust quota.Micros) error {
	if err := p.reach(); err != nil {
		return err
	}
	r := p.a.region
	if err := r.store.Renew(r.time(), incarnation, session, deadline, trust); err != nil {
		if errors.Is(err, bucket.ErrLapsed) {
			r.w.count("sessions that lapsed")
		}
		r.w.count("renewals that the store refused")
		return err
	}
	p.a.died = ""
	return nil
}

// Drop implements agentloop.Store.
func (p port) Drop(_ context.Context, session quota.SessionID) error {
	if err := p.reach(); err != nil {
		return err
	}
	p.a.region.w.count("sessions dropped by their region")
	p.a.region.store.Drop(session)
	return nil
}

// Apply implements agentloop.Store. It invalidates the cached buckets, as regional's syncedStore does.
func (p port) Apply(_ context.Context, incarnation string, asks []bucket.ApplyAsk) (done []quota.Applied, err error) {
	for i := range asks {
		p.a.enforcer.Forget(asks[i].Assignment.Key)
	}
	if err := p.reach(); err != nil {
		return nil, err
	}
	for _, ask := range asks {
		applied, refusal := p.a.region.apply(incarnation, ask)
		if refusal != nil {
			err = errors.Join(err, refusal)
			continue
		}
		done = append(done, applied)
	}
	return done, err
}

// apply applies one assignment, and tells the auditor.
func (r *region) apply(incarnation string, ask bucket.ApplyAsk) (quota.Applied, error) {
	w := r.w
	a := ask.Assignment
	before, _ := r.store.Read(a.Key)
	applied, err := r.store.Apply(r.time(), incarnation, ask)
	switch {
	case errors.Is(err, bucket.ErrSettling):
		w.count("assignments that waited for prefetched tokens")
	case err != nil:
		w.count("assignments that the store refused")
	default:
		if before.Session != a.Session || before.Epoch < a.Epoch {
			w.checkApplied(r, a)
			r.auditLease(a)
		}
		had := r.applied[a.Key]
		w.assigned(r.name, a, applied, had.Session == a.Session && had.Epoch == a.Epoch)
		r.applied[a.Key] = applied
	}
	return applied, err
}

// Config implements agentloop.RegionStore.
func (p port) Config(context.Context) (current, prev bucket.Adopted, err error) {
	if err := p.reach(); err != nil {
		return bucket.Adopted{}, bucket.Adopted{}, err
	}
	current, prev = p.a.region.store.Config()
	return current, prev, nil
}

// Adopt implements agentloop.RegionStore.
func (p port) Adopt(_ context.Context, incarnation string, version uint64, blob []byte) error {
	if err := p.reach(); err != nil {
		return err
	}
	r := p.a.region
	givenBack := version == p.a.record.Version && lease.HasLostRules(r.store.State(r.time()), version)
	err := r.store.Adopt(r.time(), incarnation, version, blob)
	if err == nil {
		r.w.count(either(givenBack, "rules given back to a store", "configurations adopted"))
	}
	return err
}
