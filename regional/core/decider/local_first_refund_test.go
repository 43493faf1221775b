package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// loweredTo2 returns a world in which this region has admitted 1 of 10 a minute, and has then heard of 7 more. The
// leader's bucket is full 50 s after that answer, which is at its time 0.
func loweredTo2(t *testing.T) *world {
	w := reporting(t)
	w.passing(1, "bucket=a")
	_, sent := w.report()
	w.receive(behind(48*quota.Second), sent)
	return w
}

// hearRefund sends a report, and answers that the first watched key is full at some time.
func (w *world) hearRefund(fullAt quota.Micros) {
	w.t.Helper()
	r, sent := w.report()
	if r == nil || len(r.Watched) != 1 {
		w.t.Fatalf("the report is %+v, want one watched key", r)
	}
	w.receive(quota.UseAnswer{Term: 1, Counted: true, Refunded: []quota.KeyRefund{{FullAt: fullAt}}}, sent)
}

func TestAnIdleRegionGetsBackWhatAnotherHasRefunded(t *testing.T) {
	for name, tc := range map[string]struct {
		fullAt quota.Micros
		left   int
	}{
		"a part":                       {26 * quota.Second, 6},
		"all that the agent has taken": {0, 9},
	} {
		w := loweredTo2(t)
		w.hearRefund(tc.fullAt)
		w.wantPassing(name, tc.left, "bucket=a")
	}
}

func TestARefundDoesNotReturnTheRegionsOwnUse(t *testing.T) {
	w := loweredTo2(t)
	w.passing(2, "bucket=a")
	w.hearRefund(26 * quota.Second)
	w.wantPassing("4 are refunded", 4, "bucket=a")
}

func TestAWatchExpectsTheAgentsOwnUse(t *testing.T) {
	w := loweredTo2(t)
	w.passing(2, "bucket=a")
	_, sent := w.report()
	w.receive(quota.UseAnswer{Term: 1, Counted: true}, sent)
	if r, _ := w.report(); r.Watched[0].FullAt != 62*quota.Second {
		t.Errorf("have %+v, want 62 s", r.Watched)
	}
}

func TestAWatchEnds(t *testing.T) {
	for name, end := range map[string]func(w *world){
		"when all is returned":    func(w *world) { w.hearRefund(0) },
		"when the bucket is full": func(w *world) { w.now += 51 * time.Second },
		"with its leader":         func(w *world) { w.receive(quota.UseAnswer{Term: 2}, w.store.State(w.time())) },
	} {
		w := loweredTo2(t)
		end(w)
		if r, _ := w.report(); r != nil {
			t.Errorf("%s: have %+v", name, r)
		}
	}
}
