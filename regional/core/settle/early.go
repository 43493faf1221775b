package settle

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// While the store is down, an agent charges rate limits to small buckets in its memory, and refunds must not wait for
// the store. Take a limit on failed logins, which charges each login and refunds the correct ones: all would count as
// failures. So the agent that has charged refunds early, without asking the store. The rest of the settlement is
// deferred as usual. If another attempt wins the mark, that one applies all of it, and the early refund is reversed.
//
// Budgets only get a temporary offset, which counts for admission and is never billed. Whichever agent receives the
// settlement grants it: behind a load balancer, each gets about as many refunds as it has admitted estimates.

// refundOffset is the refund of a deferred attempt to one budget.
type refundOffset struct {
	key    quota.Key
	amount quota.Tokens
}

// chargeGrace is how long a refund waits for the agent that has charged the estimate to notice that the store has
// recovered.
const chargeGrace = 2 * quota.Second

// mayHaveCharged reports whether the estimate of a settlement may be in this agent's memory. Without a reservation,
// nothing says where it is.
func (s *Settler) mayHaveCharged(req *enforce.Request) bool {
	return req.Reserved == 0 || req.ChargedBy != "" && req.ChargedBy == s.cfg.Agent
}

// refundEarly refunds a deferred attempt in memory, unless one with its id has. The caller holds the lock.
func (s *Settler) refundEarly(a *attempt) {
	name := a.mark.Name
	if s.refunded[name] != nil || !a.arrivedHere() {
		return
	}
	if a.chargedHere && s.cfg.RefundRates != nil && s.cfg.RefundRates(a.req) {
		a.req.RatesRefunded = true
		s.refunded[name] = a
	}
	if s.cfg.CreditRefund == nil || a.req.ChargedBy == "" { // only an estimate in some agent's memory is offset
		return
	}
	for _, account := range a.req.Accounts {
		if d := a.req.Descriptors[account.Descriptor]; d.Refund && !account.Final {
			amount := quota.Whole(*d.Hits) / quota.Tokens(max(1, account.Hits))
			s.cfg.CreditRefund(account.Key, amount)
			a.offsets = append(a.offsets, refundOffset{account.Key, amount})
			s.refunded[name] = a
		}
	}
}

// withdrawOffsets removes the temporary offsets of an attempt that has ended.
func (s *Settler) withdrawOffsets(a *attempt) {
	for _, offset := range a.offsets {
		s.cfg.CreditRefund(offset.key, -offset.amount)
	}
}

// repeatsEarlyRefund reports whether the same settlement waits here, and has refunded early.
func (s *Settler) repeatsEarlyRefund(a *attempt) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	first := s.refunded[a.mark.Name]
	return first != nil && a.mark.outcomeOf(first.mark.Value) != different
}

// reverseEarlyRefund charges again what this agent has refunded early to rate limits, for an attempt that has lost the
// mark.
func (s *Settler) reverseEarlyRefund(ctx context.Context, a *attempt) error {
	if !a.req.RatesRefunded || !a.arrivedHere() {
		return nil
	}
	charge := a.req
	charge.Accounts = []enforce.Account{} // no budgets
	charge.Descriptors = slices.DeleteFunc(slices.Clone(charge.Descriptors), func(d enforce.Descriptor) bool {
		return !d.Refund
	})
	for i := range charge.Descriptors {
		charge.Descriptors[i].Refund = false
	}
	_, err := s.cfg.Apply(context.WithoutCancel(ctx), charge)
	return err
}

// awaitsCharge reports whether a deferred attempt must still wait, because its estimate may not have gone
// from another agent's memory to the store yet. A refund that came first would be lost on a full bucket.
func (s *Settler) awaitsCharge(a *attempt) bool {
	isRefund := func(d enforce.Descriptor) bool { return d.Refund }
	if a.req.ChargedBy == "" || a.req.ChargedBy == s.cfg.Agent || !slices.ContainsFunc(a.req.Descriptors, isRefund) {
		return false
	}
	if a.notBefore == 0 {
		if s.cfg.StoreIsDown() {
			return true
		}
		a.notBefore = s.cfg.Now() + chargeGrace
	}
	return s.cfg.Now() < a.notBefore
}
