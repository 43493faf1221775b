package enforce

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAKeyThatWasJustDeniedGetsANewBurstInAnOutageAtVersion8(t *testing.T) {
	timeOutOnSpentBuckets(t, quota.FailoverVersion, 20)
}

func TestARefundOfALocalFirstBudgetWaitsForItsBookingAtVersion8(t *testing.T) {
	for cluster, waits := range map[quota.ClusterVersion]bool{quota.FailoverVersion: true, quota.NewestVersion: false} {
		w := newBudgetWorldAt(t, cluster)
		w.onAwait = nil
		reserved := w.wall()
		w.want("the whole limit", false, w.decide(1000, d("local=ann")))
		w.book()
		w.settleReserved("local=ann", reserved, 1000, 0)
		w.want(fmt.Sprint("version ", cluster), waits, w.decide(500, d("local=ann")))
	}
}
