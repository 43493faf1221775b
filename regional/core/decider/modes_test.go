package decider

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func (w *world) decideRequest(req enforce.Request) enforce.Decision {
	w.t.Helper()
	dec, err := w.e.Decide(w.t.Context(), w.now, req)
	if err != nil {
		w.t.Fatal(err)
	}
	check(w.t, dec, true)
	return dec
}

func inMode(mode enforce.Mode, hits uint32, ds ...enforce.Descriptor) enforce.Request {
	return enforce.Request{Domain: "api", Hits: hits, Descriptors: ds, Mode: mode}
}

func (w *world) checkOnly(hits uint32, ds ...enforce.Descriptor) enforce.Decision {
	w.t.Helper()
	return w.decideRequest(inMode(enforce.CheckOnly, hits, ds...))
}

func (w *world) consume(hits uint32, ds ...enforce.Descriptor) enforce.Decision {
	w.t.Helper()
	return w.decideRequest(inMode(enforce.ConsumeOnly, hits, ds...))
}

const modeRules = `domain: api
descriptors:
- key: plan
  rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
- {key: strict, rate_limit: {unit: month, requests_per_unit: 1000}}
- {key: capped, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: token_bucket, max_debt: 100}}}
- {key: rate, rate_limit: {unit: hour, requests_per_unit: 1000, quota: {enforcement: local_first}}}
- {key: shared, rate_limit: {unit: hour, requests_per_unit: 1000, quota: {standing_share: 0.5}}}
- {key: meter, rate_limit: {unit: month, quota: {meter: true}}}
- key: tier
  value: a
  descriptors: [{key: org, rate_limit: &pooled {unit: month, requests_per_unit: 1000, quota: {counter: pool}}}]
- {key: tier, value: b, descriptors: [{key: org, rate_limit: *pooled}]}
`

func TestTheModesIgnoreWhatTheRulesSayOfCosts(t *testing.T) {
	for _, heading := range []string{"", "costs: before", "costs: after", "dialect: envoyproxy"} {
		for _, entries := range []string{"plan=a", "strict=a", "rate=a"} {
			t.Run(heading+" "+entries, func(t *testing.T) {
				w := newWorldOf(t, heading+"\n"+modeRules)
				both := []enforce.Descriptor{d(entries), d("meter=a")}
				want := func(dec enforce.Decision, over bool, remaining uint32) {
					t.Helper()
					if dec.Over != over || dec.Statuses[0].Remaining != remaining {
						t.Errorf("have %+v, want over %v with %d remaining", dec, over, remaining)
					}
				}
				want(w.checkOnly(1000, both...), false, 1000)
				want(w.checkOnly(5000, both...), true, 1000)
				want(w.consume(1, both...), false, 999)
				want(w.consume(699, both...), false, 300)
				want(w.checkOnly(301, both...), true, 300)
				want(w.checkOnly(300, both...), false, 300)
				want(w.consume(700, both...), true, 0)
				want(w.consume(1, both...), true, 0)
				want(w.checkOnly(0, d(entries, 0)), true, 0)
				w.wantCounted("api|meter=a", 1401)
				if entries != "rate=a" {
					w.wantCounted(quota.Key("api|"+entries), 1401)
				}
			})
		}
	}
}

func TestConsumeIsBoundedLikeAnyLateCost(t *testing.T) {
	w := newWorldOf(t, modeRules)
	w.consume(1_000_000, d("plan=a"), d("capped=a"), d("rate=a"))
	w.wantCounted("api|plan=a", 1_000_000)
	w.wantCounted("api|capped=a", 1100)
	refund := d("rate=a", 1500)
	refund.Refund = true
	w.wantStatus(w.consume(0, refund, d("plan=a", 0)), true, enforce.StandingShare, 500)
}

func TestConsumeAnswersWithWhatIsLeftOfTheWholeLimit(t *testing.T) {
	w := newWorldOf(t, modeRules)
	w.wantStatus(w.consume(700, d("shared=a")), false, enforce.StandingShare, 300)
	w.want("more than the limit", true, w.consume(700, d("shared=a")))
}

func TestConsumeOutlivesItsCallerAndABanButNotABlock(t *testing.T) {
	w := newWorldOf(t, modeRules)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := w.e.Decide(gone, w.now, inMode(enforce.ConsumeOnly, 1, d("plan=gone"))); err != nil {
		t.Error(err)
	}
	w.block(quota.Block{Key: "api|plan=banned#ban"}, quota.Block{Key: "api|plan=blocked"})
	for _, entries := range []string{"plan=banned", "plan=blocked"} {
		w.wantStatus(w.checkOnly(5, d(entries)), true, enforce.Blocked, 0)
		w.wantStatus(w.consume(1, d(entries)), true, enforce.Blocked, 0)
	}
	for k, want := range map[quota.Key]int64{"api|plan=gone": 1, "api|plan=banned": 1, "api|plan=blocked": 0} {
		w.wantCounted(k, want)
	}
}

func TestACheckAddsUpTheCostsOfASharedCounter(t *testing.T) {
	w := newWorldOf(t, modeRules)
	w.want("1,000 in all", false, w.checkOnly(500, d("tier=a|org=x"), d("tier=b|org=x")))
	w.want("1,002 in all", true, w.checkOnly(501, d("tier=a|org=x"), d("tier=b|org=x")))
}

func TestAnAgentInShadowModeBillsNoCheck(t *testing.T) {
	w := newWorldOf(t, modeRules)
	w.e.cfg.ShadowMode = true
	for _, hits := range []uint32{10, 5000} {
		w.want("shadow mode", false, w.checkOnly(hits, d("plan=a"), d("meter=a")))
	}
	w.wantCounted("api|plan=a", 0)
	w.wantCounted("api|meter=a", 0)
}

func TestACheckWaitsForALeaseAndMakesNoRemoteCharge(t *testing.T) {
	for _, leaseComes := range []bool{true, false} {
		w := newRemoteWorld(t, "")
		w.want("within the share", false, w.checkOnly(3, d("user=ann")))
		r := w.beginRequest(inMode(enforce.CheckOnly, 5, d("user=ann")))
		reports := w.tracker.Collect(quota.MicrosOf(w.now))
		if r.wait == nil || len(reports) != 1 || reports[0].Refused != quota.Whole(5) || reports[0].Patient {
			t.Fatalf("have %+v, with the demand %+v", r.Decision, reports)
		}
		want := int64(3)
		if leaseComes {
			w.grant(key(w.world, d("user=ann")), 1, 1, 1, quota.Whole(7))
			want = 10
		}
		w.want("after the wait", !leaseComes, r.finish())
		w.wantLevel("user=ann", want)
		if len(r.charges) > 0 {
			t.Errorf("have made the remote charges %+v", r.charges)
		}
	}
}

func TestACheckIsNoUsage(t *testing.T) {
	var decided []quota.Usage
	w := newWorld(t, modeRules, func(c *Config) {
		c.Copies = true
		c.Decided = func(_ time.Duration, u quota.Usage) { decided = append(decided, u) }
	})
	for range 500 { // enough for prefetching
		w.want("a busy key", false, w.checkOnly(1, d("rate=a")))
		w.want("a busy key", false, w.checkOnly(2, d("shared=a")))
	}
	if _, isDue := w.e.UseDue(w.now); isDue || len(decided) > 0 || w.tracker.Changed() > 0 {
		t.Errorf("usage is due: %v; heavy hitters: %v; keys with demand: %d", isDue, decided, w.tracker.Changed())
	}
	w.want("all of it", false, w.decide(1000, d("rate=a")))
}

func TestAChecksDenialCountsTowardsABan(t *testing.T) {
	var offenders []quota.Key
	w := newWorld(t, banningDoc, func(c *Config) {
		c.Offended = func(o quota.Offender) { offenders = append(offenders, o.Key) }
	})
	w.consume(1, d("user=mal"))
	w.want("a late cost", true, w.consume(1, d("user=mal")))
	w.want("a check", true, w.checkOnly(1, d("user=mal")))
	if want := []quota.Key{"api|user=mal#ban"}; !slices.Equal(offenders, want) {
		t.Errorf("have %v, want %v", offenders, want)
	}
}

func TestAChecksDenialIsReportedForWebhooks(t *testing.T) {
	w := newWorldOf(t, `{domain: api, descriptors: [{key: plan, rate_limit: {unit: month, requests_per_unit: 10,
  quota: {algorithm: fixed_window, enforcement: local_first, notify_at: [100%]}}}]}`)
	w.consume(8, d("plan=a"))
	w.book()
	w.want("more than is left", true, w.checkOnly(3, d("plan=a")))
	round, _ := w.reporter.Begin(t.Context(), quota.MicrosOf(w.now))
	if len(round.Wants) != 1 || round.Wants[0].Denied != quota.Whole(3) {
		t.Errorf("have %+v", round.Wants)
	}
}

func TestACheckIsTheGateOfABucketThatSettles(t *testing.T) {
	w := newWorld(t, `{domain: api, descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: 10,
  quota: {standing_share: 1, settle: true, max_debt: 5}}}]}`)
	w.want("with a debt", false, w.checkOnly(15, d("user=a")))
	w.consume(12, d("user=a"))
	w.want("in debt", true, w.checkOnly(1, d("user=a")))
}

func TestTheModesApplyToAnOverride(t *testing.T) {
	w := newWorldOf(t, modeRules)
	overridden := d("rate=a")
	overridden.Override, _ = rules.ParseOverride("30/minute")
	w.wantStatus(w.checkOnly(30, overridden), false, enforce.StandingShare, 30)
	w.wantStatus(w.consume(25, overridden), false, enforce.StandingShare, 5)
	w.wantStatus(w.checkOnly(6, overridden), true, enforce.GlobalExhausted, 5)
}

func TestALimitOfZeroKeepsNothingFromBeingConsumed(t *testing.T) {
	w := newWorldOf(t, modeRules+"- {key: zero, rate_limit: {unit: hour, requests_per_unit: 0}}\n")
	for hits := range uint64(2) {
		w.wantStatus(w.consume(1, d("zero=a", hits), d("plan=a"), d("rate=a")), true, enforce.ZeroLimit, 0)
	}
	w.wantCounted("api|plan=a", 2)
	w.wantStatus(w.checkOnly(1, d("rate=a")), false, enforce.StandingShare, 998)
}

func TestACheckOnOverdraftChargesNothing(t *testing.T) {
	w := newRemoteWorld(t, "")
	for range 3 {
		if dec := w.checkOnly(800, d("eager=a")); dec.Over || dec.Statuses[0].Reason != enforce.ColdStart {
			t.Errorf("have %+v", dec)
		}
	}
	w.wantLevel("eager=a", 300)
}

func TestACheckIsNoUnpaidHit(t *testing.T) {
	w := newRemoteWorldOf(t, remoteRules(2, "minute", "")) // the region's share is less than a hit
	w.e.Remote().SetUp(false)
	w.fail = enforce.ErrStoreDown
	w.want("a check", true, w.beginRequest(inMode(enforce.CheckOnly, 1, d("user=ann"))).finish())
	w.wantCounted()
	w.want("a request", false, w.begin(d("user=ann")).finish())
	w.wantCounted("credit")
}
