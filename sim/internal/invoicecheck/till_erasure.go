package invoicecheck

// erasure tracks the deletion of a Buyer's data.
type erasure struct {
	// erasedAt is the time of the erasure, 0 before it.
	erasedAt int64
}

// erasureRetention is how long the books remember an erasure.
const erasureRetention = 24 * 3600 * 1_000_000

// Erase records that the customer was erased, with all usage up to at. They send no further requests.
func (b *Buyer) Erase(at int64) { b.erasedAt = at }

// IsErased reports whether the books must hold no data about the customer at now.
func (b *Buyer) IsErased(now int64) bool {
	return b.erasedAt != 0 && now < b.erasedAt+erasureRetention && b.IsChecked()
}

func (b *Buyer) checkErased(now int64, s *Statement) {
	hasAmounts := s.Running.Charged != 0 || s.Running.Unplaced != 0 || len(s.Closed) > 0
	if hasAmounts && b.IsErased(now) {
		b.fail("Erase", "they were erased at %d, and the export has %+v", b.erasedAt, *s)
	}
}
