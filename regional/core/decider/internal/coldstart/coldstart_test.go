package coldstart

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestOneKeyTakesHalfOfTheFreeSlots(t *testing.T) {
	p, busy, other := NewWaitSlots(8), []quota.Key{"busy"}, []quota.Key{"other"}
	entered := 0
	for entered < 20 && p.Enter(busy) {
		entered++
	}
	if entered != 3 || !p.Enter(other) || p.free != 4 {
		t.Fatalf("have %d slots for one key and %d free, want 3, one for another key, and 4", entered, p.free)
	}
	for range entered {
		p.Leave(busy)
	}
	if p.Leave(other); p.free != 8 || len(p.waitFor) > 0 {
		t.Errorf("have %d free, and %v still counted as waiting", p.free, p.waitFor)
	}
}
