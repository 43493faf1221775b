package enforce

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
)

// This file serves the cluster versions 5 and 6, whose entries have no times. There a refund frees room in the region
// at once. That is wrong if its reservation belongs to a period that has closed. So such a refund is reported under
// budget.LateKey, and the books make a correction of it.

// isDatedRefund reports whether an item gives back a part of a reservation whose period may have closed.
func (t *task) isDatedRefund(it *item) bool {
	return it.budget && it.ask.Cost < 0 && it.limit.InFixedWindows()
}

// assumeLateRefundsV6 takes the refunds of a reservation for late, until dateRefundsV6 knows better. The books count a
// late one rightly in any case: it only frees its room a round later.
func (t *task) assumeLateRefundsV6() {
	if t.req.Reserved == 0 || t.snap.Cluster < quota.InvoiceVersion || t.hasTimes() {
		return
	}
	for i := range t.items {
		if it := &t.items[i]; t.isDatedRefund(it) {
			it.account.reserved = t.req.Reserved
		}
	}
}

// dateRefundsV6 looks up the periods of the customers who get a refund for a reservation. After an error the refunds
// stay late.
func (t *task) dateRefundsV6(ctx context.Context) {
	if t.req.Reserved == 0 {
		return
	}
	var looks step
	for i := range t.items {
		if it := &t.items[i]; t.isDatedRefund(it) && it.account.reserved != 0 {
			it.account.reserved = 0
			looks.addLook(it)
		}
	}
	if len(looks.items) == 0 {
		return
	}
	_, err := t.send(ctx, &looks)
	for _, it := range looks.items {
		if err != nil || t.req.Reserved < it.account.periodStart(it.question) {
			it.account.reserved = t.req.Reserved
		}
	}
}

// periodStart returns when the customer's running period has begun, as far as the region knows.
func (ac *account) periodStart(asked *question) quota.Micros {
	running := ac.withTerms(asked).window
	if running == ac.Terms.Period {
		return running.Start
	}
	return max(running.Start, ac.Terms.Period.End) // the terms may be those of the period before
}
