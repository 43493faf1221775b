package planner

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A region that has taken its part of the accounts is served by its standing shares of all other keys, and
// costs no log entries for them.
func TestARegionWithTooManyKeysKeepsItsShares(t *testing.T) {
	d := newDeskOf(t, ledger.NewSmall(4), document(100, "second", 100, "0.9"), "eu", "us")
	const ann, bob, cat, dan = quota.Key("shop|user=ann"), quota.Key("shop|user=bob"), quota.Key("shop|user=cat"), quota.Key("shop|user=dan")
	d.lease("eu", ann)
	d.lease("eu", bob)
	d.lease("us", cat)
	d.ops = nil
	for range 50 {
		d.sync("eu", uses(greedy(cat), greedy(dan)))
		d.sync("us", uses(asks(cat, 45, 0, 40*quota.Token)))
		d.wait(200 * time.Millisecond)
	}
	if d.l.Account(dan) != nil || d.term.schedule.entries[dan] != nil {
		t.Error("a key beyond the bound has an account, or is remembered")
	}
	a := d.l.Account(cat)
	if share := a.Share("eu"); !a.Reserved("eu").Covers(share) {
		t.Errorf("eu has %v of %s, want its share %v", a.Reserved("eu"), cat, share)
	}
	if n := count[ledger.Assign](d.ops); n > 20 {
		t.Errorf("%d assignments in 10 s", n)
	}
}
