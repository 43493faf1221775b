package limitview

import (
	"testing"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestALeaseWithoutARateIsNoWindow(t *testing.T) {
	const hour, token = 3_600_000, show.Tokens(quota.Token)
	h := holder{HoldsLease: true, Lease: show.Capacity{PeriodMS: hour, Burst: 69 * token}}
	for want, limit := range map[string]show.Capacity{
		"burst 69":           {Rate: 100 * token, PeriodMS: hour, Burst: 100 * token},
		"69 per window of h": {PeriodMS: hour, Burst: 100 * token},
	} {
		if have := h.lease(limit); have != want {
			t.Errorf("a lease of %v: have %q, want %q", limit, have, want)
		}
	}
}
