package budget

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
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
		a.refund(at, usage.Entry{Net: -tokens(90), Made: reserved})
		a.charge(at, usage.Entry{Net: tokens(50), Made: reserved + quota.Second}, never)

		a.limit = monthly
		a.charge(at, usage.Entry{Net: tokens(1), Made: at.now}, never)
		if a.period.Charged != tokens(want) {
			t.Errorf("version %d: %v are charged, want %d", version, a.period.Charged, want)
		}
		a.charge(at, usage.Entry{Net: tokens(90), Made: reserved}, never)
		if a.period.Charged != tokens(51) {
			t.Errorf("version %d: %v are charged after the refund's own charge, want 51", version, a.period.Charged)
		}
	}
}

// A region nets the refund of a charge of 1, which is still in an agent's memory, against an earlier charge of 20. Both
// arrive late, and the 20 are refunded after the period of their request has been evicted.
func TestARefundFindsANettedChargeAfterAnEviction(t *testing.T) {
	monthly := toppedUpAccount(t).limit
	for version, want := range map[quota.ClusterVersion]int{quota.OutageVersion - 1: 1, quota.NewestVersion: 0} {
		on := func(month time.Month, day int) *accountContext {
			at := contextOn(t, monthly, month, day)
			at.version = Config{Cluster: version}.behaviour()
			return at
		}
		march := on(time.March, 9)
		a := &account{limit: monthly, at: march.now}
		a.charge(march, usage.Entry{Net: tokens(5), Made: march.now}, never)
		first, second := on(time.March, 31).now, on(time.April, 1).now
		a.charge(on(time.April, 2), usage.Entry{Net: tokens(19), Made: first, Netted: second}, never)
		for _, month := range []time.Month{time.May, time.June} {
			a.advance(on(month, 2))
		}

		july := on(time.July, 2)
		a.charge(july, usage.Entry{Net: tokens(1), Made: second}, never)
		a.refund(july, usage.Entry{Net: -tokens(20), Made: first})
		if a.period.Charged != tokens(want) {
			t.Errorf("version %d: July has charged %v, want %d", version, a.period.Charged, want)
		}
	}
}

// The timeline is full when a refund of 8 finds only the 3 before it. Its nearest neighbour is a later charge, which
// the other 5 must not get when the next charge makes them try again.
func TestAFullTimelineKeepsTheRestOfARefundFromLaterCharges(t *testing.T) {
	monthly := toppedUpAccount(t).limit
	for version, want := range map[quota.ClusterVersion]int{quota.ServingVersion: 31, quota.NewestVersion: 34} {
		at := contextOn(t, monthly, time.March, 9)
		at.version = Config{Cluster: version}.behaviour()
		a := &account{limit: monthly, at: at.now}
		entries := []struct{ secondsAgo, net int }{{400, 3}, {300, 3}, {200, 10}, {100, 20}, {301, -8}, {0, 1}}
		for _, e := range entries {
			a.book(at, usage.Entry{Net: tokens(e.net), Made: at.now - quota.Micros(e.secondsAgo)*quota.Second}, never)
		}
		if a.period.Charged != tokens(want) {
			t.Errorf("version %d: %v are charged, want %d", version, a.period.Charged, want)
		}
	}
}
