package enforce

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// Followers of 0.10.0 refuse a payment without a session.
func TestVersion12RoundsUpPartsAndMakesNoChargeWithoutTheStore(t *testing.T) {
	w := newRemoteWorldAt(t, quota.StrictVersion, remoteRules(2, "minute", ""))
	w.fail = ErrStoreDown
	for _, over := range []bool{false, true} {
		r := w.begin(d("user=ann"))
		w.want("local_full", over, r.finish())
		if len(r.charges) > 0 {
			t.Errorf("have the charges %+v", r.charges)
		}
	}
}
