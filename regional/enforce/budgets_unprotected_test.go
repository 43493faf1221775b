package enforce

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestNoRefundIsRecoveredWithoutItsReservation(t *testing.T) {
	w := newWorldOf(t, quota.NewestVersion, `domain: api
descriptors:
  - key: org
    rate_limits:
      - {name: plan, unit: month, requests_per_unit: 900000, quota: {algorithm: fixed_window, enforcement: local_first}}
      - {name: all, unit: month, quota: {meter: true}}
`)
	w.decide(50_000, d("org=a"))
	w.wantCounted("api|org=a#plan", 50_000)

	// Each call makes four copies, and reservations get none beyond 4,096.
	const protectedCalls = 1024
	early := w.reserve(400, 1, d("org=a"))
	alsoEarly := w.reserve(400, 1, d("org=a"))
	for range protectedCalls + 100 {
		w.now += time.Microsecond
		w.mustAdmit(w.reserve(400, 1, d("org=a")))
	}
	w.mustAdmit(early) // these refunds still get copies
	w.mustAdmit(alsoEarly)

	w.lines = budget.Lines{}
	for range 5 {
		w.now += 2 * time.Second
		w.clerk.Nudge(budget.All)
		w.book()
	}
	w.wantCounted("api|org=a#plan", 50_000+protectedCalls+1)
	w.wantCounted("api|org=a#all", 50_000+protectedCalls+1)
}
