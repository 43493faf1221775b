package budget

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// withoutAllowances is a local-first budget of which an idle region admits only by its hints.
const withoutAllowances = "algorithm: fixed_window, enforcement: local_first, standing_share: 0"

// newLocalWorld returns the regions eu and us, 160 ms from the leader, with complete hints.
func newLocalWorld(t *testing.T, document string) (w *world, eu, us *site) {
	w = newWorld(t, 1, "domain: shop", "eu", "us")
	w.oneWay = 80 * millisecond
	w.edit(document)
	w.pass(2 * quota.Second)
	return w, w.site("eu"), w.site("us")
}

// wouldAdmit reports whether a region admits a check at once. It charges nothing, and causes no round.
func (s *site) wouldAdmit(a usage.Check) bool {
	_, fits := s.lines.Judge(s.w.now, []usage.Check{a})
	return fits
}

// spendAtOnce has a request of ann admitted without a wait.
func (s *site) spendAtOnce(cost int) {
	s.w.t.Helper()
	if o := s.take(s.w.check(cost, user("ann"))); !o.Fits {
		s.w.t.Fatalf("%s denies %d: %+v", s.name, cost, o)
	}
}

// wantLeft checks that a region admits exactly so much at once.
func (s *site) wantLeft(name string, want int) {
	s.w.t.Helper()
	if !s.wouldAdmit(s.w.check(want, user(name))) || s.wouldAdmit(s.w.check(want+1, user(name))) {
		have, _ := s.lines.Judge(s.w.now, []usage.Check{s.w.check(0, user(name))})
		s.w.t.Fatalf("%s should admit exactly %d of %.20s, and has %+v", s.name, want, name, have)
	}
}

// passUntil lets time pass until something holds.
func (w *world) passUntil(what string, holds func() bool) {
	w.t.Helper()
	for deadline := w.now + 10*quota.Second; !holds(); w.pass(step) {
		if w.now > deadline {
			w.t.Fatalf("it never happens that %s", what)
		}
	}
}

// crowdOfOneLine returns customers in ann's shard, sorted, whose hints need several answers.
func (w *world) crowdOfOneLine() (crowd []usage.Check) {
	for i := 0; len(crowd) < 3*maxHintBytes/len(longName); i++ {
		name := fmt.Sprintf("%07d", i)
		if usage.ShardOf(quota.Key("shop|user="+name)) == usage.ShardOf("shop|user=ann") {
			crowd = append(crowd, w.check(100, user(name)))
		}
	}
	return crowd
}

var longName = strings.Repeat("n", 1000)

func namedLimit(name string) string {
	const text = "{domain: shop, descriptors: [{key: user, rate_limits: " +
		"[{name: %s, unit: month, requests_per_unit: 100, quota: {%s}}]}]}"
	return fmt.Sprintf(text, name, withoutAllowances)
}

func TestAnElectionLosesNoHintsThatWereStillToBeSent(t *testing.T) {
	for _, wiped := range []bool{true, false} {
		w, eu, us := newLocalWorld(t, namedLimit(longName))
		crowd := w.crowdOfOneLine()
		us.cut = true
		for _, a := range crowd {
			w.passUntil("eu has a place", func() bool { return eu.take(a).Fits })
		}
		w.pass(2 * resendMargin)
		us.cut = false
		if wiped {
			us.lines = new(allowance.Lines)
		}
		first, last := crowd[0], crowd[len(crowd)-1]
		knows := func(a usage.Check) bool {
			if wiped && us.wouldAdmit(last) {
				t.Fatal("a missing hint reads as nothing used")
			}
			return us.lines.Lines[usage.ShardOf(a.Key)].Hints[a.Key].Used > 0
		}
		w.passUntil("the first hints arrive", func() bool { return knows(first) })
		if knows(last) {
			t.Fatal("one answer has all hints")
		}
		w.elect()
		w.passUntil("the last hints arrive", func() bool { return knows(last) })
		w.pass(quota.Second)
		us.wantLeft("ann", 100)
	}
}

func TestASpentBudgetStaysSpentUnderItsOldAndItsNewName(t *testing.T) {
	w, eu, us := newLocalWorld(t, namedLimit("old"))
	eu.spendAtOnce(100)
	w.pass(3 * quota.Second)
	old := w.check(1, user("ann"))
	w.edit(namedLimit("new"))
	for range 3 * quota.Second / step {
		if us.take(old).Fits || us.wouldAdmit(w.check(1, user("ann"))) {
			t.Fatalf("us admits ann at %v", w.now.Duration())
		}
		w.pass(step)
	}
	us.wantLeft("bob", 100)
}

func TestRegionsHearOfSmallUsageWhenTheLimitIsLowered(t *testing.T) {
	for how, lower := range map[string]func(*world){
		"by an edit": func(w *world) { w.edit(limit(100, "month", withoutAllowances)) },
		"for one key": func(w *world) {
			w.limits = []quota.KeyLimit{{Key: "shop|user=ann", Requests: 100, Per: w.cfg.Rules.Budgets()[0].Limit.Rate.Per}}
			w.follow()
		},
	} {
		t.Run(how, func(t *testing.T) {
			w, eu, us := newLocalWorld(t, limit(100_000, "month", withoutAllowances))
			eu.spendAtOnce(100)
			w.pass(2 * resendMargin)
			lower(w)
			w.pass(3 * quota.Second)
			us.wantLeft("ann", 0)
		})
	}
}

func TestRegionsHearOfABatchWhoseSenderDiedBeforeTheAnswer(t *testing.T) {
	w, eu, us := newLocalWorld(t, limit(100, "month", withoutAllowances))
	eu.cut = true
	eu.spendAtOnce(70)
	req := usage.Request{Batches: eu.lines.Seal(usage.All, 0, 7), Wall: began + w.now}
	w.post(w.planner.Receive(w.now, began+w.now, w.books, "eu", &req))
	w.pass(silentAfter + 2*quota.Second)
	us.wantLeft("ann", 30)
}

func TestARegionHoldsSomethingWhileItMayAdmitByItsHints(t *testing.T) {
	w, _, us := newLocalWorld(t, limit(100, "month", withoutAllowances))
	w.weigh("us", 0)
	w.pass(2 * quota.Second)
	us.spendAtOnce(10)

	w.cfg.Shares = w.cfg.Shares[:1] // us is removed, and stays until its charges are booked
	w.cfg.Version++
	w.books.Follow(w.cfg)
	admitted := 10
	w.passUntil("us holds nothing", func() bool {
		if w.now%(10*step) == 0 && us.take(w.check(1, user("ann"))).Fits {
			admitted++
		}
		return !w.books.Holds("us")
	})
	us.wantLeft("bob", 0)
	if have := w.books.Usage("shop|user=ann").Used; have != tokens(admitted) {
		t.Errorf("%v are booked, want %d", have, admitted)
	}
}

func TestMarkedLinesComeToRest(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withoutAllowances))
	eu.spendAtOnce(10)
	w.elect()
	w.pass(5 * quota.Second)
	w.booked = func(region string, bk Booking) { t.Fatalf("%s books %+v", region, bk) }
	w.pass(5 * quota.Second)
}

func TestRegionsHearWhatIsLeftWhenATemporaryLimitEnds(t *testing.T) {
	for name, tc := range map[string]struct{ temporary, spent, want int }{
		"a higher one": {1000, 420, 30},
		"a lower one":  {10, 0, 50},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu, us := newLocalWorld(t, limit(100, "month", withoutAllowances))
			eu.spendAtOnce(80)
			w.pass(2 * quota.Second)
			w.topUpAnn(30)
			per := w.cfg.Rules.Budgets()[0].Limit.Rate.Per
			w.limits = []quota.KeyLimit{{Key: "shop|user=ann", Requests: int64(tc.temporary), Per: per}}
			w.follow()
			a := w.check(tc.spent, user("ann"))
			a.Limit = tokens(tc.temporary)
			eu.take(a)
			w.pass(2 * resendMargin)
			w.limits = nil
			w.follow()
			w.pass(3 * quota.Second)
			us.wantLeft("ann", tc.want)
		})
	}
}
