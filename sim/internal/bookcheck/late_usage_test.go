package bookcheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

func TestLateUsageIsExemptOnlyAsFarAsItsPeriodHadSomeLeft(t *testing.T) {
	const (
		day  = 24 * 3600 * quota.Second
		text = "{domain: shop, descriptors: [{key: user, rate_limit: " +
			"{unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window, enforcement: local_first}}}]}"
	)
	set, err := rules.Parse([]quota.Source{{Name: "shop.yaml", Text: text}})
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		// Monday's usage is booked in time. The late entries are booked on Tuesday, and begin age before Monday's.
		monday   int64
		late     []int64
		age      quota.Micros
		mostLeft uint64
	}{
		"Monday covers all":       {monday: 50, late: []int64{50}, mostLeft: 100},
		"Monday covers a part":    {monday: 70, late: []int64{50}, mostLeft: 80},
		"Monday covers it once":   {monday: 70, late: []int64{30, 30}, mostLeft: 70},
		"a refund has freed some": {monday: 70, late: []int64{-10, 50}, mostLeft: 100},
		"Sunday covers its limit": {monday: 70, late: []int64{150}, age: day, mostLeft: 80},
	} {
		now := someNoon
		c := New(Config{
			Wall:    func() quota.Micros { return now },
			Violate: func(string, string, ...any) {}, // no store has charged the entries
			Ignores: func(quota.Key) bool { return false },
			Log:     tolerance.NewLog(),
			Plans:   noPlans,
			Version: func() quota.ClusterVersion { return quota.NewestVersion },
		})
		book := func(tokens int64, made quota.Micros) {
			entries := []budget.Entry{{Key: ann, Net: quota.Tokens(tokens) * quota.Token, Made: made}}
			bookings := []budget.Booking{{Shard: budget.ShardOf(ann), ID: 1, Entries: entries}}
			c.Posted(&budget.Posting{Now: now, Region: "eu", Bookings: bookings}, budget.All, false)
		}
		c.Posted(&budget.Posting{Now: now}, 0, false)
		c.Edited(set, false)
		book(tc.monday, someNoon)
		now += day
		for _, tokens := range tc.late {
			book(tokens, someNoon-tc.age)
		}
		if _, most := c.Left(ann, quota.Whole(100)); most != quota.Whole(tc.mostLeft) {
			t.Errorf("%s: at most %v are left on Tuesday, want %d", name, most, tc.mostLeft)
		}
	}
}
