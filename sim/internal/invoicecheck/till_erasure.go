package invoicecheck

// erasure is what a Buyer knows of their end.
type erasure struct {
	// erasedAt is the time of the erasure, 0 before it.
	erasedAt int64
}

// erasedFor is how long the books remember an erasure.
const erasedFor = 24 * 3600 * 1_000_000

// Erase tells that the customer is erased with all that was served until some time. They send no further request.
func (b *Buyer) Erase(at int64) { b.erasedAt = at }

// IsErased reports whether the books must have nothing of the customer at some time.
func (b *Buyer) IsErased(now int64) bool {
	return b.erasedAt != 0 && now < b.erasedAt+erasedFor && b.IsChecked()
}

func (b *Buyer) checkErased(now int64, s *Statement) {
	hasAmounts := s.Running.Charged != 0 || s.Running.Unplaced != 0 || len(s.Closed) > 0
	if hasAmounts && b.IsErased(now) {
		b.fail("Erase", "they were erased at %d, and the export has %+v", b.erasedAt, *s)
	}
}
