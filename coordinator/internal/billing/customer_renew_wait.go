package billing

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Exports print times in whole seconds, and invoices identify a period by its start. So the books let no renewal close
// a period in the second in which it began. A renewal that comes then waits for the next second, so that it takes
// effect. Two at once under different keys can still meet in one second, and then share one new period.

// commitMargin is how long before a period's regular end a renewal could be committed after it.
const commitMargin = quota.Second / 10

// lockRenewals waits until no other renewal of the customer is in progress.
func (s *Service) lockRenewals(ctx context.Context, customer quota.Key) (unlock func(), err error) {
	done := make(chan struct{})
	for {
		other, busy := s.renewals.LoadOrStore(customer, done)
		if !busy {
			break
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return func() {
		s.renewals.Delete(customer)
		close(done)
	}, nil
}

// awaitFreeSecond waits out a second in which a period of an account to renew begins.
func (s *Service) awaitFreeSecond(ctx context.Context, sp *spread) error {
	now, err := s.leader.Now(ctx)
	if err != nil {
		return err
	}
	var wait quota.Micros
	err = s.leader.Peek(func(v View) {
		for _, u := range sp.renewable(v) {
			wait = max(wait, untilSecondAfter(u.Window.Start, now), untilSecondAfter(u.Window.End, now))
		}
	})
	if err != nil || wait == 0 {
		return err
	}
	select {
	case <-time.After(wait.Duration()):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// renewable returns the accounts whose periods a renewal may close.
func (sp *spread) renewable(v View) []budget.Usage {
	all := []budget.Usage{sp.found.Usage(v)}
	if !sp.isNamed && sp.found.terms.SharesPeriods() {
		all, _ = accountsOf(v, sp.found, sp.dated)
	}
	for _, meter := range sp.found.meters {
		all = append(all, meter.Usage(v))
	}
	return all
}

// untilSecondAfter returns the time until the second of a boundary is over, or 0 if that second is not imminent.
func untilSecondAfter(boundary, now quota.Micros) quota.Micros {
	second := boundary - boundary%quota.Second
	if now < second-commitMargin {
		return 0
	}
	return max(0, second+quota.Second-now)
}
