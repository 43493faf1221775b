package invoicecheck

import "slices"

const (
	// keptPeriods is the number of closed periods that the export retains of any account.
	keptPeriods = 3
	// keptUninvoiced is how long it retains a period with an amount, and an account that no rule counts.
	keptUninvoiced = 100 * 24 * 3600 * 1_000_000
)

// retention tracks the periods that age out of the export. Refunds of their charges may stay unplaced.
type retention struct {
	// latest is the latest charge timestamp. exported holds its value at each account's last statement.
	latest   int64
	exported map[string]int64
	// kept are the closed periods with charges that the export still has.
	kept []keptPeriod
	// goneUntil is the latest charge timestamp in the periods that aged out.
	goneUntil int64
	// refunds were booked at refundsAt, and have no excuse yet.
	refunds   []Charge
	refundsAt int64
}

type keptPeriod struct {
	account       string
	start, latest int64
}

func (r *retention) noteEntry(now int64, charge Charge) {
	if charge.Net >= 0 {
		r.latest = max(r.latest, charge.Made, charge.Latest)
		return
	}
	if now != r.refundsAt {
		r.refunds = nil
		r.refundsAt = now
	}
	r.refunds = append(r.refunds, charge)
}

func (r *retention) noteClosed(account string, p Period) {
	if p.Charged > 0 {
		r.kept = append(r.kept, keptPeriod{account, p.Start, r.exported[account]})
	}
}

// excuseOldRefunds lets this step's refunds stay unplaced if their charges may have aged out.
func (cust *Customer) excuseOldRefunds(now int64, account string, s *Statement) {
	if cust.exported == nil {
		cust.exported = map[string]int64{}
	}
	cust.exported[account] = cust.latest
	var kept []keptPeriod
	for _, p := range cust.kept {
		isShown := slices.ContainsFunc(s.Closed, func(shown Period) bool { return shown.Start == p.start })
		if p.account != account || isShown || cust.mostPeriodsAfter(p.start, now) <= keptPeriods {
			kept = append(kept, p)
		} else {
			cust.goneUntil = max(cust.goneUntil, p.latest)
		}
	}
	cust.kept = kept

	var others []Charge
	for _, refund := range cust.refunds {
		if now == cust.refundsAt && cust.chargedFor(refund) <= cust.goneUntil {
			cust.unplaceable -= refund.Net
		} else {
			others = append(others, refund)
		}
	}
	cust.refunds = others
}

// chargedFor returns the earliest time of a refund's charge. One without a reservation has its own time instead.
func (cust *Customer) chargedFor(refund Charge) int64 {
	for _, unnamed := range cust.unnamedRefunds {
		if unnamed.Made == refund.Made {
			return min(unnamed.Sent, unnamed.Charged, refund.Made)
		}
	}
	return refund.Made
}

// mostPeriodsAfter returns an upper bound on the periods begun after start: those seen in the export, plus one per day
// in case it was not read.
func (cust *Customer) mostPeriodsAfter(start, now int64) int64 {
	const day = 24 * 3600 * 1_000_000
	n := (now - start) / day
	for seen := range cust.starts {
		if seen > start {
			n++
		}
	}
	return n
}
