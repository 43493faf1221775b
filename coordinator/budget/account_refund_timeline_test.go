package budget

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAWaitingRefundLeavesLaterChargesAloneWhenPeriodsBegin(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "shop.yaml", Text: limit(200, "month", "algorithm: token_bucket")}})
	if err != nil {
		t.Fatal(err)
	}
	monthly := toppedUpAccount(t).limit
	for version, want := range map[quota.ClusterVersion]int{
		quota.EnforcementVersion: 1, quota.FailoverVersion: 51, quota.NewestVersion: 51,
	} {
		at := contextOn(t, monthly, time.March, 9)
		at.version = Config{Cluster: version}.behaviour()
		reserved := at.now - 10*quota.Second
		a := &account{limit: set.Budgets()[0].Limit, at: at.now}
		a.refund(at, Entry{Net: -tokens(90), Made: reserved})
		a.charge(at, Entry{Net: tokens(50), Made: reserved + quota.Second}, never)

		a.limit = monthly
		a.charge(at, Entry{Net: tokens(1), Made: at.now}, never)
		if a.period.Charged != tokens(want) {
			t.Errorf("version %d: %v are charged, want %d", version, a.period.Charged, want)
		}
		a.charge(at, Entry{Net: tokens(90), Made: reserved}, never)
		if a.period.Charged != tokens(51) {
			t.Errorf("version %d: %v are charged after the refund's own charge, want 51", version, a.period.Charged)
		}
	}
}
