package budget

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check/bookkeeper"
)

const organisations = `{domain: shop, descriptors: [{key: org, rate_limits: [
  {name: tokens, unit: month, requests_per_unit: 9000, quota: {algorithm: fixed_window}},
  {name: sms, unit: month, requests_per_unit: 9000, quota: {algorithm: fixed_window, enforcement: local_first}},
  {name: yearly, unit: year, requests_per_unit: 90000, quota: {algorithm: fixed_window}},
  {name: weekly, unit: week, requests_per_unit: 9000, quota: {algorithm: fixed_window}}],
  descriptors: [
    {key: cap, value: total, rate_limit: {unit: month, requests_per_unit: 90, quota: {algorithm: fixed_window}}},
    {key: key, rate_limit: {unit: month, quota: {meter: true, time_zone: Asia/Kolkata}}},
    {key: team, rate_limit: {unit: month, requests_per_unit: 9000, quota: {algorithm: fixed_window}},
      descriptors: [{key: key, rate_limit: {unit: month, quota: {meter: true}}}]}]}]}`

const (
	acmeTokens  = quota.Key("shop|org=acme#tokens")
	acmeSMS     = quota.Key("shop|org=acme#sms")
	acmeYearly  = quota.Key("shop|org=acme#yearly")
	acmeWeekly  = quota.Key("shop|org=acme#weekly")
	acmeCap     = quota.Key("shop|org=acme|cap=total")
	acmeKey     = quota.Key("shop|org=acme|key=k")
	acmeTeam    = quota.Key("shop|org=acme|team=lab")
	acmeTeamKey = quota.Key("shop|org=acme|team=lab|key=k")
	otherKey    = quota.Key("shop|org=globex|key=k")
)

func utc(at quota.Micros) time.Time { return time.UnixMicro(int64(at)).UTC() }

func (w *world) setDate(k quota.Key, date rules.Date) {
	w.t.Helper()
	w.mustAmend(Change{Key: k, Anchor: &date})
}

func (w *world) renewal(k quota.Key, id string) Change {
	now := utc(began + w.now)
	return Change{Key: k, Renewal: id, Anchor: new(rules.DateOf(now)), AnchorTime: rules.TimeOfDayOf(now)}
}

func (w *world) chargeEach(cost int, all ...quota.Key) {
	for _, k := range all {
		w.hand(usage.Entry{Key: k, Net: tokens(cost), Made: began + w.now, Latest: began + w.now})
	}
}

// tickAfter lets time pass without a round.
func (w *world) tickAfter(d quota.Micros) {
	w.now += d
	post, _ := w.planner.clock.command(w.now, began+w.now, w.books)
	w.post(post)
}

func (w *world) wantEnd(want string, all ...quota.Key) {
	w.t.Helper()
	for _, k := range all {
		if have := utc(w.books.Usage(k).Window.End).Format(time.DateTime); !strings.HasPrefix(have, want) {
			w.t.Errorf("the period of %s ends at %s, want %s", k, have, want)
		}
	}
}

func TestTheLongestMatchGivesItsDateToPresentAndFutureAccounts(t *testing.T) {
	w := newestWorld(t, organisations)
	w.chargeEach(5, acmeTokens, acmeCap, acmeWeekly, acmeTeamKey, otherKey)
	w.setDate(acmeTokens, 20260317)
	w.chargeEach(5, acmeKey)
	w.wantEnd("2027-01-17 00:00", acmeTokens, acmeSMS, acmeCap, acmeKey, acmeTeam, acmeTeamKey)
	w.wantEnd("2027-03-17", acmeYearly)
	w.wantEnd("2027-01-18", acmeWeekly)
	w.wantEnd("2027-01-31 18:30", otherKey)
	if plan, meter := w.books.Usage(acmeTokens), w.books.Usage(acmeKey); plan.Window != meter.Window {
		t.Errorf("a new meter has the period %v, and its plan %v", meter.Window, plan.Window)
	}
	if used := w.books.Usage(acmeCap).Used; used != tokens(5) || w.books.Records() != 1 {
		t.Errorf("the cap has used %v, and there are %d records; want 5 and 1", used, w.books.Records())
	}

	w.setDate(acmeTeam, 20260125)
	w.setDate(acmeTokens, 20260120)
	w.wantEnd("2027-01-25", acmeTeam, acmeTeamKey)
	w.wantEnd("2027-01-20", acmeCap, acmeKey)

	w.mustAmend(Change{Key: acmeTokens, Remove: true})
	w.wantEnd("2027-02-01", acmeTokens, acmeCap)
}

func TestARenewalClosesTheMonthlyAccountsOnce(t *testing.T) {
	w := newestWorld(t, organisations)
	w.setDate(acmeTokens, 20260117)
	w.setDate(acmeTeam, 20260517) // the same periods, so it is not the team's own
	w.mustAmend(Change{Key: acmeSMS, Anchor: new(rules.Date(20260125)), OwnAnchor: true})
	renewed := []quota.Key{acmeTokens, acmeCap, acmeKey, acmeTeam, acmeTeamKey}
	others := []quota.Key{acmeSMS, acmeYearly, acmeWeekly, otherKey}
	w.chargeEach(7, slices.Concat(renewed, others)...)
	w.tickAfter(hour)
	w.mustAmend(w.renewal(acmeTokens, "a"))
	w.chargeEach(2, renewed...)
	w.tickAfter(hour)
	if err := w.amend(w.renewal(acmeTokens, "a")); !errors.Is(err, ErrRepeated) {
		t.Errorf("the retry returns %v", err)
	}
	for _, k := range renewed {
		u := w.books.Usage(k)
		if closed := u.Customer.Closed; len(closed) != 1 || closed[0].Charged != tokens(7) || u.Used != tokens(2) {
			t.Errorf("%s has used %v, and closed %+v", k, u.Used, closed)
		}
	}
	for _, k := range others {
		if u := w.books.Usage(k); len(u.Customer.Closed) != 0 || u.Used != tokens(7) {
			t.Errorf("%s has used %v, and closed %+v", k, u.Used, u.Customer.Closed)
		}
	}
	w.wantEnd("2027-02-12 13:00", renewed...)
	w.wantEnd("2027-01-25", acmeSMS)
	w.wantEnd("2027-01-17", acmeYearly)
}

// The meter has a time zone, and so a calendar of its own, whose window has expired while no account used it. Its first
// charge is committed after the leader has proposed the renewal.
func TestARenewalClosesAMeterThatIsOpenedJustBefore(t *testing.T) {
	w := newestWorld(t, organisations)
	w.setDate(acmeTokens, 20260117)
	w.tickAfter(quota.Second)
	w.tickAfter(10 * 24 * hour)
	renewal := w.planner.Amend(w.now, began+w.now, w.books, &Amendment{Changes: []Change{w.renewal(acmeTokens, "a")}})
	w.chargeEach(7, acmeTokens, acmeKey)
	renewal.Now += quota.Second / 2
	w.post(renewal)
	plan, meter := w.books.Usage(acmeTokens), w.books.Usage(acmeKey)
	if closed := meter.Customer.Closed; len(closed) != 1 || closed[0].Charged != tokens(7) || meter.Used != 0 {
		t.Fatalf("the meter has used %v, and closed %+v", meter.Used, closed)
	}
	closed := plan.Customer.Closed
	if have, want := meter.Customer.Closed[0].Window, closed[len(closed)-1].Window; have != want {
		t.Errorf("the meter has closed the period %v, and its plan %v", have, want)
	}
}

func TestARenewalOfOneBudgetLeavesTheCustomerItsDate(t *testing.T) {
	w := newestWorld(t, organisations)
	w.setDate(acmeTokens, 20260117)
	w.chargeEach(7, acmeTokens, acmeCap)
	w.tickAfter(hour)
	alone := w.renewal(acmeTokens, "a")
	alone.OwnAnchor = true
	w.mustAmend(alone)
	w.wantEnd("2027-02-12", acmeTokens)
	w.wantEnd("2027-01-17", acmeCap, acmeSMS, acmeKey)

	w.setDate(acmeSMS, 20260120)
	w.wantEnd("2027-02-12", acmeTokens)
	w.wantEnd("2027-01-20", acmeCap, acmeSMS, acmeKey)
}

func TestTheMigrationToVersion16MovesPeriodsToTheBillingDate(t *testing.T) {
	w := newWorldAt(t, quota.DefaultsVersion, 1, organisations, "eu")
	w.pass(quota.Second)
	w.setDate(acmeTokens, 20260117)
	w.setDate(acmeCap, 20261217)
	w.setDate(acmeSMS, 20260125)
	w.chargeEach(7, acmeTokens, acmeSMS, acmeCap, acmeKey, acmeTeam, acmeWeekly, otherKey)
	w.tickAfter(hour)
	w.wantEnd("2027-02-01", acmeTeam)
	if moved := w.books.LongerPeriodsToMove(); len(moved) > 0 {
		t.Errorf("without a used year, the periods to move are %+v", moved)
	}
	w.chargeEach(7, acmeYearly)
	moved := w.books.LongerPeriodsToMove()
	if len(moved) != 1 || moved[0].Key != acmeYearly || utc(moved[0].End).Format(time.DateOnly) != "2028-01-01" {
		t.Errorf("the periods to move are %+v, want the calendar year", moved)
	}

	w.upgradeTo(quota.SettlementVersion)
	finishEdit(t, w.books)
	w.tickAfter(quota.Second)
	w.wantEnd("2027-01-17 00:00", acmeTokens, acmeCap, acmeKey, acmeTeam, acmeYearly)
	w.wantEnd("2027-01-25", acmeSMS)
	if u := w.books.Usage(acmeKey); u.Period().Charged != tokens(7) || len(u.Customer.Closed) > 0 {
		t.Errorf("after the upgrade, the meter has %+v", u)
	}
	w.setDate(acmeTokens, 20260120)
	w.wantEnd("2027-01-20", acmeCap)
	w.wantEnd("2027-01-25", acmeSMS)
}

func TestANewDateLeavesAUsedYearAlone(t *testing.T) {
	date := func(k quota.Key) Change { return Change{Key: k, Anchor: new(rules.Date(20261215))} }
	named := date(acmeYearly)
	named.MovesLonger = true
	onlyYearly := limit(100, "year", "algorithm: fixed_window")
	const kept, moved = "2027-06-15", "2027-12-15"
	monthly := []Change{date(acmeTokens)}
	newest := quota.NewestVersion
	for name, tc := range map[string]struct {
		cluster quota.ClusterVersion
		rules   string
		year    quota.Key
		cost    int
		changes []Change
		want    string
	}{
		"used":            {newest, organisations, acmeYearly, 7, monthly, kept},
		"with a change":   {newest, organisations, acmeYearly, 7, []Change{date(acmeTokens), date(acmeYearly)}, kept},
		"named":           {newest, organisations, acmeYearly, 7, []Change{named}, moved},
		"unused":          {newest, organisations, acmeYearly, 0, monthly, moved},
		"the only budget": {newest, onlyYearly, annsKey, 7, []Change{date(annsKey)}, moved},
		"an old log":      {quota.SettlementVersion, organisations, acmeYearly, 7, monthly, moved},
	} {
		t.Run(name, func(t *testing.T) {
			w := newShop(t, tc.cluster, tc.rules)
			w.setDate(tc.year, 20260615)
			w.chargeEach(tc.cost, tc.year)
			w.postChanges(tc.changes...)
			w.tickAfter(quota.Second)
			w.wantEnd(tc.want, tc.year)
		})
	}
}

// At version 15, a renewal took one call for each budget.
func TestDatesUnderAMinuteApartRenewTogether(t *testing.T) {
	for apart, wantClosed := range map[quota.Micros]int{3 * quota.Second: 2, 31 * quota.Second: 1} {
		w := newShop(t, quota.DefaultsVersion, organisations)
		for _, k := range []quota.Key{acmeTokens, acmeSMS, acmeCap} {
			w.tickAfter(apart)
			w.mustAmend(w.renewal(k, "old"))
		}
		ends := w.books.Usage(acmeCap).Window.End
		w.upgradeTo(quota.NewestVersion)
		finishEdit(t, w.books)
		w.tickAfter(hour)
		w.mustAmend(Change{Key: acmeTokens, Anchor: new(w.books.Usage(acmeTokens).Anchor.Date), OwnAnchor: true,
			AnchorTime: w.books.Usage(acmeTokens).Anchor.Time})
		if have := w.books.Usage(acmeCap).Window.End; have != ends {
			t.Errorf("%v apart: the cap's end has moved from %v to %v without a new date", apart, utc(ends), utc(have))
		}
		w.mustAmend(w.renewal(acmeTokens, "new"))
		for k, want := range map[quota.Key]int{acmeSMS: 2, acmeCap: wantClosed} {
			u := w.books.Usage(k)
			if len(u.Customer.Closed) != want || (u.Window == w.books.Usage(acmeTokens).Window) != (want == 2) {
				t.Errorf("%v apart: %s has closed %d periods, want %d, and runs in %v",
					apart, k, len(u.Customer.Closed), want, u.Window)
			}
		}
	}
}

func TestARenewalClosesNoPeriodInItsFirstSecond(t *testing.T) {
	for cluster, want := range map[quota.ClusterVersion]int{quota.NewestVersion: 1, quota.SettlementVersion: 2} {
		w := newShop(t, cluster, organisations)
		w.chargeEach(7, acmeTokens, acmeCap)
		w.tickAfter(hour - w.now%quota.Second)
		w.mustAmend(w.renewal(acmeTokens, "plan"))
		w.tickAfter(quota.Second / 2)
		addOn := w.renewal(acmeCap, "add-on")
		addOn.Limit = new(tokens(50))
		w.mustAmend(addOn)
		if u := w.books.Usage(acmeCap); len(u.Customer.Closed) != want || u.Limit != tokens(50) {
			t.Errorf("version %d: have the limit %v, and the closed periods %+v", cluster, u.Limit, u.Customer.Closed)
		}
		w.tickAfter(hour)
		if err := w.amend(addOn); !errors.Is(err, ErrRepeated) {
			t.Errorf("version %d: the retry returns %v", cluster, err)
		}
	}
}

func TestNoUnusedPeriodBeforeTheFirstDateIsClosed(t *testing.T) {
	for name, tc := range map[string]struct {
		cluster    quota.ClusterVersion
		cost, want int
	}{
		"unused":     {quota.NewestVersion, 0, 0},
		"used":       {quota.NewestVersion, 5, 1},
		"an old log": {quota.SettlementVersion, 0, 1},
	} {
		w := newShop(t, tc.cluster, organisations)
		first := utc(began + w.now + 20*quota.Second)
		w.mustAmend(Change{Key: acmeTokens, Anchor: new(rules.DateOf(first)), AnchorTime: rules.TimeOfDayOf(first)})
		w.chargeEach(tc.cost, acmeTokens)
		for i, wait := range []quota.Micros{hour, 32 * day} {
			w.tickAfter(wait)
			w.post(Command{Turn: usage.All})
			closed := w.books.Usage(acmeTokens).Customer.Closed
			events := slices.Collect(w.books.Events().Since(0))
			if len(closed) != tc.want+i || i == 0 && len(events) != tc.want {
				t.Errorf("%s, after %d months: have the periods %+v, and %d events", name, i, closed, len(events))
			}
		}
	}
}

func TestTheEndOfAMetersPeriodSaysSo(t *testing.T) {
	w := newestWorld(t, organisations)
	w.chargeEach(7, acmeTokens, acmeKey)
	w.tickAfter(hour)
	w.mustAmend(w.renewal(acmeTokens, "a"))
	w.reload()
	have := map[quota.Key]bool{}
	for e := range w.books.Events().Since(0) {
		have[e.Key] = e.IsMeter
	}
	if want := (map[quota.Key]bool{acmeTokens: false, acmeKey: true}); !maps.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
}

func TestInheritedDatesSurviveEditsAndRestores(t *testing.T) {
	w := newestWorld(t, organisations)
	w.setDate(acmeTokens, 20260117)
	w.chargeEach(7, acmeTokens, acmeCap, acmeKey)
	edit := func(old, next string) {
		w.edit(strings.Replace(w.cfg.Sources[0].Text, old, next, 1))
		finishEdit(t, w.books)
		w.tickAfter(quota.Second)
	}
	edit("name: tokens, unit: month, requests_per_unit: 9000, quota: {",
		"name: words, unit: month, requests_per_unit: 9000, quota: {was: tokens, ")
	w.wantEnd("2027-01-17 00:00", "shop|org=acme#words", acmeCap, acmeKey)
	edit("was: tokens, ", "time_zone: America/New_York, ")
	w.wantEnd("2027-01-17 05:00", "shop|org=acme#words", acmeCap, acmeKey)

	w.restore(w.backup())
	w.wantEnd("2027-01-17 05:00", "shop|org=acme#words", acmeCap, acmeKey)
}

func TestRegionsHearTheInheritedPeriodOfABudget(t *testing.T) {
	w := newWorld(t, 1, organisations, "eu", "us")
	w.pass(quota.Second)
	w.setDate(acmeTokens, 20260117)
	w.chargeEach(1, acmeCap, acmeKey)
	hinted := func(k quota.Key) usage.Terms {
		w.pass(3 * quota.Second)
		verdicts, _ := w.site("us").lines.Judge(w.now, []usage.Check{{Key: k}})
		return verdicts[0].Terms
	}
	if have := hinted(acmeCap); have.Anchor != 20260117 {
		t.Errorf("the cap has the terms %+v", have)
	}
	w.mustAmend(w.renewal(acmeTokens, "a"))
	if have, want := hinted(acmeCap).Period, w.books.Usage(acmeTokens).Window; have != want {
		t.Errorf("after the renewal, the cap has the period %v, want %v", have, want)
	}
	if have := hinted(acmeKey); have != (usage.Terms{}) {
		t.Errorf("a meter has the terms %+v", have)
	}
}

func TestSharedPeriodsMatchTheBookkeeper(t *testing.T) {
	kolkata, err := time.LoadLocation("Asia/Kolkata")
	if err != nil {
		t.Fatal(err)
	}
	all := []quota.Key{acmeTokens, acmeSMS, acmeYearly, acmeCap, acmeKey}
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 163))
		w := newWorld(t, 1, organisations, "eu")
		w.pass(20 * step)
		w.planner.TrustOwnClock()
		var want bookkeeper.Subscription
		now := utc(w.books.Now())
		periods := map[quota.Key]*bookkeeper.Periods{
			acmeTokens: want.Open(now, 1, time.UTC), acmeSMS: want.Open(now, 1, time.UTC),
			acmeYearly: want.Open(now, 12, time.UTC), acmeCap: want.Open(now, 1, time.UTC),
			acmeKey: want.Open(now, 1, kolkata),
		}
		invoices := map[quota.Key][]bookkeeper.Invoice{}
		for i := range 40 {
			longest := []quota.Micros{9 * day, 9 * day, 90 * quota.Second, quota.Second}[r.IntN(4)]
			w.tickAfter(1 + quota.Micros(r.Int64N(int64(longest))))
			want.Pass(utc(w.books.Now()))
			yearly := w.books.Usage(acmeYearly)
			periods[acmeYearly].IsUsed = yearly.Used > 0 || len(yearly.Customer.Closed) > 0
			if k := all[r.IntN(len(all))]; r.IntN(3) > 0 {
				w.chargeEach(1+i, k)
				periods[k].Charged += int64(tokens(1 + i))
			} else {
				w.changeDate(r, k, &want, periods[k])
			}
			w.tickAfter(0)
			for _, k := range all {
				u := w.books.Usage(k)
				invoices[k] = withInvoices(invoices[k], u.Customer.Closed)
				endsRight := !slices.ContainsFunc(w.books.Accounts(), func(a Account) bool { return a.Key == k }) ||
					utc(u.Window.End).Equal(periods[k].End)
				sameInvoices := slices.EqualFunc(invoices[k], periods[k].Invoices, func(x, y bookkeeper.Invoice) bool {
					return x.End.Equal(y.End) && x.Charged == y.Charged
				})
				if !endsRight || !sameInvoices || int64(u.Period().Charged) != periods[k].Charged {
					t.Fatalf("seed %d, step %d: %s ends at %v, has charged %v and closed %v; want %+v",
						seed, i, k, utc(u.Window.End), u.Period().Charged, invoices[k], periods[k])
				}
			}
		}
	}
}

// changeDate sets or renews a date, in the books and with the book-keeper. That of tokens is the customer's.
func (w *world) changeDate(r *rand.Rand, k quota.Key, want *bookkeeper.Subscription, p *bookkeeper.Periods) {
	if k == acmeKey {
		k = acmeTokens
	}
	now := utc(began + w.now)
	dates := []rules.Date{0, 20260117, 20260317, 20260131}
	c := Change{Key: k, Anchor: &dates[r.IntN(len(dates))]}
	date, _ := time.Parse(time.DateOnly, c.Anchor.String())
	renews := r.IntN(3) == 0
	if renews {
		c = w.renewal(k, fmt.Sprint(w.now))
		date = now.Truncate(time.Second)
	}
	c.OwnAnchor = k == acmeSMS || k == acmeYearly
	w.mustAmend(c)
	switch {
	case k == acmeTokens && renews:
		want.Renew(now, date)
	case k == acmeTokens:
		want.SetDate(now, date)
	case renews:
		want.RenewAlone(p, now, date)
	default:
		want.SetOwnDate(p, now, date)
	}
}

// withInvoices adds the closed periods with an amount that are new.
func withInvoices(all []bookkeeper.Invoice, closed []Period) []bookkeeper.Invoice {
	for _, p := range closed {
		if p.Charged != 0 && (len(all) == 0 || utc(p.End).After(all[len(all)-1].End)) {
			all = append(all, bookkeeper.Invoice{End: utc(p.End), Charged: int64(p.Charged)})
		}
	}
	return all
}

func BenchmarkRenewingACustomer(b *testing.B) {
	for _, size := range []struct{ keys, others int }{{10, 1000}, {10, 200_000}, {10_000, 1000}} {
		b.Run(fmt.Sprintf("keys=%d/others=%d", size.keys, size.others), func(b *testing.B) {
			w := newWorld(b, 1, organisations, "eu")
			w.pass(quota.Second)
			w.planner.TrustOwnClock()
			for i := range size.others {
				w.chargeEach(1, quota.Key(fmt.Sprintf("shop|org=%d|key=k%d", i/10, i%10)))
			}
			for b.Loop() {
				b.StopTimer()
				w.tickAfter(quota.Second)
				for i := range size.keys {
					w.chargeEach(1, quota.Key(fmt.Sprint("shop|org=acme|key=k", i)))
				}
				b.StartTimer()
				w.mustAmend(w.renewal(acmeTokens, fmt.Sprint(w.now)))
			}
		})
	}
}
