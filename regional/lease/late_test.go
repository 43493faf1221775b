package lease

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALateConfigurationBeginsWithoutTokens(t *testing.T) {
	r := newRegion(t, true)
	for _, version := range []uint64{5, 6} {
		c := config(version, doc(100, 100, 0.2, 1))
		c.Late = r.cur == nil
		r.adopt(c, r.cur)
		if now, later := r.level(0), r.level(quota.Second); now != 0 || later != 10*quota.Token {
			t.Errorf("configuration %d: have %v tokens, and %v a second later; want 0 and 10", version, now, later)
		}
	}
}
