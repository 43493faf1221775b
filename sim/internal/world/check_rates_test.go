package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

func TestAChargeTakesOnlyTheFreeSlotsOfAWindowFromTheLimit(t *testing.T) {
	c := bucket.Charge{Tokens: quota.Whole(3), Standing: bucket.Standing{Sliding: true}}
	if have := tokensConsumed(c, quota.Token, -2*quota.Token); have != quota.Token {
		t.Errorf("have %v, want the one slot that was free", have)
	}
}
