package invoicecheck

// erasure tracks the deletion of a Buyer's data.
type erasure struct {
	// erasedAt is the time of the erasure, 0 before it.
	erasedAt int64
	// notInvoiced is the bookings less the invoices, and pending the refunds that waited for their charges, both just
	// before the erasure.
	notInvoiced, pending int64
}

// erasureRetention is how long the books remember an erasure.
const erasureRetention = 24 * 3600 * 1_000_000

// Erase records that the customer was erased, with all usage up to at. They send no further requests. Call it before
// the step's Export.
func (b *Buyer) Erase(at int64) {
	if b.erasedAt == 0 {
		b.notInvoiced = b.booked() - b.invoiced()
		b.pending = b.expired
		for _, s := range b.accounts {
			for _, refund := range s.Waiting {
				b.pending += refund.Tokens
			}
		}
	}
	b.erasedAt = at
}

// NoteCopied records an amount that the books have had only as a copy. An erasure deletes copies, so if the customer
// is erased, that amount may be in no booking.
func (b *Buyer) NoteCopied(amount int64) {
	if b.erasedAt != 0 {
		b.Lose(amount)
	}
}

// checkUpToErasure checks the invoices that an account had at its erasure. The books drop what is reported later, so
// that is added here, to make the sum comparable with the requests.
func (b *Buyer) checkUpToErasure() {
	b.checkSum("bookings", b.booked(), b.most)
	if !b.till.Undated {
		most := b.most + b.mostUnplaced() + b.pending
		b.checkSum("invoices up to the erasure and the later reports", b.booked()-b.notInvoiced, most)
	}
}

// IsErased reports whether the books must hold no data about the customer at now.
func (b *Buyer) IsErased(now int64) bool {
	return b.erasedAt != 0 && now < b.erasedAt+erasureRetention && b.IsChecked()
}

func (b *Buyer) checkErased(now int64, s *Statement) {
	hasAmounts := s.Running.Charged != 0 || s.Running.Unplaced != 0 || len(s.Closed) > 0
	if hasAmounts && b.IsErased(now) {
		b.fail("Erase", "they were erased at %v, and the export has %+v", Date(b.erasedAt), *s)
	}
}
