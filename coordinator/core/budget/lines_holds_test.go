package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALocalFirstRegionSpendsAReleaseOnce(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "month", "algorithm: fixed_window, enforcement: local_first"), "eu", "us")
	w.pass(quota.Second)
	eu := w.site("eu")
	hold := w.ask(900, user("ann"))
	hold.Until = hold.Made + hour
	eu.take(hold)
	w.pass(2 * quota.Second)
	eu.cut = true
	release := hold
	release.Cost = -hold.Cost
	release.Need = 0
	eu.take(release)

	hold.Cost = tokens(100)
	hold.Need = hold.Cost
	admitted := 0
	for admitted < 2000 && eu.take(hold).Fits {
		admitted += 100
	}
	if admitted != 1000 {
		t.Errorf("%d are admitted, want 1000", admitted)
	}
}

func TestHoldsDoNotPileUpInALine(t *testing.T) {
	const lasts = 8
	var es entries
	for at := quota.Micros(1); at < 1000; at++ {
		es.add(0, Entry{Key: "ann", Net: 10, Made: at, Until: at + lasts}, 0)
		if at > 3 {
			es.add(0, Entry{Key: "ann", Net: -9, Made: at - 3, Until: at - 3 + lasts}, 0) // a tenth has crashed
		}
	}
	var held quota.Tokens
	for _, e := range es.list() {
		held += e.Net
	}
	if want := quota.Tokens(999*10 - 996*9); held != want || es.byKey["ann"].unbooked != want || es.slots > lasts+2 {
		t.Errorf("have %v in %d slots, want %v", held, es.slots, want)
	}
}
