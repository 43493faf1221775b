//go:build clients

package manual

import "github.com/quorate/quorate/sim/check/bookkeeper"

// books are a company's own for one customer's running period. They share no code with quorate's.
type books struct {
	calls                     []servedCall
	imported, charged, credit int
	// mayBeLate is the cost of the calls that began in the period before. If their region has been unavailable lately,
	// what that period had left can include them, which is at most leftBefore.
	mayBeLate, leftBefore int
	// outlasting are those of them whose plan was larger than the customer's when they were settled.
	outlasting []reservation
}

// servedCall has the least that the customer is promised, and the most that doubt may give them. They differ if the
// call was refunded, or if the limit has changed while it ran.
type servedCall struct{ least, most tokens }

type tokens struct{ count, limit int }

// included returns the bounds of what the period includes. outlasting is the cost that only the period before can.
func (b *books) included(periodLimit, outlasting int) (least, most int) {
	var promised, possible []tokens
	for _, call := range b.calls {
		promised = append(promised, call.least)
		possible = append(possible, call.most)
	}
	own := b.charged - outlasting
	most = min(b.charged, min(own, b.seat(possible, periodLimit))+min(b.mayBeLate, b.leftBefore))
	return min(own, b.seat(promised, periodLimit)), most
}

func (b *books) seat(all []tokens, periodLimit int) (seated int) {
	seats := bookkeeper.Seats{Imported: int64(b.imported)}
	for _, some := range all {
		seats.Serve(int64(some.count), int64(some.limit))
	}
	return min(int(seats.Entitlement(int64(periodLimit))), b.charged)
}

// paid returns what the credit pays.
func (b *books) paid(included int) int { return min(b.charged-included, b.credit) }
