package budget

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestRegionsWhoseTrafficBeginsTogetherSweepApart(t *testing.T) {
	const runs = 20
	together := 0
	for seed := range uint64(runs) {
		w := newWorld(t, seed, limit(100_000, "month", "algorithm: fixed_window"), "eu", "us")
		w.pass(2 * quota.Second)
		bookedAt := map[string]quota.Micros{}
		w.tamper = func(p *Command) { bookedAt[p.Region] = w.now }
		for i := range 50 {
			for _, s := range w.sites {
				s.take(w.check(1, user(fmt.Sprint(i))))
			}
			w.pass(50 * millisecond)
		}
		if gap := bookedAt["eu"] - bookedAt["us"]; max(gap, -gap) < 50*millisecond {
			together++
		}
	}
	if together > runs/2 {
		t.Errorf("the regions sweep within 50 ms of each other in %d of %d runs, want about a tenth", together, runs)
	}
}
