package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// NearlyFull reports whether Charged has reached 80 % of quota.MaxTokens, at which it stops growing.
func (p Period) NearlyFull() bool { return p.Charged >= quota.MaxTokens/5*4 }

// Full reports whether further charges are missing from Charged.
func (p Period) Full() bool { return p.Charged >= quota.MaxTokens }

// NearlyFull returns the accounts whose running period is nearly full, ordered by key.
func (b *Books) NearlyFull() (all []Usage) {
	for _, k := range slices.Sorted(maps.Keys(b.tally.nearlyFull)) {
		if u := b.Usage(k); u.Period().NearlyFull() { // its period may have ended since the last change
			all = append(all, u)
		}
	}
	return all
}

func (t *tally) countNearlyFull(a *account, sign int) {
	switch {
	case !a.period.NearlyFull():
	case sign < 0:
		delete(t.nearlyFull, a.key)
	case t.nearlyFull == nil:
		t.nearlyFull = map[quota.Key]bool{a.key: true}
	default:
		t.nearlyFull[a.key] = true
	}
}
