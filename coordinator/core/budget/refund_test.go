package budget

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
)

// newestWorld returns books of the newest version whose time has begun, with one region.
func newestWorld(t *testing.T, document string) *world {
	t.Helper()
	w := newWorld(t, 1, document, "eu")
	w.pass(quota.Second)
	return w
}

// hand books one entry at once, beside the lines.
func (w *world) hand(e usage.Entry) {
	handed := Booking{Shard: usage.ShardOf(e.Key), ID: w.rand.Uint64() | 1, Entries: []usage.Entry{e}}
	w.post(Command{Now: began + w.now, Region: "eu", Handed: []Booking{handed}})
}

// invoiced returns what all periods of a key have charged, less their corrections, and their unplaced refunds.
func (w *world) invoiced(k quota.Key) (net, unplaced quota.Tokens) {
	u := w.books.Usage(k)
	for _, p := range append(slices.Clone(u.Customer.Closed), u.Period()) {
		if p.Charged < 0 {
			w.t.Errorf("%+v is below 0", p)
		}
		net += p.Charged
		unplaced += p.Unplaced
	}
	for _, x := range u.Customer.Corrections {
		net -= x.Refunded
	}
	return net, unplaced
}

func TestAnyOrderOfChargesAndRefundsGivesTheSameInvoice(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 60))
		w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
		if err := w.amend(Change{Key: ann, ID: "order", TopUp: tokens(700)}); err != nil {
			t.Fatal(err)
		}
		var entries []usage.Entry
		var want quota.Tokens
		for range 1 + r.IntN(30) {
			made := began + w.now + quota.Micros(r.Int64N(int64(3*quota.Second)))
			estimate := 1 + r.IntN(300)
			actual := r.IntN(estimate)
			entries = append(entries, usage.Entry{Key: ann, Net: tokens(estimate), Made: made, Latest: made},
				usage.Entry{Key: ann, Net: tokens(actual - estimate), Made: made})
			want += tokens(actual)
		}
		r.Shuffle(len(entries), reflect.Swapper(entries))
		renewals := []int{r.IntN(len(entries)), r.IntN(len(entries))}
		for i, e := range entries {
			w.now += quota.Second / 10
			w.hand(e)
			if slices.Contains(renewals, i) {
				if err := w.amend(Change{Key: ann, Renewal: fmt.Sprint(i)}); err != nil {
					t.Fatal(err)
				}
			}
		}
		if net, unplaced := w.invoiced(ann); net != want || unplaced != 0 {
			t.Errorf("seed %d: %v are invoiced and %v unplaced, want %v", seed, net, unplaced, want)
		}
		twin, err := Restore(w.books.Snapshot(), w.cfg)
		if err != nil || twin.Hash() != w.books.Hash() {
			t.Errorf("seed %d: the snapshot has another state: %v", seed, err)
		}
	}
}

func TestARefundCancelsNoLaterChargeInAnyOrder(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	at := func(second quota.Micros) quota.Micros { return began + second*quota.Second }
	entries := []usage.Entry{
		{Key: ann, Net: tokens(100), Made: at(1), Latest: at(1)},
		{Key: ann, Net: tokens(-900), Made: at(2)},
		{Key: ann, Net: tokens(500), Made: at(3), Latest: at(3)},
	}
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
		w.pass(3 * quota.Second)
		for _, i := range order {
			w.hand(entries[i])
		}
		if net, unplaced := w.invoiced(ann); net != tokens(500) || unplaced != tokens(800) || w.books.Unplaced() != 1 {
			t.Errorf("%v: %v are invoiced and %v unplaced, in %d accounts", order, net, unplaced, w.books.Unplaced())
		}
	}
}

func TestARefundThatWaitsCancelsNoneOfManyLaterCharges(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	nets := slices.Concat(slices.Repeat([]int{100, -200}, 8), slices.Repeat([]int{10}, 8))
	for _, net := range nets {
		w.pass(quota.Second)
		w.hand((&usage.Check{Key: ann, Made: began + w.now}).Entry(tokens(net)))
	}
	if net, unplaced := w.invoiced(ann); net != tokens(80) || unplaced != tokens(800) {
		t.Errorf("%v are invoiced and %v unplaced", net, unplaced)
	}
}

// A line takes a refund off its open entry, although the charge may be in an agent's memory.
func TestLinesThatNetRefundsGiveTheSameInvoice(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 61))
		w := newestWorld(t, limit(100_000, "day", "algorithm: fixed_window"))
		w.pass(quota.Second)
		var places [3]allowance.Entries
		var refunds, batches []usage.Entry
		var want quota.Tokens
		put := func(e usage.Entry) {
			open := &places[r.IntN(len(places))]
			open.Add(0, e, 0)
			if r.IntN(6) == 0 {
				batches = append(batches, open.List()...)
				*open = allowance.Entries{}
			}
		}
		for i := range 2 + r.IntN(6) {
			check := usage.Check{Key: ann, Made: began + quota.Micros(1+i)}
			put(check.Entry(tokens(2000)))
			refunds = append(refunds, check.Entry(tokens(-1700)))
			want += tokens(300)
		}
		r.Shuffle(len(refunds), reflect.Swapper(refunds))
		for _, e := range refunds {
			put(e)
		}
		for i := range places {
			batches = append(batches, places[i].List()...)
		}
		r.Shuffle(len(batches), reflect.Swapper(batches))
		for _, e := range batches {
			w.hand(e)
		}
		if net, unplaced := w.invoiced(ann); net != want || unplaced != 0 {
			t.Fatalf("seed %d: of %v, %v are invoiced and %v unplaced, want %v", seed, batches, net, unplaced, want)
		}
	}
}

func TestARefundFindsAChargeThatIsBookedManyPeriodsLate(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	late := usage.Check{Key: ann, Made: began + w.now}
	for range KeptPeriods + 2 {
		w.skip(day)
		w.hand((&usage.Check{Key: ann, Made: began + w.now}).Entry(tokens(500)))
	}
	before, _ := w.invoiced(ann)
	w.hand(late.Entry(tokens(400)))
	w.hand(late.Entry(tokens(-390)))
	if net, unplaced := w.invoiced(ann); net-before != tokens(10) || unplaced != 0 {
		t.Errorf("%v more are invoiced, and %v unplaced", net-before, unplaced)
	}
}

func TestARefundWaitsForTheChargeOfAnAbsentRegion(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for name, document := range map[string]string{
		"within a period": limit(1000, "month", "algorithm: fixed_window"),
		"across periods":  limit(1000, "day", "algorithm: fixed_window"),
		"local-first":     limit(1000, "month", "algorithm: fixed_window, enforcement: local_first"),
		"meter":           monthlyMeter,
	} {
		t.Run(name, func(t *testing.T) {
			w := lateWorld{newWorld(t, 1, document, "eu", "us")}
			w.pass(2 * quota.Second)
			w.site("us").cut = true
			call := usage.Check{Key: ann, Made: began + w.now}
			w.hand(call.Entry(tokens(-370)))
			w.live(2)
			w.pass(10 * quota.Second)
			w.chargeNow(ann, tokens(50))

			w.site("us").cut = false
			w.pass(2 * quota.Second)
			w.hand(call.Entry(tokens(400)))
			if net, unplaced := w.invoiced(ann); net != tokens(80) || unplaced != 0 {
				t.Errorf("%v are invoiced and %v unplaced, want 80 and 0", net, unplaced)
			}
		})
	}
}

// One agent has a charge of 400 in memory, and reaches nobody. Its region reports as usual, also a refund of 370 of it.
func TestARefundWaitsForTheChargeOfAnIsolatedAgent(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for name, tc := range map[string]struct {
		// version is the cluster's when the refund arrives. It is upgraded an hour later.
		version            quota.ClusterVersion
		days               int
		invoiced, unplaced int
	}{
		"for two days":                {quota.NewestVersion, 2, 80, 0},
		"across periods":              {quota.NewestVersion, 70, 80, 0},
		"from before the upgrade":     {quota.SettlementVersion, 2, 80, 0},
		"no longer than periods stay": {quota.NewestVersion, 101, 450, 370},
	} {
		document := limit(1000, "month", "algorithm: fixed_window, enforcement: local_first")
		w := lateWorld{newWorldAt(t, tc.version, 1, document, "eu", "us")}
		w.pass(2 * quota.Second)
		call := usage.Check{Key: ann, Made: began + w.now}
		w.hand(call.Entry(tokens(-370)))
		w.skip(hour)
		w.upgradeTo(quota.NewestVersion)
		w.live(tc.days)
		w.pass(10 * quota.Second)
		w.chargeNow(ann, tokens(50))
		w.pass(2 * quota.Second)
		w.hand(call.Entry(tokens(400)))
		if net, unplaced := w.invoiced(ann); net != tokens(tc.invoiced) || unplaced != tokens(tc.unplaced) {
			t.Errorf("%s: %v are invoiced and %v unplaced, want %d and %d", name, net, unplaced, tc.invoiced, tc.unplaced)
		}
	}
}

// Readers see a period as closed before its shard has rolled over.
func TestTheUpgradeLeavesTheRefundsOfAnEndedPeriodAlone(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := lateWorld{newWorldAt(t, quota.SettlementVersion, 1, limit(1000, "month", "algorithm: fixed_window"), "eu")}
	w.pass(2 * quota.Second)
	w.hand((&usage.Check{Key: ann, Made: began + w.now}).Entry(tokens(-370)))
	w.tamper = func(p *Command) { p.Turn = 0 }
	w.live(19)
	w.skip(day) // past the end of the month
	w.books.absences = nil
	before := w.books.Usage(ann).Customer.Closed
	if len(before) != 1 || before[0].Unplaced != tokens(370) {
		t.Fatalf("have the closed periods %+v", before)
	}
	w.upgradeTo(quota.CommandsVersion)
	if after := w.books.Usage(ann).Customer.Closed; !slices.Equal(after, before) {
		t.Errorf("the closed periods have become %+v", after)
	}
}

func TestWhenARefundExpiresInOlderLogs(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for name, tc := range map[string]struct {
		version quota.ClusterVersion
		// The absence is counted from the arrival of the refund. The charge arrives after two days.
		from, until quota.Micros
		unplaced    int
	}{
		"the absence lasts":           {quota.SettlementVersion, 0, 2 * day, 0},
		"it has ended long ago":       {quota.SettlementVersion, 0, day, 370},
		"it began after all reported": {quota.SettlementVersion, day / 2, 2 * day, 370},
		"version 15 ignores it":       {quota.DefaultsVersion, 0, 2 * day, 370},
	} {
		w := lateWorld{newWorldAt(t, tc.version, 1, limit(1000, "month", "algorithm: fixed_window"), "eu", "us")}
		w.pass(quota.Second)
		call := usage.Check{Key: ann, Made: began + w.now}
		w.hand(call.Entry(tokens(-370)))
		w.live(2)
		w.post(Command{Absences: []Absence{{Region: "us", At: call.Made + tc.from, Until: call.Made + tc.until}}})
		w.hand(call.Entry(tokens(400)))
		if _, unplaced := w.invoiced(ann); unplaced != tokens(tc.unplaced) {
			t.Errorf("%s: %v are unplaced, want %d", name, unplaced, tc.unplaced)
		}
	}
}

func TestARefundForAPeriodThatIsGoneCancelsNoLaterCharge(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	first := usage.Check{Key: ann, Made: began + w.now}
	second := usage.Check{Key: ann, Made: first.Made + quota.Second}
	w.hand(first.Entry(tokens(500)))
	for range KeptPeriods + 2 {
		w.skip(day)
	}
	w.hand(first.Entry(tokens(-300)))
	w.hand(second.Entry(tokens(400)))
	if net, unplaced := w.invoiced(ann); net != tokens(400) || unplaced != tokens(300) {
		t.Errorf("%v are invoiced and %v unplaced", net, unplaced)
	}
}

func TestAChargeThatComesAfterItsRuleHasGoneStaysInTheExport(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, "domain: shop")
	w.hand((&usage.Check{Key: ann, Made: began + w.now}).Entry(tokens(40)))
	w.skip(KeepUninvoiced + day)
	w.pass(3 * quota.Second)
	if net, _ := w.invoiced(ann); net != tokens(40) {
		t.Errorf("%v are invoiced", net)
	}
}

func TestABatchIsChargedUnderThePlanOfItsNewestRequest(t *testing.T) {
	const ann = quota.Key("shop|user=ann##counter+calls")
	const plan = "{key: plan, value: %s, descriptors: [{key: user, rate_limit: " +
		"{unit: day, requests_per_unit: %d, quota: {algorithm: fixed_window, notify_at: [50], counter: calls}}}]}"
	w := newestWorld(t, "{domain: shop, descriptors: ["+fmt.Sprintf(plan+", "+plan, "free", 100, "pro", 900)+"]}")
	if err := w.amend(Change{Key: ann, ID: "order", TopUp: tokens(70)}); err != nil {
		t.Fatal(err)
	}
	free := usage.Check{Key: ann, Chosen: tokens(100), Made: began + w.now - 1}
	pro := usage.Check{Key: ann, Chosen: tokens(900), Made: began + w.now}
	batch := Booking{
		Shard: usage.ShardOf(ann), ID: 1, Entries: []usage.Entry{free.Entry(tokens(120)), pro.Entry(tokens(1))},
	}
	w.post(Command{Now: began + w.now, Region: "eu", Handed: []Booking{batch}})
	u := w.books.Usage(ann)
	if events := w.books.Queue().Events; len(events) > 0 || u.Limit != tokens(900) || u.Customer.Balance != tokens(70) {
		t.Errorf("have %+v and the events %+v", u, events)
	}
}

func TestARequestUnderAFormerCounterChoosesThePlan(t *testing.T) {
	plans := func(counter string) string {
		plan := "{key: plan, value: %s, descriptors: [{key: user, rate_limit: " +
			"{unit: day, requests_per_unit: %d, quota: {algorithm: fixed_window, counter: " + counter + "}}}]}"
		return "{domain: shop, descriptors: [" + fmt.Sprintf(plan+", "+plan, "free", 100, "pro", 900) + "]}"
	}
	w := newestWorld(t, plans("calls"))
	check := usage.Check{Key: "shop|user=ann##counter+calls", Chosen: tokens(100), Made: began + w.now}
	w.hand(check.Entry(tokens(10)))
	w.edit(plans("jobs"))
	w.pass(3 * quota.Second)
	check.Chosen = tokens(900)
	check.Made = began + w.now
	w.hand(check.Entry(tokens(10)))
	if u := w.books.Usage("shop|user=ann##counter+jobs"); u.Limit != tokens(900) || u.Used != tokens(20) {
		t.Errorf("have %+v", u)
	}
}

func TestARefundFindsItsChargeAfterTwoBudgetsHaveGotOneCounter(t *testing.T) {
	plans := func(more string) string {
		plan := "{key: plan, value: %s, descriptors: [{key: user, rate_limit: " +
			"{unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window" + more + "}}}]}"
		return "{domain: shop, descriptors: [" + fmt.Sprintf(plan+", "+plan, "a", "b") + "]}"
	}
	w := newestWorld(t, plans(""))
	made := began + w.now
	old := []quota.Key{"shop|plan=a|user=ann", "shop|plan=b|user=ann"}
	for _, k := range old {
		w.hand(usage.Entry{Key: k, Net: tokens(400), Made: made, Latest: made})
	}
	w.edit(plans(", counter: calls"))
	w.pass(3 * quota.Second)
	for _, k := range old {
		w.hand(usage.Entry{Key: k, Net: tokens(-390), Made: made})
	}
	successor := quota.Key("shop|user=ann##counter+calls")
	var sum quota.Tokens
	for _, k := range append(old, successor) {
		net, unplaced := w.invoiced(k)
		sum += net + 1000*unplaced
	}
	if used := w.books.Usage(successor).Used; sum != tokens(20) || used != tokens(20) {
		t.Errorf("%v are invoiced and %v used, want 20", sum, used)
	}
}

func TestTheBooksKeepADeferredSettlementUntilAnAgentHasMadeIt(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	eu := w.site("eu")
	var offers []usage.Deferred
	eu.reporter.Config.Adopt = func(all []usage.Deferred) { offers = append(offers, all...) }
	left := []usage.Deferred{{ID: 1, Body: []byte("one")}, {ID: 2, Body: []byte("two")}}
	eu.storeDown = true
	eu.reporter.Defer(left)
	w.pass(5 * quota.Second)
	if eu.reporter.Unacknowledged() != 0 || w.books.DeferredSettlements() != 2 || len(offers) > 0 {
		t.Fatalf("without the store, %d are not kept and %v offered", eu.reporter.Unacknowledged(), offers)
	}

	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil || restored.Hash() != w.books.Hash() {
		t.Fatalf("the snapshot has another state: %v", err)
	}
	w.books = restored
	w.elect()
	eu.storeDown = false
	w.pass(quota.Second / 2)
	if !reflect.DeepEqual(offers, left) {
		t.Fatalf("the offers are %v", offers)
	}
	offers = nil
	eu.reporter.Finished(1)
	w.pass(quota.Second)
	if !reflect.DeepEqual(offers, left[1:]) {
		t.Fatalf("after one is made, the offers are %v", offers)
	}
	w.skip(usage.KeepDeferred)
	if n := w.books.DeferredSettlements(); n != 0 {
		t.Errorf("after a day, %d are kept", n)
	}
}

func TestARefundSparesAPeriodThatEndedBeforeItsCharge(t *testing.T) {
	ahead := Period{Window: rules.Window{Start: 10, End: 20}, Charged: 6, Latest: 50}
	between := Period{Window: rules.Window{Start: 20, End: 30}, Charged: 23}
	for name, tc := range map[string]struct{ running, wantRunning, wantBetween quota.Tokens }{
		"the running period has the rest": {100, 80, 23},
		"no other period has the rest":    {5, 0, 8},
	} {
		a := &account{used: tc.running, customer: &Customer{Closed: []Period{ahead, between}}}
		a.period = Running{Period: Period{Window: rules.Window{Start: 30}, Charged: tc.running}, Calendar: noCalendar}
		rest := a.placeRefund(&accountContext{version: newestVersion{}}, 35, 26)
		have := a.customer.uncorrected(between).Charged
		if rest != 0 || a.period.Charged != tc.wantRunning || have != tc.wantBetween {
			t.Errorf("%s: %d are unplaced, and the periods have %d and %d", name, rest, have, a.period.Charged)
		}
	}
}

func TestARefundThatWaitsGetsNothingOfAChargeAfterAnotherRefund(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
	w.skip(hour)
	entries := []struct{ second, net int }{
		{100, 1}, {200, 1}, {300, 1}, {400, 1}, {600, -4}, {500, -9}, {601, 60}, {700, 9},
	}
	for _, e := range entries {
		w.hand(usage.Entry{Key: ann, Net: tokens(e.net), Made: began + quota.Micros(e.second)*quota.Second})
	}
	if net, unplaced := w.invoiced(ann); net != tokens(69) || unplaced != tokens(9) {
		t.Errorf("%v are invoiced and %v unplaced, want 69 and 9", net, unplaced)
	}
}
