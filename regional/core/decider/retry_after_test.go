package decider

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// newRetryWorld returns the only region of a cluster with some rules, whose buckets are full.
func newRetryWorld(t *testing.T, doc string, cached bool) *budgetWorld {
	w := newBudgetWorldWith(t, func(w *budgetWorld, c *Config) {
		c.Reporter = w.reporter
		c.Store = jointStore{c.Store, w}
		c.Copies = cached
	})
	w.onAwait = func(quota.Key) error {
		w.now += time.Millisecond // so that every wait ends
		w.book()
		return nil
	}
	w.adopt(doc)
	w.books.Follow(budget.Config{
		Version: 2, RulesVersion: 2, Rules: w.e.Adoption().Set, Shares: w.shares, Regions: []string{"eu"},
		Cluster: quota.NewestVersion,
	})
	w.idle(48 * time.Hour)
	return w
}

// idle lets time pass, in which the agent stays in touch with the leader.
func (w *budgetWorld) idle(pause time.Duration) {
	const roundsTake = 10 * time.Millisecond
	end := w.now + pause
	w.book()
	w.now = max(w.now, end-roundsTake)
	w.connect(1)
	if pause >= 10*time.Second {
		w.reporter.Nudge(usage.All)
		w.book()
	}
	w.now = max(w.now, end)
}

func (w *budgetWorld) storeCalls() int { return w.takes + w.steps }

// drawRules returns a document of token buckets and fixed windows, and a descriptor for each rule. Some of the rules
// are alternatives, or in shadow mode. resolution is the longest microtokenTime of its budgets.
func drawRules(t *rapid.T) (doc string, all []enforce.Descriptor, resolution time.Duration) {
	doc = "domain: api\ndescriptors:\n"
	for i := range rapid.IntRange(1, 4).Draw(t, "rules") {
		mode := rapid.SampledFrom([]string{"quota_mode: false", "quota_mode: true", "shadow_mode: true"}).Draw(t, "mode")
		var limits []string
		for j := range rapid.IntRange(1, 2).Draw(t, "limits") {
			unit := rapid.SampledFrom([]string{"minute", "hour", "day", "year"}).Draw(t, "unit")
			settings := "algorithm: " + rapid.SampledFrom([]string{"token_bucket", "fixed_window"}).Draw(t, "algorithm")
			if unit == "minute" || unit == "hour" {
				settings += ", standing_share: 1"
			} else if strings.HasSuffix(settings, "window") && rapid.Bool().Draw(t, "local-first") {
				settings += ", enforcement: local_first"
			}
			size := rapid.IntRange(2, 5).Draw(t, "size")
			if strings.HasSuffix(settings, "token_bucket") {
				resolution = max(resolution, microtokenTime(unit, size))
			}
			limits = append(limits, fmt.Sprintf("{name: l%d%d, unit: %s, requests_per_unit: %d, quota: {%s}}",
				i, j, unit, size, settings))
		}
		doc += fmt.Sprintf("  - {key: k%d, %s, rate_limits: [%s]}\n", i, mode, strings.Join(limits, ", "))
		all = append(all, d(fmt.Sprintf("k%d=ann", i)))
	}
	return doc, all, resolution
}

// microtokenTime returns how long a budget that is a token bucket takes to refill a millionth of a token: 16 s at 2 a
// year. Its usage is rounded up to millionths, so a wait is that much longer if the hint is from just before one.
func microtokenTime(unit string, size int) time.Duration {
	const day = 24 * time.Hour
	return map[string]time.Duration{"day": day, "year": 365 * day}[unit] / time.Duration(size*1_000_000)
}

// Each history ends with a denial, and is played three times: without the cache, by a client who then waits as told,
// and by one who retries after half that time.
func TestRetryAfterIsWhenTheRequestPasses(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		doc, request, resolution := drawRules(rt)
		hits := rapid.Uint32Range(1, 2).Draw(rt, "hits")
		pauses := rapid.SliceOfN(rapid.SampledFrom([]time.Duration{50 * time.Millisecond, time.Second, 7 * time.Second}),
			6, 6).Draw(rt, "pauses")
		// The last requests can have only some of the descriptors, so that the cache knows a part of the limits.
		parts := rapid.SliceOfN(rapid.IntRange(1, len(request)), 0, 4).Draw(rt, "parts")
		play := func(cached bool) (*budgetWorld, enforce.Decision) {
			w := newRetryWorld(t, doc, cached)
			for _, pause := range pauses {
				w.decide(hits, request...)
				w.idle(pause)
			}
			for _, n := range parts {
				w.decide(hits, request[:n]...)
				w.idle(21 * time.Millisecond)
			}
			return w, w.decide(hits, request...)
		}
		patient, denial := play(true)
		if !denial.Over {
			rt.Skip("the limits are not spent")
		}
		if _, exact := play(false); (exact.Retry - denial.Retry).Abs() > denialLife+resolution {
			rt.Fatalf("%swith the cache, retry after %v; without it, after %v", doc, denial.Retry, exact.Retry)
		}
		told := (denial.Retry + time.Second - 1).Truncate(time.Second)
		patient.idle(told)
		have := patient.decide(hits, request...)
		if have.Over && have.Retry <= resolution { // a newer hint has rounded the usage up again
			patient.idle(have.Retry)
			have = patient.decide(hits, request...)
		}
		if have.Over {
			rt.Fatalf("%stold %+v\nbut after %v: %+v", doc, denial.Statuses, told, have.Statuses)
		}
		hasty, _ := play(true)
		hasty.idle(denial.Retry / 2)
		if told > time.Second && !hasty.decide(hits, request...).Over {
			rt.Fatalf("%stold %+v, but admitted after half of %v", doc, denial.Statuses, told)
		}
	})
}

const twoAYear = `domain: api
descriptors:
  - {key: plan, rate_limit: {unit: year, requests_per_unit: 2, quota: {algorithm: token_bucket}}}
`

func TestTheWaitOfASlowBudgetIsRoundedUpToMicrotokens(t *testing.T) {
	w := newRetryWorld(t, twoAYear, true)
	w.want("the whole limit", false, w.decide(2, d("plan=ann")))
	refilledAt := w.now + 365*24*time.Hour
	for range 10 {
		w.idle(7 * time.Second)
		excess := w.now + w.decide(2, d("plan=ann")).Retry - refilledAt
		if excess < -denialLife || excess > 2*microtokenTime("year", 2) { // the books round, and then the region
			t.Fatalf("the wait is %v too long", excess)
		}
	}
}

// The denial fetches a new hint, whose usage is rounded up a moment after the wait was computed.
func TestASlowBudgetAsksForAtMostOneMoreMicrotoken(t *testing.T) {
	w := newRetryWorld(t, twoAYear, true)
	w.want("the whole limit", false, w.decide(2, d("plan=ann")))
	w.idle(7 * time.Second)
	// Without a tick, the books would date the region's next call at the charge, and resend its hint after the wait.
	tick, _ := w.planner.Tick(quota.MicrosOf(w.now), w.wall(), w.books)
	if err := w.books.Post(tick); err != nil {
		t.Fatal(err)
	}
	w.idle(w.decide(2, d("plan=ann")).Retry)
	again := w.want("a microtoken is missing", true, w.decide(2, d("plan=ann"))).Retry
	if again > microtokenTime("year", 2) {
		t.Fatalf("the second wait is %v", again)
	}
	w.idle(again)
	w.want("after the second wait", false, w.decide(2, d("plan=ann")))
}

const rateAndPlan = `domain: api
descriptors:
  - {key: ip, rate_limit: {unit: minute, requests_per_unit: 3, quota: {standing_share: 1}}}
  - key: queue
    rate_limit: {unit: minute, requests_per_unit: 6, quota: {standing_share: 1, algorithm: leaky_bucket, shape: true}}
  - {key: hourly, rate_limit: {unit: hour, requests_per_unit: 3, quota: {standing_share: 1}}}
  - key: plan
    rate_limit: {unit: year, requests_per_unit: 3, quota: {algorithm: fixed_window, enforcement: local_first}}
`

func TestACachedDenialHasTheLongestWait(t *testing.T) {
	for _, other := range []string{"plan=ann", "hourly=ann", "plan=unspent"} {
		w := newRetryWorld(t, rateAndPlan, true)
		w.want("all three", false, w.decide(3, d("ip=a"), d("plan=ann"), d("hourly=ann")))
		w.book()
		w.want("the rate limit alone", true, w.decide(1, d("ip=a")))
		first := w.decide(1, d("ip=a"), d(other))
		if spent := other != "plan=unspent"; spent != (first.Retry > time.Minute) {
			t.Errorf("%s: retry after %v", other, first.Retry)
		}
		before := w.storeCalls()
		w.now += 50 * time.Millisecond
		if have, want := w.decide(1, d("ip=a"), d(other)).Retry, first.Retry-50*time.Millisecond; have != want {
			t.Errorf("%s: from the cache, retry after %v, want %v", other, have, want)
		}
		if w.storeCalls() != before {
			t.Errorf("%s: the repeated request has called the store", other)
		}
	}
}

func TestACachedDenialNoticesThatAnotherLimitIsSpent(t *testing.T) {
	for _, other := range []string{"plan=ann", "hourly=ann"} {
		w := newRetryWorld(t, rateAndPlan, true)
		w.want("all three", false, w.decide(3, d("ip=a")))
		w.want("the rate limit denies", true, w.decide(2, d("ip=a"), d(other)))

		w.want("two are left", false, w.decide(1, d(other)))
		before := w.storeCalls()
		if have := w.decide(2, d("ip=a"), d(other)).Retry; have > time.Minute || w.storeCalls() != before {
			t.Errorf("%s has enough: retry after %v, with %d store calls", other, have, w.storeCalls()-before)
		}

		w.want("one is left", false, w.decide(1, d(other)))
		w.book()
		if have := w.decide(2, d("ip=a"), d(other)).Retry; have <= time.Minute {
			t.Errorf("%s is spent: retry after %v", other, have)
		}
	}
}

func TestARefundEndsTheCachedWaitOfABudget(t *testing.T) {
	w := newRetryWorld(t, rateAndPlan, true)
	w.want("all three", false, w.decide(3, d("ip=a"), d("plan=ann")))
	w.book()
	w.want("both are spent", true, w.decide(1, d("ip=a"), d("plan=ann")))
	refund := d("plan=ann", 2)
	refund.Refund = true
	w.decide(1, refund)
	if have := w.decide(1, d("ip=a"), d("plan=ann")).Retry; have > 20*time.Second {
		t.Errorf("retry after %v, want the wait of the rate limit", have)
	}
}

func TestADeniedClientCannotFloodTheStoreWithOtherKeys(t *testing.T) {
	w := newRetryWorld(t, rateAndPlan, true)
	w.want("all three", false, w.decide(3, d("ip=a")))
	before := w.storeCalls()
	for i := range 1000 {
		w.want("a new key", true, w.decide(1, d("ip=a"), d(fmt.Sprint("plan=", i))))
		w.now += denialLife / 500
	}
	if have := w.storeCalls() - before; have != 2*cache.MaxChecks {
		t.Errorf("have %d store calls, want %d", have, 2*cache.MaxChecks)
	}
}

func TestAFullQueueDoesNotHideASpentLimit(t *testing.T) {
	for other, spent := range map[string]bool{"plan=ann": true, "hourly=ann": true, "plan=bob": false} {
		w := newRetryWorld(t, rateAndPlan, true)
		w.want("all three", false, w.decide(3, d("queue=a"), d("plan=ann"), d("hourly=ann")))
		w.book()
		req := enforce.Request{
			Domain: "api", MaxDelay: time.Second, Descriptors: []enforce.Descriptor{d("queue=a"), d(other)},
		}
		have, err := w.e.Decide(t.Context(), w.now, req)
		if err != nil || !have.Over || spent != (have.Retry > time.Minute) {
			t.Errorf("%s: have %+v, %v", other, have, err)
		}
	}
}
