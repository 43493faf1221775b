package invoicecheck

import "slices"

// A lowered limit holds in a region from when it has the answer to a report of that customer which was booked since.
// The customer keeps what they have used by then, so their ceiling is the higher of their limit and their use.

// Moment is a place in the history of a customer's ceilings. Its zero value is the beginning.
type Moment int

// Now returns the present moment.
func (b *Buyer) Now() Moment { return Moment(max(0, len(b.ceilings)-1)) }

// noteCeiling notes the ceiling that the export has.
func (b *Buyer) noteCeiling() {
	var ceiling int64
	hadOwn := b.hasOwn
	b.hasOwn = false
	for _, s := range b.accounts {
		ceiling = max(ceiling, s.Running.Limit, s.Used)
		b.hasOwn = b.hasOwn || !s.ByPlan && s.HasRecord
	}
	getsOwn := b.hasOwn && !hadOwn
	if getsOwn || len(b.ceilings) == 0 || b.ceilings[b.Now()] != ceiling {
		b.ceilings = append(b.ceilings, ceiling)
	}
	if getsOwn {
		b.ownSince = b.Now()
	}
}

// GotOwnLimitAfter reports whether the customer has got a limit of their own after some moment.
func (b *Buyer) GotOwnLimitAfter(checked Moment) bool { return b.ownSince > checked }

// notePlan notes the limit that a request names. It can count before the export has it, unless the customer has their
// own.
func (b *Buyer) notePlan(limit int64) {
	if b.hasOwn {
		return
	}
	b.ceilings = append(b.ceilings, limit)
	b.noteCeiling()
}

// limitSince returns the highest limit under which an allowance can be spent that the books have checked at a moment.
func (b *Buyer) limitSince(checked Moment) int64 {
	return min(b.peak, slices.Max(b.ceilings[checked:]))
}

// IsLoweredSince reports whether the customer's limit is lower than it has been since some moment.
func (b *Buyer) IsLoweredSince(checked Moment) bool {
	return b.limitSince(b.Now()) < b.limitSince(checked)
}
