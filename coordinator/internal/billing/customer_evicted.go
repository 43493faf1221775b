package billing

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// invoicingWindow is how long a closed period may remain uninvoiced, assuming monthly exports.
const invoicingWindow = 35 * 24 * 3600 * quota.Second

// commitRenewal commits a renewal. An account retains only a few closed periods, so a renewal can evict one that has
// not been invoiced yet. Such periods are returned in the response and written to the audit log.
func (s *Service) commitRenewal(
	ctx context.Context, found foundCustomer, reason string, c budget.Change,
) (*quoratev1.CustomerChange, error) {
	accounts := append([]Budget{found.Budget}, found.meters...)
	before := make([]budget.Usage, len(accounts))
	var absences budget.Absences
	err := s.leader.Peek(func(v View) {
		for i, account := range accounts {
			before[i] = account.Usage(v)
		}
		absences = slices.Clone(v.Ledger.Books().Absences())
	})
	if err != nil {
		return nil, err
	}
	resp, err := s.changeOne(ctx, found, reason, unconditional(c))
	if !resp.GetChanged() {
		return resp, err
	}

	for i, account := range accounts {
		for _, p := range s.evictedPeriods(account, &before[i]) {
			what := fmt.Sprintf("the period from %s to %s (charged %s, from the balance %s)",
				formatUTC(p.Start), formatUTC(p.End), p.Charged, p.Paid)
			s.leader.Log(ctx, string(account.Key)+": evict "+what, "done", nil)
			period := customerPeriod(p, &before[i].Customer, absences)
			if account.Key == found.Key {
				resp.EvictedPeriods = append(resp.EvictedPeriods, period)
			} else {
				meter := decodeKey(account.Key).budget
				what += " of the meter " + meter
				resp.EvictedMeterPeriods = append(resp.EvictedMeterPeriods, &quoratev1.MeterPeriod{Budget: meter, Period: period})
			}
			resp.Warnings = append(resp.Warnings, fmt.Sprintf("exports no longer include %s, because a customer keeps only %d "+
				"closed periods; invoice it now, unless you have exported it", what, budget.KeptPeriods))
		}
	}
	return resp, nil
}

// evictedPeriods returns the periods evicted since the snapshot before that may not have been invoiced yet.
func (s *Service) evictedPeriods(account Budget, before *budget.Usage) (all []budget.Period) {
	now := unixTime()
	current := before.Period() // concurrent renewals can evict this one too
	current.End = now
	known := append(slices.Clone(before.Customer.Closed), current)
	var kept []budget.Period
	if err := s.leader.Peek(func(v View) { kept = account.Usage(v).Customer.Closed }); err != nil {
		kept = known[max(0, len(known)-budget.KeptPeriods):] // the leader has changed since the commit
	}
	for _, p := range known {
		evicted := len(kept) == budget.KeptPeriods && p.Start < kept[0].Start
		if !evicted || !mayAwaitInvoice(p, &before.Customer, now) {
			continue
		}
		p.End = min(p.End, kept[0].Start)
		all = append(all, p)
	}
	return all
}

// mayAwaitInvoice reports whether a period has closed recently, with something to invoice.
func mayAwaitInvoice(p budget.Period, c *budget.Customer, now quota.Micros) bool {
	return now-p.End <= invoicingWindow && hasAmounts(p, c)
}
