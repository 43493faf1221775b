package bookcheck

import "github.com/quorate/quorate/coordinator/quota"

// lostAllowance returns how much allowance the lost charges of a key have occupied, summed over the region's faults.
//
// That can be less than their sum. A store with an allowance of 10 may admit 10, refund 10 and admit 10 again before it
// reports. If it then loses its data, both charges are gone, while the refund is booked from its copy. The charges have
// occupied 10.
func (s *Store) lostAllowance(h *history, gone []*charge) (sum quota.Tokens) {
	isGone := map[*charge]bool{}
	for _, ch := range gone {
		isGone[ch] = true
	}
	usage := make([]lostUsage, s.faults+1)
	for _, ch := range h.charges {
		switch {
		case ch.region != s.region:
		case ch.recovered && ch.net < 0:
			usage[ch.faults].refund(-ch.net)
		case ch.recovered || isGone[ch] && ch.net > 0:
			usage[ch.faults].charge(ch)
		}
	}
	for _, u := range usage {
		sum += u.peak
	}
	return sum
}

// lostUsage replays the lost writes that a store executed between two faults.
type lostUsage struct {
	// checked is the usage that had to fit the allowance and is never booked. peak is its highest value.
	checked, peak quota.Tokens
	// other is the remaining usage, such as late costs and recovered reservations.
	other quota.Tokens
}

func (u *lostUsage) charge(ch *charge) {
	u.checked += ch.checked
	u.other += ch.net - ch.checked
	u.peak = max(u.peak, u.checked)
}

// refund takes from other first, so that the refund of a reservation excuses no further loss. As in the store, an
// excess over the usage frees nothing.
func (u *lostUsage) refund(amount quota.Tokens) {
	ofOther := min(amount, u.other)
	u.other -= ofOther
	u.checked = max(0, u.checked-(amount-ofOther))
}
