//go:build clients

package manual

// books are a company's own for one customer's running period. They share no code and no formula with quorate.
//
// A limit of N is the seats 1 to N, and imported tokens sit on the first ones. Every other token may take a free seat
// of the limit under which it was served, or of the period's limit. It takes the highest. A seated token is included.
type books struct {
	calls                     []servedCall
	imported, charged, credit int
}

// servedCall has the least that the customer is promised, and the most that doubt may give them. They differ if the
// call was refunded, or if the limit has changed while it ran.
type servedCall struct{ least, most tokens }

type tokens struct{ count, limit int }

// included returns the bounds of what the period includes.
func (b *books) included(periodLimit int) (least, most int) {
	var promised, possible []tokens
	for _, call := range b.calls {
		promised = append(promised, call.least)
		possible = append(possible, call.most)
	}
	return b.seat(promised, periodLimit), b.seat(possible, periodLimit)
}

func (b *books) seat(all []tokens, periodLimit int) (seated int) {
	highest := periodLimit
	for _, some := range all {
		highest = max(highest, some.limit)
	}
	isTaken := make([]bool, highest+1)
	for _, some := range all {
		standing := some.count
		for seat := max(some.limit, periodLimit); seat > b.imported && standing > 0; seat-- {
			if !isTaken[seat] {
				isTaken[seat] = true
				standing--
				seated++
			}
		}
	}
	return min(seated, b.charged)
}

// paid returns what the credit pays.
func (b *books) paid(included int) int { return min(b.charged-included, b.credit) }
