package enforce

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestOnlyARefundOfTheRunningPeriodFreesHeadroomAtVersion6(t *testing.T) {
	refundAcrossARenewal(t, newWorldOf(t, quota.ScaleVersion, invoicedRules))
}

func TestTheDefaultFallbackStartsEmptyUpToVersion6(t *testing.T) {
	for cluster, want := range map[quota.ClusterVersion]int{
		quota.FirstVersion: 0, quota.ScaleVersion: 0, quota.EnforcementVersion: 10, quota.NewestVersion: 10,
	} {
		w := newWorldAt(t, cluster, standingRules)
		w.fail = ErrStoreDown
		w.wantPassing(fmt.Sprint("version ", cluster), want, "user=a")
	}
}
