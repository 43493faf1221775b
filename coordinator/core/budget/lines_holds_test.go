package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALocalFirstRegionSpendsAReleaseOnce(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "month", "algorithm: fixed_window, enforcement: local_first"), "eu", "us")
	w.pass(quota.Second)
	eu := w.site("eu")
	hold := w.check(900, user("ann"))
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
