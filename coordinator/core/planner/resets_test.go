package planner

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestResetEndsWhenItsKeyIsNotUsed(t *testing.T) {
	d := newDesk(t, document(60, "minute", 60, "0.5"), "eu", "us")
	key := rules.Renamed(shop, 7)
	d.commit(ledger.SetLimits{Set: []ledger.KeyLimit{{KeyLimit: quota.KeyLimit{Key: shop, Reset: 7}}}})
	unused := func() bool { return d.term.Unused(d.at(), d.l, key) }
	if unused() {
		t.Error("it ended at once")
	}
	d.wait(time.Minute)
	d.sync("eu", uses(quota.Usage{Key: key, Admitted: quota.Token, Level: quota.Whole(30), Burst: quota.Whole(30)}))
	d.wait(time.Minute + reportsLate.Duration())
	if unused() {
		t.Error("it ended before the bucket was full again")
	}
	d.wait(2 * time.Second)
	first, again := unused(), unused() // the leader asks again before it removes the reset
	if !first || !again {
		t.Error("it did not end")
	}
}

func TestInventedResetsAreNotKept(t *testing.T) {
	d := newDesk(t, nil, "eu", "us")
	for i := range 10 {
		key := rules.Renamed(quota.Key(fmt.Sprintf("shop|user=%d", i)), 7)
		d.sync("eu", uses(quota.Usage{Key: key, Admitted: quota.Token}))
	}
	if n := len(d.term.resetsUsed); n > 0 {
		t.Errorf("the leader keeps %d keys", n)
	}
}
