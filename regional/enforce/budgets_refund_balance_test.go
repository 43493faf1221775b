package enforce

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestARefundToABalanceMeansAShortWait(t *testing.T) {
	for kind, topUp := range map[string]uint64{"credit": 2000, "localcredit": 2000, "local": 1000, "strict": 1000} {
		w := newAccountWorld(t, "costs: before")
		w.amend(budget.Change{Key: keyOfKind(kind), ID: "order", TopUp: quota.Whole(topUp)})
		settlement := w.reserve(1300, 0, d(kind+"=a"))
		w.book()
		if dec := w.decide(1800, d(kind+"=a")); dec.Retry < topUpGuess {
			t.Errorf("%s: before the refund, have %+v", kind, dec)
		}
		w.mustAdmit(settlement)
		if dec := w.decide(2100, d(kind+"=a")); dec.Retry < topUpGuess {
			t.Errorf("%s: for more than the refund frees, have %+v", kind, dec)
		}
		if dec := w.decide(1800, d(kind+"=a")); dec.Retry > time.Second {
			t.Errorf("%s: after the refund, have %+v", kind, dec)
		}
	}
}
