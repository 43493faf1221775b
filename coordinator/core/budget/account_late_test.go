package budget

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
)

const lateKey = quota.Key("shop|user=ann")

// lateWorld has a customer with 1,000 a day and a balance of 5,000. Time passes without an absence of any region.
type lateWorld struct{ *world }

func newLateWorld(t *testing.T, v quota.ClusterVersion, enforcement string) lateWorld {
	t.Helper()
	w := newWorldAt(t, v, 1, limit(1000, "day", "algorithm: fixed_window, enforcement: "+enforcement), "eu", "us")
	w.pass(quota.Second)
	if err := w.amend(Change{Key: lateKey, ID: "order", TopUp: tokens(5000)}); err != nil {
		t.Fatal(err)
	}
	w.pass(quota.Second)
	return lateWorld{w}
}

func (w lateWorld) live(days int) {
	for range days {
		w.skip(day)
		w.pass(quota.Second)
	}
	w.books.absences = nil // a skip looks like a time without a leader
}

// report books usage from one day to another, counted from the first. The region has been absent since the former.
func (w lateWorld) report(n int, from, to quota.Micros) {
	w.post(Command{Absences: []Absence{{Region: "eu", At: began + from*day, Until: w.books.now}}})
	w.hand(usage.Entry{Key: lateKey, Net: tokens(n), Made: began + from*day, Latest: began + to*day})
}

func (w lateWorld) want(charged, used, balance int) {
	w.t.Helper()
	u := w.books.Usage(lateKey)
	have := [...]quota.Tokens{u.Period().Charged, u.Used, u.Customer.Balance}
	if want := [...]quota.Tokens{tokens(charged), tokens(used), tokens(balance)}; have != want {
		w.t.Errorf("charged, used and balance: have %v, want %v", have, want)
	}
}

func TestLateUsageUsesWhatItsPeriodsHadLeft(t *testing.T) {
	for name, play := range map[string]func(w lateWorld){
		"only once": func(w lateWorld) {
			w.report(700, 0, 0)
			w.live(2)
			w.report(1500, 0, 2)
			w.want(1500, 200, 5000)
			w.report(900, 0, 2)
			w.want(2400, 1000, 4900)
			w.live(1)
			w.report(10, 0, 2)
			w.want(10, 10, 4900)
		},
		"only the periods that it spans": func(w lateWorld) {
			w.live(3)
			w.report(2500, 1, 1)
			w.want(2500, 1000, 4500)
		},
		"periods that are not kept count as unused, once": func(w lateWorld) {
			w.live(7)
			w.report(200, 0, 0)
			w.report(6900, 0, 7)
			w.want(7100, 100, 5000)
		},
		"however long ago they were": func(w lateWorld) {
			w.skip((maxLatePeriods + 10) * day)
			w.report(2100, 0, 1)
			w.want(2100, 100, 5000)
		},
		"periods without a leader count one by one": func(w lateWorld) {
			w.skip(4 * day)
			w.report(4100, 0, 4)
			w.want(4100, 100, 5000)
		},
		"covered usage leaves its own period unused": func(w lateWorld) {
			w.live(1)
			w.report(1000, 0, 0)
			w.live(1)
			w.report(1000, 1, 1)
			w.want(1000, 0, 5000)
		},
		"its refund frees neither quota nor balance": func(w lateWorld) {
			w.live(1)
			w.report(600, 0, 0)
			w.report(1200, 1, 1)
			w.hand(usage.Entry{Key: lateKey, Net: -tokens(400), Made: began})
			w.want(1400, 1000, 4800)
			w.live(1)
			w.hand(usage.Entry{Key: lateKey, Net: -tokens(200), Made: began})
			w.want(0, 0, 4800)
		},
		"a refund returns first what was not covered": func(w lateWorld) {
			w.live(1)
			w.report(2300, 0, 0)
			w.hand(usage.Entry{Key: lateKey, Net: -tokens(400), Made: began})
			w.want(1900, 900, 5000)
		},
		"a settlement makes no usage of a connected region late": func(w lateWorld) {
			w.live(5)
			w.hand(usage.Entry{Key: lateKey, Net: tokens(100), Made: began})
			w.hand(usage.Entry{Key: lateKey, Net: tokens(1200), Made: began, Latest: w.books.now})
			w.want(1300, 1000, 4700)
		},
		"a settlement makes no entry older than the absence": func(w lateWorld) {
			w.live(5)
			w.report(0, 4, 4)
			w.hand(usage.Entry{Key: lateKey, Net: tokens(1200), Made: began, Latest: w.books.now})
			w.want(1200, 200, 5000)
		},
		"one agent has lacked the store": func(w lateWorld) {
			w.skip(12*hour - 20*quota.Second)
			w.live(0)
			made := w.books.now
			for range 20 {
				w.planner.Answer(w.now, w.books, "eu", &usage.Request{Read: usage.Only(0)})
				w.pass(allowance.ReadEvery)
			}
			w.hand(usage.Entry{Key: lateKey, Net: tokens(1200), Made: made, Latest: w.books.now})
			w.want(1200, 200, 5000)
		},
	} {
		t.Run(name, func(t *testing.T) { play(newLateWorld(t, quota.NewestVersion, "local_first")) })
	}
}

func TestLateUsageOfOlderClustersCountsInTheRunningPeriod(t *testing.T) {
	for v, enforcement := range map[quota.ClusterVersion]string{
		quota.ServingVersion: "strict", quota.TeamsVersion: "local_first",
	} {
		w := newLateWorld(t, v, enforcement)
		w.live(3)
		w.report(1800, 0, 2)
		w.want(1800, 1000, 4200)
	}
}

func TestLateUsageOfAStrictBudgetCostsNothingAndIsNotSpentTwice(t *testing.T) {
	for name, tc := range map[string]struct {
		lastDay quota.Micros
		left    int
	}{
		"all of it is from the day before": {0, 6000},
		"some of it may be from today":     {1, 5600},
	} {
		t.Run(name, func(t *testing.T) {
			w := newLateWorld(t, quota.NewestVersion, "strict")
			w.live(1)
			w.report(400, 0, tc.lastDay)
			w.want(400, 0, 5000)
			w.reload()
			have := w.site("us").spend(1000, 100, user("ann"))
			w.pass(2 * quota.Second)
			w.want(1400, 1000, 5000)
			if have += w.site("us").spend(10_000, 100, user("ann")); have != tc.left {
				t.Errorf("have admitted %d more, want %d", have, tc.left)
			}
		})
	}
}

// The books renew a subscription by the leader's clock. Two seconds later, a region reports usage with an earlier date.
func TestAStrictBudgetHoldsWhatOnlySeemsLateToALeaderThatIsAhead(t *testing.T) {
	const newest = quota.NewestVersion
	for name, tc := range map[string]struct {
		version quota.ClusterVersion
		// ahead is by how much the leader's clock is ahead, and early by how much the date precedes the renewal.
		ahead, early quota.Micros
		isSettlement bool
		held         int
	}{
		"a request after the renewal":      {newest, 50 * quota.Second, 49 * quota.Second, false, 400},
		"a reservation after the renewal":  {newest, 50 * quota.Second, 49 * quota.Second, true, 400},
		"a request before the renewal":     {newest, 50 * quota.Second, 51 * quota.Second, false, 0},
		"the oldest reservation before it": {newest, 50 * quota.Second, 51 * quota.Second, true, 400},
		"the clocks agree":                 {newest, 0, quota.Second, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newLateWorld(t, tc.version, "strict")
			w.pass(60 * quota.Second)
			w.mustAmend(Change{Key: lateKey, Renewal: "invoice"})
			made := w.books.Usage(lateKey).Period().Start - tc.early
			w.pass(2 * quota.Second)
			w.post(Command{Absences: []Absence{{Region: "eu", At: began, Until: w.books.now}}})

			e := usage.Entry{Key: lateKey, Net: tokens(400), Made: made, Latest: made}
			if tc.isSettlement {
				e.Latest = 0
			}
			wall := began + w.now
			p := new(Planner)
			p.clock.observe(w.now, "us", wall-tc.ahead, 0)
			post := p.Receive(w.now, wall, w.books, "eu", &usage.Request{Wall: wall - tc.ahead})
			post.Region = "eu"
			post.Handed = []Booking{{Shard: usage.ShardOf(lateKey), ID: 1, Entries: []usage.Entry{e}}}
			w.post(post)

			w.want(400, 0, 5000)
			if have := w.books.Usage(lateKey).Held; have != tokens(tc.held) {
				t.Errorf("have %v held, want %d", have, tc.held)
			}
		})
	}
}

// A store has an agent's requests from before a renewal, and a settlement, in one entry.
func TestAStrictBudgetHoldsALateEntryWithANewerSettlement(t *testing.T) {
	for name, tc := range map[string]struct {
		version quota.ClusterVersion
		// reserved is the time of the reservation, counted from the renewal.
		reserved          quota.Micros
		isSettlementFirst bool
		held              int
	}{
		"the requests come first":    {quota.NewestVersion, quota.Second, false, 430},
		"the settlement comes first": {quota.NewestVersion, quota.Second, true, 430},
		"the reservation is old too": {quota.NewestVersion, -10 * quota.Second, false, 0},
		"version 16":                 {quota.SettlementVersion, quota.Second, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newLateWorld(t, tc.version, "strict")
			w.pass(60 * quota.Second)
			w.mustAmend(Change{Key: lateKey, Renewal: "invoice"})
			renewed := w.books.Usage(lateKey).Period().Start
			w.pass(2 * quota.Second)

			request := usage.Check{Key: lateKey, Made: renewed - 20*quota.Second}
			settlement := usage.Check{Key: lateKey, Made: renewed + tc.reserved, Purpose: usage.Adjustment}
			added := []usage.Entry{request.Entry(tokens(30)), settlement.Entry(tokens(400))}
			if tc.isSettlementFirst {
				slices.Reverse(added)
			}
			var open allowance.Entries
			for _, e := range added {
				open.Add(w.now, e, 0)
			}
			w.hand(open.List()[0])

			w.want(430, 0, 5000)
			if have := w.books.Usage(lateKey).Held; have != tokens(tc.held) {
				t.Errorf("have %v held, want %d", have, tc.held)
			}
		})
	}
}

func TestAPartitionOfDaysLeavesTheBalanceAlone(t *testing.T) {
	w := newLateWorld(t, quota.NewestVersion, "local_first")
	w.site("eu").cut = true
	for range 5 {
		if !w.site("eu").take(w.check(600, user("ann"))).Fits {
			t.Fatal("denied in the partition")
		}
		w.pass(2 * quota.Second)
		w.live(1)
	}
	w.pass(2 * quota.Second)
	w.site("eu").cut = false
	w.pass(5 * quota.Second)
	w.want(3000, 0, 5000)
}

func TestWhatIsHeldBecomesUsageUnderAnotherAlgorithm(t *testing.T) {
	for _, algorithm := range []string{"sliding_window_log", "token_bucket"} {
		t.Run(algorithm, func(t *testing.T) {
			w := newLateWorld(t, quota.NewestVersion, "strict")
			w.live(1)
			w.report(600, 0, 1)
			if u := w.books.Usage(lateKey); u.Held != tokens(600) || u.Used != 0 {
				t.Fatalf("before the edit: have %+v", u)
			}
			w.editAll(limit(1000, "day", "algorithm: "+algorithm))
			w.pass(quota.Second)
			if u := w.books.Usage(lateKey); u.Held != 0 || u.Used < tokens(599) || u.Used > tokens(600) {
				t.Errorf("have %+v", u)
			}
		})
	}
}

func TestAPeriodThatIsNotKeptEndsNoEarlierOne(t *testing.T) {
	w := newLateWorld(t, quota.NewestVersion, "strict")
	w.live(1)
	w.report(1, 0, 0)
	a := w.books.account(lateKey)
	full := Period{Window: rules.Window{Start: day, End: 2 * day}, Limit: tokens(1000), Charged: tokens(1000)}
	a.ensureCustomer().Closed = []Period{full}
	const renewed = 2*day + quota.Second // the period since the full one had no amount
	all := a.periodsBetween(&w.books.accountContext, day+hour, renewed, usage.Entry{})
	if len(all) != 2 || all[0] != full || all[1].Start != full.End {
		t.Errorf("have %+v", all)
	}
}

// newMonthlyLateWorld has a customer with 1,000 a month and no record, so their unused periods are not kept.
func newMonthlyLateWorld(t *testing.T, v quota.ClusterVersion) lateWorld {
	t.Helper()
	w := newWorldAt(t, v, 1, limit(1000, "month", "algorithm: fixed_window, enforcement: local_first"), "eu")
	w.pass(quota.Second)
	return lateWorld{w}
}

// dayOf returns a date of 2027 as a day of lateWorld.report.
func dayOf(month time.Month, n int) quota.Micros {
	noon := time.Date(2027, month, n, 12, 0, 0, 0, time.UTC)
	return (quota.Micros(noon.UnixMicro()) - began) / day
}

func (w lateWorld) skipTo(month time.Month, n int) {
	w.skip(dayOf(month, n)*day - w.now)
	w.pass(quota.Second)
}

func TestLateUsageIsCoveredByTheDatesOfAnUnusedLastMonth(t *testing.T) {
	for name, tc := range map[string]struct {
		// 1,500 are served from the day from to the 20th of the month last, and reported in the next month.
		from          quota.Micros
		last          time.Month
		used, usedV15 int
	}{
		"March covers its limit only once":       {from: dayOf(time.March, 1), last: time.March, used: 500},
		"January covers beside a short February": {from: dayOf(time.January, 31), last: time.February, usedV15: 500},
	} {
		t.Run(name, func(t *testing.T) {
			for v, used := range map[quota.ClusterVersion]int{quota.NewestVersion: tc.used, quota.DefaultsVersion: tc.usedV15} {
				w := newMonthlyLateWorld(t, v)
				w.skipTo(tc.last+1, 5)
				w.report(1500, tc.from, dayOf(tc.last, 20))
				w.want(1500, used, 0)
			}
		})
	}
}

func TestAnUnusedMonthCoversNothingAgainWhenTheCalendarHasMovedOn(t *testing.T) {
	w := newMonthlyLateWorld(t, quota.NewestVersion)
	served := dayOf(time.March, 20)
	w.skipTo(time.April, 5)
	w.report(700, served, served)
	w.want(700, 0, 0)
	w.skipTo(time.May, 5)
	w.report(700, served, served)
	w.want(700, 400, 0)
}

func TestAnAgentWhoseClockIsBehindSpendsOnlyWhatTheLastPeriodHadLeft(t *testing.T) {
	w := newLateWorld(t, quota.NewestVersion, "strict")
	w.report(700, 0, 0)
	w.live(1)
	justBefore := w.books.Usage(lateKey).Period().Start - quota.Second
	for range 2 {
		w.hand(usage.Entry{Key: lateKey, Net: tokens(200), Made: justBefore, Latest: justBefore})
	}
	w.want(400, 100, 5000)
}

// In true order, the first limit includes 1,000, and 200 are overage.
func TestLateUsageIsIncludedBesideTheOverageOfALoweredLimit(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	late := lateWorld{w}
	w.pass(quota.Second)
	late.report(700, 0, 0)
	w.postChanges(Change{Key: lateKey, Limit: new(tokens(0))})
	w.pass(quota.Second)
	w.hand(usage.Entry{Key: lateKey, Net: tokens(200), Made: w.books.now + 1})
	late.live(1)
	late.report(300, 0, 0)
	late.want(300, 0, 0)
	if have := w.books.Usage(lateKey).Customer.Closed[0].TotalOverage().Tokens; have != tokens(200) {
		t.Errorf("the closed period has an overage of %v, want 200", have)
	}
}

// The region is partitioned over midnight. Once it is back, it reserves 600 of the new day, and settles that call
// together with one of the day before. Their entry has only the time of the older reservation.
func TestAStrictBudgetHoldsLateSettlementsThatMayBeOfItsPeriod(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	eu := w.site("eu")
	w.skip(12*hour - 20*quota.Second)
	w.pass(2 * quota.Second)
	settleYesterdays := eu.holdFor(100, hour)
	w.pass(2 * quota.Second)
	eu.cut = true
	w.pass(30 * quota.Second)
	eu.cut = false
	w.pass(5 * quota.Second)
	settleTodays := eu.holdFor(600, hour)
	w.pass(2 * quota.Second)

	settleYesterdays(100)
	settleTodays(600)
	w.pass(2 * quota.Second)
	eu.wantSpent(300)
	w.pass(2 * quota.Second)
	lateWorld{w}.want(1000, 300, 0)
}

const monthlyMeter = "{domain: shop, descriptors: [{key: user, rate_limit: {unit: month, quota: {meter: true}}}]}"

func TestASilentRegionIsAbsentWhileItServesAMeter(t *testing.T) {
	w := newWorld(t, 1, "domain: shop", "eu", "us")
	w.pass(2 * quota.Second)
	w.chargeNow(lateKey, tokens(50)) // books without accounts get no ticks
	w.site("us").cut = true
	w.pass(10 * quota.Second)
	withoutBudgets := w.books.now - quota.Second

	w.edit(monthlyMeter)
	w.pass(10 * quota.Second)
	if have := w.books.AbsentAt(withoutBudgets); len(have) > 0 {
		t.Errorf("%v were absent while there was nothing to report", have)
	}
	if have := w.books.AbsentAt(w.books.now); !slices.Equal(have, []string{"us"}) {
		t.Errorf("%v are absent, want us", have)
	}
}

// The region is partitioned over midnight. It serves a check on the old day, and reserves and settles a call on the
// new one. The reservation dates the entry of their costs.
func TestAStrictBudgetHoldsALateCheckThatComesWithANewSettlement(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	eu := w.site("eu")
	w.skip(12*hour - 20*quota.Second)
	w.pass(2 * quota.Second)
	eu.cut = true
	eu.spendAtOnce(1) // which is in the batch that waits for its answer
	w.pass(2 * quota.Second)
	eu.spendAtOnce(1)
	w.pass(30 * quota.Second)
	eu.holdFor(20, hour)(20)
	w.pass(2 * quota.Second)
	eu.cut = false
	w.pass(5 * quota.Second)
	eu.wantSpent(979)
}
