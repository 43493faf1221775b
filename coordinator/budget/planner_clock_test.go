package budget

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAJumpToTheEndOfAWindowChangesNoClosedPeriod(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for _, formerUnit := range []string{"day", "month"} {
		w := newestWorld(t, limit(100, formerUnit, "algorithm: fixed_window"))
		w.edit(limit(100, "day", "algorithm: fixed_window"))
		jump := Posting{Windows: w.books.windowsAt(began+9*day, nil)}
		jump.Now = jump.Windows[0].End - 1
		jump.Turn = w.books.turnAfterSkip(jump.Now, jump.Windows)
		w.hand((&Ask{Key: ann, Made: began + w.now}).Entry(tokens(60))) // it was on its way
		w.post(jump)
		seen := w.books.Usage(ann).Customer.Closed
		w.post(Posting{Now: jump.Now + 1, Windows: w.books.windowsAt(jump.Now+1, nil)})
		closed := w.books.Usage(ann).Customer.Closed
		if len(seen) == 0 || !slices.Equal(closed[:len(seen)], seen) {
			t.Errorf("after a %s, %+v have become %+v", formerUnit, seen, closed)
		}
	}
}

func TestAJumpTurnsNoShardBeforeVersion5(t *testing.T) {
	w := newWorld(t, 1, limit(100, "day", "algorithm: fixed_window"), "eu")
	w.pass(quota.Second)
	w.site("eu").spend(10, 10, user("ann"))
	w.tamper = func(p *Posting) {
		if p.Needs() > quota.CustomerVersion {
			t.Fatalf("the cluster would refuse %+v", p)
		}
	}
	w.skip(monthAfter(began, 1) - began - w.now - 10*quota.Second)
	w.site("eu").spend(20, 10, user("ann"))
	w.pass(2 * quota.Second)
}
