package demand

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestACostThatAnotherLimitDeniesKeepsItsRoomForAWhile(t *testing.T) {
	cost := quota.Whole(20)
	heldUp := Observation{Key: "k", Cost: cost, Enough: true, Level: cost, Burst: cost}
	tracker := New(Config{})
	tracker.Observe(heldUp)
	if have := tracker.Collect(0); len(have) > 0 {
		t.Errorf("a key that has decided nothing reports %+v", have)
	}
	tracker.Observe(Observation{Key: "k", Cost: cost, Burst: cost})
	tracker.Collect(0)
	for now := quota.Second; now < 2*roomLife; now += quota.Second {
		tracker.Observe(heldUp)
		var u quota.Usage
		if reports := tracker.Collect(now); len(reports) > 0 {
			u = reports[0]
		}
		if u.Admitted != 0 || u.Denied != 0 || (u.Largest == cost) != (now <= roomLife) {
			t.Fatalf("after %v: have %+v", now.Duration(), u)
		}
	}
}
