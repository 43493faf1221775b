package decider

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// Clients are told what is left of the whole limit. A client that reads "0 remaining" in its
// first answer stops, although nobody has used the limit.
func TestRemainingIsThatOfTheWholeLimit(t *testing.T) {
	w := newWorld(t, leaseRules)
	twoRegions(w)
	k := key(w, d("user=a"))
	for _, step := range []struct {
		what      string
		before    func()
		cost      uint32
		reason    enforce.Reason
		remaining uint32
	}{
		{"of the share", func() {}, 3, enforce.StandingShare, 97},
		{"of a lease of half", func() { w.grant(k, 1, 1, 2, 45*quota.Token) }, 1, enforce.WithinLease, 96},
		{"others have used the rest", func() {
			w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k}})
		}, 1, enforce.WithinLease, 45},
		{"the rest is refilled, too", func() { w.now += 6 * time.Second }, 5, enforce.WithinLease, 50},
		{"others have used nothing", func() {
			w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k, Tokens: 80 * quota.Token}})
		}, 1, enforce.WithinLease, 94},
	} {
		step.before()
		s := w.want(step.what, false, w.decide(step.cost, d("user=a"))).Statuses[0]
		if s.Reason != step.reason || s.Remaining != step.remaining || s.Reset != 600*time.Millisecond {
			t.Errorf("%s: have %s, %d, reset %v", step.what, s.Reason, s.Remaining, s.Reset)
		}
	}
	w.now += 11 * time.Second
	if s := w.decide(1, d("user=b")).Statuses[0]; s.Reason != enforce.StandingShare || s.Remaining != 4 {
		t.Errorf("cut off, only the share can be used: have %+v", s)
	}
}

func TestTheCreditOfALeaseCountsOnceOnItsWay(t *testing.T) {
	w := newWorld(t, leaseRules)
	twoRegions(w)
	k := key(w, d("user=a"))
	w.decide(5, d("user=a"))
	w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k, Tokens: 10 * quota.Token, Arriving: 20 * quota.Token, Epoch: 1}})
	if have := w.decide(1, d("user=a", 0)).Statuses[0].Remaining; have != 30 {
		t.Errorf("before the lease arrives: have %d left, want 30", have)
	}
	w.grant(k, 1, 1, 2, 20*quota.Token)
	if have := w.decide(1, d("user=a")).Statuses[0].Remaining; have != 29 {
		t.Errorf("after its first request: have %d left, want 29", have)
	}
}

// A client is told to come back after a long time only where the tokens are gone everywhere.
func TestRetryAfterKnowsOtherRegions(t *testing.T) {
	const rules = `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 60}}
`
	w := newWorld(t, rules)
	w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	w.adopt(rules)
	k := key(w, d("user=a"))
	w.decide(1, d("user=a"))
	w.grant(k, 1, 1, 2, 4*quota.Token)
	w.want("all of the lease", false, w.decide(30, d("user=a")))
	for _, tt := range []struct {
		elsewhere quota.Tokens
		cost      uint32
		retry     time.Duration
	}{{20, 5, time.Second}, {0, 5, 5 * time.Minute}, {3, 5, 2 * time.Minute}, {5, 5, time.Second}} {
		w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k, Tokens: tt.elsewhere * quota.Token}})
		if dec := w.want("spent", true, w.decide(tt.cost, d("user=a"))); dec.Retry.Round(time.Second) != tt.retry {
			t.Errorf("%d elsewhere: have %v, want %v", tt.elsewhere, dec.Retry, tt.retry)
		}
	}
}

// What is told is forgotten when there is too much of it, and then the rest is assumed to be there.
func TestWhatIsElsewhereIsBounded(t *testing.T) {
	w := newWorld(t, leaseRules)
	for i := range maxElsewhere + 10 {
		w.e.SetElsewhere(0, []quota.Elsewhere{{Key: quota.Key(fmt.Sprint(i))}, {Key: "again"}})
	}
	n := 0
	w.e.elsewhere.keys.Range(func(_, _ any) bool { n++; return true })
	if n == 0 || n > 20 || int64(n) != w.e.elsewhere.count.Load() {
		t.Errorf("have %d keys, %d counted", n, w.e.elsewhere.count.Load())
	}
}

// A customer has 60 requests a minute and 1,000 a day. The region's part of the day is nearly used up, but there is more
// of it elsewhere.
func TestTheLimitThatAClientReachesFirstIsReported(t *testing.T) {
	const rules = `
domain: api
descriptors:
  - key: user
    rate_limits:
      - {name: minute, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window}}
      - {name: day, unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window}}
`
	w := newWorld(t, rules)
	w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	w.adopt(rules)
	ann := d("user=ann")
	r := w.e.Adoption().Set.Match("api", ann.Entries)
	for i, lease := range []struct{ tokens, of int64 }{{60, 60}, {40, 1000}} {
		k := r.WindowKey("api", ann.Entries, i, r.Limits[i].WindowAt(w.wall()))
		w.grant(k, 1, lease.tokens, lease.of, quota.Whole(uint64(lease.tokens)))
	}
	for i := range uint32(30) {
		s := w.want("the region has enough of both", false, w.decide(1, ann)).Statuses[0]
		if s.Limit.Name != "minute" || s.Remaining != 59-i {
			t.Errorf("request %d: have %d left of the %s", i+1, s.Remaining, s.Limit.Name)
		}
	}
}

func TestWhichOfTwoLimitsIsReported(t *testing.T) {
	for _, tt := range []struct {
		why           string
		first, second string
		used, cost    uint32
		want          string
	}{
		{"as much left of both: the one that refills later", "unit: minute, requests_per_unit: 10", "unit: hour, requests_per_unit: 10", 1, 1, "second"},
		{"both deny: the longest wait", "unit: hour, requests_per_unit: 10", "unit: minute, requests_per_unit: 10", 10, 1, "first"},
		{"both are too small: the longest wait", "unit: minute, requests_per_unit: 10", "unit: hour, requests_per_unit: 20", 0, 21, "second"},
		{
			"the second counts in thousands", "unit: minute, requests_per_unit: 9000",
			"unit: hour, requests_per_unit: 5000, quota: {hits_per_request: 1000, standing_share: 1}", 1000, 1000, "first",
		},
	} {
		limit := func(name, what string) string {
			if !strings.Contains(what, "quota") {
				what += ", quota: {standing_share: 1}"
			}
			return fmt.Sprintf("      - {name: %s, %s}\n", name, what)
		}
		w := newWorld(t, "domain: api\ndescriptors:\n  - key: user\n    rate_limits:\n"+limit("first", tt.first)+limit("second", tt.second))
		if tt.used > 0 {
			w.want(tt.why, false, w.decide(tt.used, d("user=a")))
		}
		if s := w.decide(tt.cost, d("user=a")).Statuses[0]; s.Limit.Name != tt.want {
			t.Errorf("%s: have the %s, %+v", tt.why, s.Limit.Name, s)
		}
	}
}

// While Redis is away, a limit with on_store_failure: allow stops nobody.
func TestALimitThatAdmitsEverythingIsNotReported(t *testing.T) {
	w := newWorld(t, withLocalFallback(`
domain: api
descriptors:
  - key: user
    rate_limits:
      - {name: minute, unit: minute, requests_per_unit: 60, quota: {standing_share: 1, on_store_failure: allow}}
      - {name: hour, unit: hour, requests_per_unit: 3600, quota: {standing_share: 1}}
`))
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.now += 10 * time.Second
	if s := w.want("10 are refilled", false, w.decide(1, d("user=a"))).Statuses[0]; s.Limit.Name != "hour" || s.Remaining != 9 {
		t.Errorf("have %d left of the %s", s.Remaining, s.Limit.Name)
	}
}

// A denied request of 70 says that one of 60 fits.
func TestADenialSaysWhatIsLeft(t *testing.T) {
	const rules = `
domain: api
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 100, quota: {on_disconnect: deny}}}
`
	w := newWorld(t, rules)
	w.shares = quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	w.adopt(rules)
	k := key(w, d("user=a"))
	w.grant(k, 1, 1, 1, quota.Whole(100))
	w.want("40 of 100", false, w.decide(40, d("user=a")))
	for _, step := range []struct {
		what            string
		before          func()
		cost, remaining uint32
	}{
		{"too large", func() {}, 70, 60},
		{"the rest is elsewhere", func() { w.grant(k, 2, 1, 2, 0) }, 55, 0},
		{"too large for all regions", func() { w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k, Tokens: quota.Whole(3)}}) }, 55, 53},
		{"no cost is admitted", func() { w.now += 11 * time.Second }, 55, 0},
	} {
		step.before()
		if s := w.want(step.what, true, w.decide(step.cost, d("user=a"))).Statuses[0]; s.Remaining != step.remaining {
			t.Errorf("%s: have %+v", step.what, s)
		}
	}
}
