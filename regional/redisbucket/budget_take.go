package redisbucket

import (
	"context"
	"errors"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// Take implements usage.Store. It checks and charges budgets through Store.Take, without rate limits and with the
// longer timeout (Patient). A Redis Cluster charges one partition after another, so if a later one denies the request,
// the earlier charges (Strays) are refunded here.
func (b *budgetStore) Take(ctx context.Context, asks []usage.Check) ([]usage.Verdict, error) {
	if len(asks) == 0 {
		return []usage.Verdict{}, nil
	}
	res, err := b.s.Take(ctx, enforce.Take{Budgets: asks, Patient: true})
	if err != nil {
		return nil, err
	}
	for _, s := range res.Strays { // one partition of a cluster has denied what others had charged
		err = errors.Join(err, b.refund(ctx, s))
	}
	return res.Budgets, err
}

// refund reverses what a denied request has charged in one partition. A failure is not retried.
func (b *budgetStore) refund(ctx context.Context, s allowance.Stray) error {
	net, err := s.Charged(ctx)
	if err != nil {
		return err
	}
	var refunds []usage.Check
	for i, tokens := range net {
		a := &s.Checks[i]
		refunds = append(refunds, usage.Check{
			Key: a.Key, Class: a.Class, Cost: -tokens, Treatment: usage.Uncapped, Made: a.Made,
		})
	}
	_, err = b.s.Take(ctx, enforce.Take{Budgets: refunds, Patient: true})
	return err
}
