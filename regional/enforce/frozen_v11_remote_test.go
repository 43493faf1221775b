package enforce

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestVersion11HasNoRemoteChargesAndNoCalmKeys(t *testing.T) {
	w := newRemoteWorldAt(t, quota.TeamsVersion, remoteRules(10, "minute", ""))
	w.decide(3, d("user=ann"))
	if !w.tracker.Pressing() {
		t.Error("the first request is calm")
	}
	if r := w.begin(d("user=ann")); len(r.charges) > 0 || r.wait == nil {
		t.Errorf("have %+v, want a wait for a lease", r)
	}
	if res := w.payFor("user=bob", 1); res.Outcome != quota.ChargeDeclined {
		t.Errorf("have %+v", res)
	}
}
