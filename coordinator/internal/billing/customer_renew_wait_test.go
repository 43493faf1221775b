package billing

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARenewalWaitsOnlyAroundABoundary(t *testing.T) {
	const millisecond = quota.Second / 1000
	for _, c := range []struct{ boundary, now, want quota.Micros }{ // in milliseconds
		{0, 60_000, 0}, // a period without a start
		{60_300, 60_400, 600},
		{60_300, 60_999, 1},
		{60_300, 61_000, 0},
		{60_000, 59_899, 0},
		{60_000, 59_950, 1050},
		{60_000, 60_000, 1000},
	} {
		have := untilSecondAfter(c.boundary*millisecond, c.now*millisecond)
		if have != c.want*millisecond {
			t.Errorf("%+v: have %v", c, have.Duration())
		}
	}
}
