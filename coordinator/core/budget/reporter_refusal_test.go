package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARefusalEndsWhenTheCustomerGetsMore(t *testing.T) {
	for name, raise := range map[string]func(w *world){
		"a raised limit": func(w *world) { w.edit(limit(1000, "month", "algorithm: fixed_window")) },
		"a top-up": func(w *world) {
			w.topUpAnn(900)
			w.passUntil("eu knows of the balance", func() bool {
				return w.site("eu").take(w.check(0, user("ann"))).Terms.Balance > 0
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu, _ := newLocalWorld(t, limit(100, "month", "algorithm: fixed_window"))
			// A small request overtakes a large one, for which too little is left then.
			eu.take(w.check(99, user("ann")))
			eu.spendAtOnce(5)
			w.passUntil("the leader refuses", func() bool { return len(eu.reporter.Refusals) > 0 })

			raise(w)
			if o, waited := eu.await(w.check(995, user("ann")), 4*quota.Second); !o.Fits {
				t.Errorf("the rest is denied after %v: %+v", waited, o)
			}
		})
	}
}
