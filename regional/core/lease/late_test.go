package lease

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestSharesBeginEmptyAfterAConfigurationThatTheLedgerDoesNotKnow(t *testing.T) {
	rules := doc(100, 100, 0.2, 1)
	for _, tt := range []struct {
		reason    string
		stored    uint64
		accounted []uint64
		want      uint64
	}{
		{"the ledger knows it", 3, []uint64{3, 5}, 10},
		{"it is an offer that was not confirmed", 4, []uint64{3, 4, 5}, 10},
		{"the region has missed its removal", 3, []uint64{5}, 0},
		{"it was removed before it had any rules", 0, []uint64{5}, 0},
		{"the offer has no list", 3, nil, 10},
		{"the first offer has no list", 0, nil, 10},
	} {
		r := newRegion(t, true)
		if tt.stored > 0 {
			r.adopt(config(tt.stored, rules), nil)
		}
		r.now += 60 * quota.Second
		offer := config(5, rules)
		offer.Accounted = tt.accounted
		next := config(6, rules)
		next.Accounted = []uint64{5, 6}
		for _, c := range []quota.Config{offer, next} {
			r.adopt(c, r.cur)
			if now, later := r.level(0), r.level(quota.Second); now != quota.Whole(tt.want) || later != 10*quota.Token {
				t.Errorf("%s: configuration %d has %v tokens, and %v a second later; want %d and 10",
					tt.reason, c.Version, now, later, tt.want)
			}
		}
	}
}
