package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

const renewalRules = `domain: api
descriptors:
  - {key: ip, rate_limit: {unit: second, requests_per_unit: 1, quota: {enforcement: per_region}}}
  - {key: strict, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
  - key: local
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
`

// endOfDecember is when the world's first calendar month ends.
const endOfDecember = 31 * 24 * time.Hour

// liveUntil skips most of the time until end, and has regular rounds in its last ten minutes.
func (w *budgetWorld) liveUntil(end time.Duration) {
	if skipped := end - 10*time.Minute - w.now; skipped > 0 {
		w.idle(skipped)
	}
	for w.now < end {
		w.idle(min(30*time.Second, end-w.now))
	}
}

// wantServedBy repeats a request as Retry-After says, and fails if that leads past a deadline.
func (w *budgetWorld) wantServedBy(deadline time.Duration, plan enforce.Descriptor) {
	w.t.Helper()
	for {
		dec := w.decide(1, plan)
		if !dec.Over {
			return
		}
		w.decide(1, d("ip=a")) // a budget's denial is cached beside that of a rate limit
		w.decide(1, d("ip=a"), plan)
		cached := w.decide(1, d("ip=a"), plan)
		if w.now+max(dec.Retry, cached.Retry) > deadline {
			w.t.Fatalf("%v before the deadline, retry after %v; from the cache, %v", deadline-w.now, dec.Retry, cached.Retry)
		}
		w.idle(max(time.Second, dec.Retry))
	}
}

func TestRetryAfterNeverSkipsAPeriod(t *testing.T) {
	anchor := new(rules.DateOf(time.Date(2025, time.November, 20, 0, 0, 0, 0, time.UTC)))
	for name, period := range map[string]struct {
		record budget.Change
		end    time.Duration
	}{
		"calendar":    {end: endOfDecember},
		"anchor":      {budget.Change{Anchor: anchor}, 19 * 24 * time.Hour},
		"time of day": {budget.Change{Anchor: anchor, AnchorTime: 1 + 9*3600 + 1800}, (19*24+9)*time.Hour + 30*time.Minute},
	} {
		for _, kind := range []string{"strict", "local"} {
			for _, lag := range []time.Duration{0, time.Second, 4 * time.Minute} {
				// The second customer spends their quota in the last moment of the leader's period.
				for _, spentAt := range []time.Duration{-time.Minute, lag - time.Second/2} {
					t.Run(fmt.Sprint(name, " ", kind, " ", lag, " ", spentAt), func(t *testing.T) {
						w := newRetryWorld(t, renewalRules, true)
						if record := period.record; record.Anchor != nil {
							record.Key = keyOfKind(kind)
							w.amend(record)
						}
						w.leaderLag = quota.MicrosOf(lag)
						w.liveUntil(period.end + spentAt)
						plan := d(kind + "=a")
						w.want("the whole quota", false, w.decide(1000, plan))
						w.wantServedBy(period.end+lag+3*time.Second, plan)

						w.liveUntil(w.now + time.Minute)
						w.want("the rest of the new quota", false, w.decide(999, plan))
						if have := w.decide(1, plan).Retry; have < 30*24*time.Hour {
							t.Errorf("the new quota is spent, but retry after %v", have)
						}
					})
				}
			}
		}
	}
}

func TestUnbookedUsageOfTheLastPeriodGivesAShortRetryAfter(t *testing.T) {
	w := newRetryWorld(t, renewalRules, true)
	w.liveUntil(endOfDecember - time.Hour)
	w.want("the whole quota", false, w.decide(1000, d("local=a")))
	w.now += time.Minute // there are no more rounds
	told := w.decide(1, d("local=a")).Retry
	if w.now+told != endOfDecember {
		t.Fatalf("retry after %v, want 59m", told)
	}
	w.now += told
	if have := w.decide(1, d("local=a")).Retry; have != time.Second {
		t.Errorf("in January, retry after %v, want 1s", have)
	}
}

func TestResetIsTheEndOfTheLeadersPeriod(t *testing.T) {
	w := newRetryWorld(t, renewalRules, true)
	w.leaderLag = 30 * quota.Second
	w.liveUntil(endOfDecember - time.Minute)
	w.decide(999, d("local=a"))
	w.liveUntil(endOfDecember + 10*time.Second)
	last := w.want("the last hit", false, w.decide(1, d("local=a")))
	if have := last.Statuses[0].Reset.Round(time.Second); have != 20*time.Second {
		t.Errorf("reset after %v, want 20s", have)
	}
}

// The hint of a negative balance never expires, although the plan's part of the usage does.
func TestADebtDoesNotHideTheRenewalOfAPlan(t *testing.T) {
	const prepaid = `{domain: api, descriptors: [{key: strict, rate_limit: {quota: {prepaid: true}}}]}`
	w := newRetryWorld(t, prepaid, true)
	w.amend(budget.Change{Key: keyOfKind("strict"), ID: "order", TopUp: quota.Whole(100)})
	w.mustAdmit(w.reserve(50, 300, d("strict=a")))
	w.book()
	w.adopt(renewalRules)
	w.books.Follow(budget.Config{
		Version: 3, RulesVersion: 3, Rules: w.e.Adoption().Set, Shares: w.shares, Regions: []string{"eu"},
		Cluster: quota.NewestVersion,
	})
	w.leaderLag = quota.Second
	w.liveUntil(endOfDecember - time.Minute)
	w.want("the plan less the debt", false, w.decide(800, d("strict=a")))
	w.book()
	w.want("more", true, w.decide(1, d("strict=a")))
	w.wantServedBy(endOfDecember+10*time.Second, d("strict=a"))
}

func TestASlidingBudgetIsNotDeniedForAnotherWindow(t *testing.T) {
	w := newBudgetWorld(t)
	for range 2 {
		w.want("half", false, w.decide(5, d("slots=a")))
		w.idle(6 * time.Hour)
	}
	w.now += w.want("more", true, w.decide(1, d("slots=a"))).Retry
	if have := w.decide(1, d("slots=a")).Retry; have > time.Second {
		t.Errorf("when the first half expires, retry after %v", have)
	}
}

// Unbooked use must count for a whole window of the leader's clock, also if that of the store is faster.
func TestUnbookedUseOutlastsItsWindowOnAFastClock(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Text: `
domain: api
descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: sliding_window_log}}}]`}})
	if err != nil {
		t.Fatal(err)
	}
	l := &set.Rules()[0].Limits[0]
	ask := budgetStateOf(&question{limit: l}, nil).check(&question{ask: bucket.Ask{Cost: quota.Token}}, bucket.OnStanding)
	onFastClock := l.Window + l.Window*quota.Micros(quota.DefaultTiming().RhoPPM)/quota.PPM
	if ask.Expires < onFastClock {
		t.Errorf("it expires after %v, want at least %v", ask.Expires.Duration(), onFastClock.Duration())
	}
}

// A token bucket refills only from the time at which usage is booked. If unbooked usage expired, a partitioned region
// could spend its allowance again every day.
func TestUnbookedUsageOfATokenBucketNeverExpires(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Text: `
domain: api
descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: token_bucket}}}]`}})
	if err != nil {
		t.Fatal(err)
	}
	l := &set.Rules()[0].Limits[0]
	ask := budgetStateOf(&question{limit: l}, nil).check(&question{ask: bucket.Ask{Cost: quota.Token}}, bucket.OnStanding)
	if ask.Expires != 0 {
		t.Errorf("it expires after %v, want never", ask.Expires.Duration())
	}
}
