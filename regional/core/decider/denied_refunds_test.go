package decider

import (
	"testing"

	"github.com/quorate/quorate/regional/core/decider/internal/denied"
	"github.com/quorate/quorate/regional/enforce"
)

// endStream sends the refund with which Envoy ends a request.
func (w *world) endStream(hits uint64, entries ...string) {
	w.t.Helper()
	var refunds []enforce.Descriptor
	for _, e := range entries {
		refunds = append(refunds, back(e, hits))
	}
	w.gateway(0, refunds...)
}

func TestTheRefundOfADeniedRequestFreesNothingInTheDialect(t *testing.T) {
	for _, head := range []string{"", "costs: before"} {
		for _, kind := range []string{"rate", "strict", "local", "bucket", "sliding"} {
			for _, cost := range []uint64{1, 5} {
				w := newAccountWorld(t, head)
				w.gateway(uint32(1000-10*cost), d(kind+"=a"))
				served := uint64(0)
				for range 60 {
					refund := cost
					if !w.gateway(0, d(kind+"=a", cost), d("meter=a", cost)).Over {
						served++
						refund = 0
					}
					w.endStream(refund, kind+"=a", "meter=a")
					w.book()
				}
				if served != 10 {
					t.Errorf("%q, %s, a cost of %d: have %d served, want 10", head, kind, cost, served)
				}
				w.wantCounted("api|meter=a", int64(10*cost))
			}
		}
	}
}

func TestTheRefundOfAServedRequestStillCounts(t *testing.T) {
	for name, afterDenial := range map[string]func(*budgetWorld){
		"the denial has had its refund": func(w *budgetWorld) { w.endStream(1, "local=a") },
		"the gateway refunds no denial": func(w *budgetWorld) { w.endStream(0, "local=a") },
		"the denial is old":             func(w *budgetWorld) { w.pass(denied.RefundWithin) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newAccountWorld(t, "")
			w.gateway(1000, d("local=a"))
			w.want("nothing is left", true, w.gateway(1, d("local=a")))
			afterDenial(w)
			w.endStream(1, "local=a")
			w.wantCounted("api|local=a", 999)
		})
	}
}

func TestACallThatEndsDuringAFloodKeepsItsDenials(t *testing.T) {
	w := newAccountWorld(t, "")
	w.gateway(1000, d("local=a"))
	for range 3 {
		w.gateway(1, d("local=a"))
	}
	for _, refund := range []uint64{1, 0, 1, 1} {
		w.endStream(refund, "local=a")
	}
	w.wantCounted("api|local=a", 1000)
}
