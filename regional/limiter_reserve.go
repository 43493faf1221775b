package regional

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// Reservation is the result of ReserveN: its tokens, or nothing.
//
// It differs from the Reservation of golang.org/x/time/rate, which takes future tokens and can give
// them back without a trace. Here nobody can take future tokens: a lease may shrink or end before
// they exist, and another region may be counting on them. And taken tokens come back only as a
// refund, by Settle. The bucket has refilled since they left. So after a refund more may be admitted
// soon than without the reservation, and the Bound holds for what is admitted minus what is given
// back. Code that acts only on a reservation that is OK, after its Delay, is right with both.
type Reservation struct {
	decision Decision
	cost     int
	settling *settling
}

// settling is what a reservation corrects, and lets it do so only once. Its copies share it.
type settling struct {
	done       atomic.Bool
	asker      *asker
	domain     string
	descriptor Descriptor
	charged    settle.Reservation
}

// reserve asks for req, whose one descriptor costs n.
func (a *asker) reserve(ctx context.Context, req Request, n int) (Reservation, error) {
	memory := &struct { // one allocation for both
		ctx      lingering
		statuses [1]enforce.Status
	}{ctx: lingering{caller: ctx}}
	r := Reservation{decision: Decision{Statuses: memory.statuses[:0]}, cost: n}
	req.Reserves = true
	err := a.askToTheEnd(&memory.ctx, req, &r.decision)
	if d := req.Descriptors[0]; err == nil && !r.decision.Over {
		r.settling = &settling{asker: a, domain: req.Domain, descriptor: Descriptor{Entries: slices.Clone(d.Entries), Override: d.Override}}
		r.settling.charged = settle.Reserve(&r.decision, a.agent.clock.Now())
	}
	return r, err
}

// InfDuration is the Delay of a reservation that can never be OK.
const InfDuration = time.Duration(math.MaxInt64)

// OK reports whether the tokens were taken. Act after Delay.
func (r Reservation) OK() bool { return r.settling != nil }

// Delay returns how long to hold the work back if the tokens were taken: 0 unless the limit is
// shaped. Otherwise it returns how long to wait before the next attempt, as far as this region can
// tell, or InfDuration if the cost can never fit.
func (r Reservation) Delay() time.Duration {
	switch {
	case r.OK():
		return r.decision.Delay
	case never(r.decision):
		return InfDuration
	}
	return max(r.decision.Retry, shortestPause)
}

// Decision returns the decision of the reservation, with the reasons.
func (r Reservation) Decision() Decision { return r.decision }

// Settle corrects the reserved cost to the actual one, once that is known. If it was too little,
// the rest is charged, down to the limit's max_debt below zero. If it was too much, the rest is
// given back, up to a full bucket. Settle(ctx, 0) gives everything back. Nothing is denied.
// Uncharged in the statuses of the decision says what could not be charged, or not be given back because
// Redis is away.
//
// It settles although ctx has ended, because work that was cancelled has tokens to give back. It changes
// nothing if nothing was charged, because shadow mode or a policy of allow has admitted the request.
//
// A reservation can be settled once, also if that fails: after an error of Agent.Decide it is
// unknown whether it was. The error can also be ErrArgument: the reservation is not OK, it was
// settled before, or actual is negative or too large.
func (r Reservation) Settle(ctx context.Context, actual int) (Decision, error) {
	if err := checkCost(actual); err != nil {
		return Decision{}, err
	}
	switch {
	case r.settling == nil:
		return Decision{}, fmt.Errorf("%w: nothing was reserved", ErrArgument)
	case !r.settling.done.CompareAndSwap(false, true):
		return Decision{}, fmt.Errorf("%w: the reservation was already settled", ErrArgument)
	}
	if !r.decision.Statuses[0].Charged() {
		return r.decision, nil
	}
	s := r.settling
	return s.asker.settlement(ctx, s.domain, []Descriptor{s.descriptor}, r.cost, actual, s.charged)
}

// settleEstimate is settlement for an estimate that may not have been charged.
func (a *asker) settleEstimate(ctx context.Context, domain string, descriptors []Descriptor, estimate, actual int) (Decision, error) {
	if err := cmp.Or(checkCost(estimate), checkCost(actual)); err != nil {
		return Decision{}, err
	}
	if waived := int(a.agent.waivers.use(domain, &descriptors[0], uint64(estimate))); actual < estimate {
		estimate = max(actual, estimate-waived)
	}
	return a.settlement(ctx, domain, descriptors, estimate, actual, settle.Reservation{})
}

// settlement corrects an estimate for one descriptor. Neither number is negative.
func (a *asker) settlement(
	ctx context.Context, domain string, descriptors []Descriptor, estimate, actual int, charged settle.Reservation,
) (Decision, error) {
	req, err := enforce.Settlement(Request{Domain: domain, Descriptors: descriptors}, uint64(estimate), uint64(actual))
	if err != nil {
		return Decision{}, fmt.Errorf("%w: %w", ErrArgument, err)
	}
	charged.Complete(&req)
	var d Decision
	err = a.ask(context.WithoutCancel(ctx), req, &d)
	return d, err
}

// Cancel says that the caller will not act. It gives nothing back: it returns how many requests stay
// charged, all of them if the reservation is OK, otherwise 0. Settle(ctx, 0) gives the tokens back.
func (r Reservation) Cancel() (charged int) {
	if r.OK() {
		return r.cost
	}
	return 0
}
