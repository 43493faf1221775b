package billing

import (
	"context"
	"math"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxIDBytes limits the length of a top-up or renewal id. Up to a million records store several each.
const maxIDBytes = 128

// checkID validates the idempotency key of a top-up or a renewal.
func checkID(what, id string) error {
	if id == "" || len(id) > maxIDBytes || id != OneLine(id) {
		return invalidf("a %s needs an id of 1 to %d printable bytes with no surrounding whitespace, like order-17; "+
			"it makes the %[1]s idempotent", what, maxIDBytes)
	}
	return nil
}

// amountOf converts a number of requests to tokens. Fractions must be a multiple of one hit of the limit.
func amountOf(what string, n float64, l *rules.Limit) (quota.Tokens, error) {
	if !(math.Abs(n) <= float64(quota.MaxWhole)) { // also rejects NaN
		return 0, invalidf("the %s is %v, but must be at most %d; %s", what, n, quota.MaxWhole, quota.LargerUnits)
	}
	exact := n * float64(quota.Token)
	amount := quota.Tokens(math.Round(exact))
	hit := l.Cost(quota.Token)
	switch {
	case amount%hit == 0 && requests(amount) == n:
		return amount, nil
	case hit == quota.Token:
		return 0, invalidf("the %s is %v, but the budget counts whole numbers; decimals need `hits_per_request` in its rule",
			what, n)
	}
	return 0, invalidf("the %s is %v, but the budget counts in steps of %s, as set by its `hits_per_request`", what, n,
		hit)
}

// TopUpCustomer implements quoratev1.CustomersServer.
func (s *Service) TopUpCustomer(
	ctx context.Context, req *quoratev1.TopUpCustomerRequest,
) (*quoratev1.CustomerChange, error) {
	found, err := s.find(req.GetDomain(), req)
	c := budget.Change{Key: found.Key, Version: req.IfVersion, ID: req.GetId()}
	if err == nil {
		c.TopUp, err = topUpOf(req, found.terms)
	}
	if err != nil {
		return nil, s.reject(ctx, req.GetDomain(), "top up a customer", err)
	}
	if c.TopUp < 0 { // flush first, so that tokens already spent are not deducted
		if err := s.leader.Flush(ctx, found.shards()); err != nil {
			return nil, err
		}
	}
	return s.changeOne(ctx, found, req.GetReason(), unconditional(c))
}

func topUpOf(req *quoratev1.TopUpCustomerRequest, l *rules.Limit) (quota.Tokens, error) {
	if err := checkID("top-up", req.GetId()); err != nil {
		return 0, err
	}
	switch n := req.GetAmount(); {
	case l.IsMeter() && (n > 0 || req.GetDecimalAmount() > 0):
		return 0, errMeter
	case req.GetDecimalAmount() != 0 && n != 0:
		return 0, invalidf("specify `amount` or `decimal_amount`, not both")
	case req.GetDecimalAmount() != 0:
		return amountOf("amount", req.GetDecimalAmount(), l)
	case n < -quota.MaxWhole || n > quota.MaxWhole:
		return 0, invalidf("the amount is %d, but must be at most %d; %s", n, quota.MaxWhole, quota.LargerUnits)
	case n == 0:
		return 0, invalidf("the amount is %d; specify 1 to %d, or a negative number to deduct that much", n,
			quota.MaxWhole)
	}
	return quota.Tokens(req.GetAmount()) * quota.Token, nil
}

// reportShortfall adds to resp the amount that a negative top-up could not deduct. A retry gets the same result.
func reportShortfall(resp *quoratev1.CustomerChange, customer *budget.Customer, c budget.Change) {
	t, found := customer.TopUp(c.ID)
	if !found || t.Missing == 0 {
		return
	}
	resp.Missing = requests(t.Missing)
	taken := -t.Tokens - t.Missing
	resp.Warnings = append(resp.Warnings,
		"the balance had only "+taken.String()+" to take back, so "+t.Missing.String()+" are missing")
}
