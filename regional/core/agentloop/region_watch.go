package agentloop

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

const (
	// watchEvery is the polling interval. It bounds how late an idle agent learns that the store is unavailable, or that
	// another agent has adopted a configuration.
	watchEvery = time.Second
	// watchSoon replaces watchEvery before there are rules, and while the store does not answer or
	// has debts to be charged.
	watchSoon = 200 * time.Millisecond
)

// watch schedules the polling of the store, by which an agent notices outages, recoveries and new rules without a
// request. Whoever sets a flag calls Wake.
type watch struct {
	// refreshAt is the time of the next poll, on the clock of decisions. Only Watch uses it.
	refreshAt time.Duration
	// refreshDue says that the store has a newer configuration than decisions, or has debts to be charged.
	refreshDue atomic.Bool
	// chargeDue says that the store has answered and has debts to be charged.
	chargeDue atomic.Bool
	// failure points to the error of the last poll, if that has found the store unavailable.
	failure atomic.Pointer[error]
}

// RefreshSoon makes Watch read the state now. It never blocks.
func (r *Region) RefreshSoon() {
	r.watch.refreshDue.Store(true)
	r.cfg.Wake()
}

// Watch polls the store if that is due, and charges it with the debts: what was admitted from memory during an outage.
// It returns when to call it again, unless Wake asks for it sooner. A store that has not answered when ctx ends counts
// as unavailable. An error says why debts are not charged yet; they are retried.
func (r *Region) Watch(ctx context.Context) (wait time.Duration, err error) {
	switch w := &r.watch; {
	case w.refreshDue.Swap(false) || r.cfg.Now() >= w.refreshAt:
		wait, err = r.poll(ctx)
		w.refreshAt = r.cfg.Now() + wait
	case w.chargeDue.Swap(false):
		err = r.chargeDebts(ctx)
	}
	if r.watch.chargeDue.Load() {
		return 0, err
	}
	return max(0, r.watch.refreshAt-r.cfg.Now()), err
}

// poll refreshes the view and charges debts, or tells the enforcer that the store is unavailable. It returns the time
// until the next poll.
func (r *Region) poll(ctx context.Context) (wait time.Duration, err error) {
	e, asked := r.cfg.Enforcer, r.cfg.Now()
	why := r.refresh(ctx, r.pollReader())
	if errors.Is(why, enforce.ErrStoreDown) || ctx.Err() != nil {
		r.watch.failure.Store(&why)
		r.leaseLeft.Store(0)
		e.Lost(asked, r.cfg.Now()-asked)
		if errors.Is(why, ErrFenced) {
			e.Fenced()
		}
		return watchSoon, nil //nolint:nilerr // PollFailure reports it
	}
	r.watch.failure.Store(nil)
	err = r.chargeDebts(ctx)
	if e.Adoption() == nil || e.Owing() > 0 {
		return watchSoon, err
	}
	return watchEvery, err
}

// PollFailure returns the error of the last poll if the store has not answered since, and otherwise nil.
func (r *Region) PollFailure() error {
	why := r.watch.failure.Load()
	if why == nil {
		return nil
	}
	if _, _, down := r.cfg.Enforcer.Away(); !down {
		return nil
	}
	return *why
}

// pollReader returns how a poll reads the state. Only a full reading may end an outage.
func (r *Region) pollReader() stateReader {
	if _, _, down := r.cfg.Enforcer.Away(); down || r.cfg.Enforcer.Owing() > 0 {
		return r.cfg.Store.State
	}
	return r.cfg.Store.Probe
}

// chargeDebts charges the store, which has answered, with its debts.
func (r *Region) chargeDebts(ctx context.Context) error {
	// In a new incarnation the debts wait until its configuration is adopted.
	if err := r.cfg.Enforcer.Settle(ctx); !errors.Is(err, enforce.ErrStale) {
		return err
	}
	return nil
}
