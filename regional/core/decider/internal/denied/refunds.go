package denied

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// RefundWithin is how long the refund of a denied request may take. Envoy sends it as soon as it has sent the 429.
const RefundWithin = 2 * time.Second

// Refunds has what each key was recently denied without a charge, so that a refund of it returns nothing. It is safe
// for concurrent use, and the zero value is empty. Each now is from a monotonic clock.
type Refunds struct{ table table }

// Add records a denied cost that was not charged.
func (f *Refunds) Add(now time.Duration, k quota.Key, cost quota.Tokens) {
	f.table.update(now, k, func(r record) record {
		r.until = now + RefundWithin
		r.cost = min(r.cost+cost, quota.MaxTokens)
		return r
	})
}

// Uncharged returns the sum of a key's denied costs that no refund has met yet.
func (f *Refunds) Uncharged(now time.Duration, k quota.Key) quota.Tokens {
	return f.table.find(now, k).cost
}

// Refund records that a refund has met so much of Uncharged.
func (f *Refunds) Refund(now time.Duration, k quota.Key, met quota.Tokens) {
	f.table.update(now, k, func(r record) record {
		r.cost = max(0, r.cost-met)
		r.refunds++
		return r
	})
}

// Decline records a refund of 0. A gateway that refunds only failed calls ends each denied request with that, and its
// real refunds must not meet these denials. So they are dropped, unless the key's denials do get their refunds.
func (f *Refunds) Decline(now time.Duration, k quota.Key) {
	if !f.table.inUse.Load() {
		return
	}
	f.table.update(now, k, func(r record) record {
		if r.refunds == 0 {
			return record{}
		}
		r.refunds--
		return r
	})
}
