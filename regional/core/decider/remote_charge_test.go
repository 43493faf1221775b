package decider

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func withCopies(c *Config) { c.Copies = true }

func TestAPaymentAdmitsOneRequest(t *testing.T) {
	w := newRemoteWorld(t, "", withCopies)
	first := w.beginCharge(d("org=acme"))
	second := w.begin(d("user=ann"))
	first.answer(quota.ChargePaid)
	first.answer(quota.ChargePaid)
	w.want("the paid request", false, first.finish())
	w.want("one beside it", true, second.finish())
	w.want("a later one", true, w.decide(1, d("user=ann")))
	w.wantCounted("paid", "lost", "unanswered")
	w.wantLevel("org=acme", 299)
}

func TestAnOutdatedPaymentAdmitsNothing(t *testing.T) {
	for reason, meanwhile := range map[string]func(*remoteWorld){
		"a second has passed": func(w *remoteWorld) { w.now += time.Second },
		"a new session":       func(w *remoteWorld) { w.sync(2) },
		"a lower limit":       func(w *remoteWorld) { w.adopt(remoteRules(5, "minute", "")) },
	} {
		w := newRemoteWorld(t, "")
		r := w.beginCharge(d("org=acme"))
		meanwhile(w)
		r.answer(quota.ChargePaid)
		w.want(reason, true, r.finish())
		w.wantCounted("lost")
		w.wantLevel("org=acme", 300)
	}
}

func TestAPaymentOutlastsTheEditOfAnotherRule(t *testing.T) {
	w := newRemoteWorld(t, "")
	r := w.beginCharge()
	w.adopt(strings.Replace(remoteRules(10, "minute", ""), "1000", "500", 1))
	r.answer(quota.ChargePaid)
	w.want("after the edit", false, r.finish())
	w.wantCounted("paid")
}

func TestNoRemoteChargeWhileAnotherLimitDenies(t *testing.T) {
	for _, tt := range []struct {
		reason, unit string
		left, cost   uint64 // of the other limit
		want         int
	}{
		{"it has plenty", "minute", 299, 1, 1},
		{"it needs a lease", "minute", 0, 1, 0},
		{"it needs a lease, beside a fast limit", "second", 0, 1, 0},
		{"it can never admit", "second", 299, 2000, 0},
		{"it has the cost", "minute", 1, 1, 1},
	} {
		w := newRemoteWorldOf(t, remoteRules(10, tt.unit, ""))
		w.decide(1, d("user=ann", 3), d("org=acme", 300-tt.left))
		if r := w.begin(d("user=ann"), d("org=acme", tt.cost)); len(r.charges) != tt.want {
			t.Errorf("%s: have %d charges, want %d", tt.reason, len(r.charges), tt.want)
		}
	}
}

func TestACachedDenialMakesNoRemoteCharge(t *testing.T) {
	w := newRemoteWorld(t, "", withCopies)
	w.takeBeside("user=ann", 3*quota.Token)
	w.timeLeft = 20 * time.Millisecond
	for range 70 { // until the key's requests stop waiting
		w.begin(d("user=ann")).finish()
	}
	w.takeBeside("user=ann", -quota.Token)
	if !w.begin(d("user=ann")).Over {
		t.Fatal("the denial is not cached")
	}
	w.timeLeft = time.Second
	if r := w.begin(d("user=ann")); r.wait != nil || r.Over {
		t.Errorf("have %+v, want the refunded token", r)
	}
}

// Such requests get the same answer after the same time as without remote charges, and cause the same reports.
func TestHastyRequestsMakeNoRemoteCharge(t *testing.T) {
	for _, tt := range []struct {
		options, entries string
		timeLeft         time.Duration
		req              enforce.Request
	}{
		{"cold_start_wait: 0s", "user=ann", time.Second, enforce.Request{}},
		{"cold_start_wait: 100ms", "user=ann", time.Second, enforce.Request{}},
		{"", "user=ann", 20 * time.Millisecond, enforce.Request{}},
		{"", "user=ann", remoteRoundTrip, enforce.Request{}},
		{"", "user=ann", time.Second, enforce.Request{Waits: true}},
		{"", "user=ann", time.Second, enforce.Request{Reserves: true}},
		{"", "user=ann", time.Second, enforce.Request{Settle: true}},
		{"algorithm: fixed_window", "user=ann", time.Second, enforce.Request{}},
		{"algorithm: sliding_window_log", "user=ann", time.Second, enforce.Request{}},
		{"enforcement: local_first", "user=ann", time.Second, enforce.Request{}},
		{"on_cold_start: admit", "user=ann", time.Second, enforce.Request{}},
		{"on_disconnect: hold", "user=ann", time.Second, enforce.Request{}},
		{"", "shadow=x", time.Second, enforce.Request{}},
		{"", "either=x", time.Second, enforce.Request{}},
	} {
		tt.req.Domain = "api"
		tt.req.Descriptors = []enforce.Descriptor{d(tt.entries)}
		w := newRemoteWorld(t, tt.options)
		w.timeLeft = tt.timeLeft
		plain := newRemoteWorld(t, tt.options)
		plain.e.Remote().SetUp(false)
		plain.timeLeft = tt.timeLeft
		for range 12 {
			r := w.beginRequest(tt.req)
			have := r.finish()
			want := plain.beginRequest(tt.req).finish()
			if len(r.charges) > 0 || have.Over != want.Over || w.now != plain.now {
				t.Fatalf("%+v: have %+v after %d charges, want %+v", tt, have, len(r.charges), want)
			}
		}
		if !reflect.DeepEqual(w.seen, plain.seen) {
			t.Errorf("%+v: have demand %+v, want %+v", tt, w.seen, plain.seen)
		}
	}
}

func TestAHugeKeyMakesNoRemoteCharge(t *testing.T) {
	name := strings.Repeat("k", quota.MaxChargedKey/8)
	rule := "rate_limit: {unit: minute, requests_per_unit: 2}"
	for range 8 {
		rule = fmt.Sprintf("descriptors: [{key: %s, %s}]", name, rule)
	}
	w := newRemoteWorldOf(t, "domain: api\n"+rule)
	if r := w.begin(d(strings.Repeat(name+"=x|", 7) + name + "=x")); len(r.charges) > 0 || r.wait == nil {
		t.Errorf("have %+v, want a wait for a lease", r)
	}
}

func TestADryRunMakesNoRemoteCharge(t *testing.T) {
	w := newRemoteWorld(t, "")
	_, err := w.e.Look(t.Context(), w.now,
		enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=ann", 4)}})
	if unsent := w.e.Remote().Unsent(); err != nil || unsent.Len() > 0 {
		t.Errorf("have %+v, %v", unsent, err)
	}
	if res := w.payFor("user=ann", 3); res.Outcome != quota.ChargePaid {
		t.Errorf("the dry run has left a reserve: %+v", res)
	}
}

func TestAnAgentFollowsAdvice(t *testing.T) {
	for _, tt := range []struct {
		reason          string
		advice          quota.Advice
		age             time.Duration
		cost, elsewhere uint64
		charges         int
		waits           bool
	}{
		{"deny", quota.AdviseDeny, 0, 1, 7, 0, false},
		{"deny, but the share holds no request", quota.AdviseDeny, 0, 4, 7, 1, true},
		{"deny, long ago", quota.AdviseDeny, time.Second, 1, 7, 1, true},
		{"lease", quota.AdviseLease, 0, 1, 7, 0, true},
		{"charge", quota.AdviseCharge, 0, 1, 7, 1, true},
		{"charge, but nothing is left", quota.AdviseCharge, 0, 1, 0, 0, false},
	} {
		w := newRemoteWorld(t, "")
		w.decide(3, d("user=ann"))
		w.e.SetElsewhere(w.now-tt.age, []quota.Elsewhere{
			{Key: "api|user=ann", Tokens: quota.Whole(tt.elsewhere), Advice: tt.advice, AdviceFor: time.Second},
		})
		if r := w.begin(d("user=ann", tt.cost)); len(r.charges) != tt.charges || (r.wait != nil) != tt.waits {
			t.Errorf("%s: have %d charges and the wait %+v", tt.reason, len(r.charges), r.wait)
		}
	}
}

// The region's lease refills a request within a second, so a few tokens elsewhere are usually not worth a wait.
func TestADeclinedChargeWaitsForTheLastTokens(t *testing.T) {
	for left, waits := range map[uint64]bool{2: true, 0: false} {
		w := newRemoteWorldOf(t, remoteRules(15, "second", ""))
		k := key(w.world, d("user=ann"))
		w.grant(k, 1, 3, 5, 5*quota.Token)
		w.want("the lease", false, w.decide(9, d("user=ann")))
		r := w.begin(d("user=ann"))
		w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k, Tokens: quota.Whole(left)}})
		r.answer(quota.ChargeDeclined)
		if have := r.wait != nil; have != waits {
			t.Errorf("with %d tokens elsewhere: it waits %t, want %t", left, have, waits)
		}
	}
}

// Each denial that a charge pays runs the key's waiting period, so the lease can come at any point of its pause.
func TestADeclinedChargeWaitsAfterOthersWerePaid(t *testing.T) {
	for paid := range 12 {
		w := newRemoteWorld(t, "")
		k := key(w.world, d("user=ann"))
		w.want("the share", false, w.decide(3, d("user=ann")))
		charge := func(outcome quota.ChargeOutcome) *openRequest {
			w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: k, Tokens: quota.Whole(10)}})
			r := w.begin(d("user=ann"))
			r.answer(outcome)
			return r
		}
		for range paid {
			charge(quota.ChargePaid)
			w.now += 200 * time.Millisecond
		}
		if r := charge(quota.ChargeDeclined); r.wait == nil {
			t.Errorf("after %d payments, the request does not wait for its lease", paid)
		}
	}
}

// The leader moves no lease during a burst of charges, although the agent has asked for one.
func TestARequestMakesAChargeIfItsLeaseIsOverdue(t *testing.T) {
	w := newRemoteWorld(t, "cold_start_wait: 900ms")
	w.want("the share", false, w.decide(3, d("user=ann")))
	w.e.remote.ahead.Asked(w.now, key(w.world, d("user=ann")))
	w.now += remoteRoundTrip / 2
	began := w.now
	r := w.begin(d("user=ann"))
	for r.wait != nil && len(r.charges) == 0 {
		w.now += r.wait.Most
		r.resume(false)
	}
	if waited := w.now - began; len(r.charges) != 1 || waited < leaseRoundTrips*remoteRoundTrip {
		t.Fatalf("have %d charges after %v, want 1 after the time of a lease", len(r.charges), waited)
	}
	r.answer(quota.ChargePaid)
	w.want("the paid request", false, r.finish())
}

func TestChargesFollowTheLimitAndNotTheRequests(t *testing.T) {
	w := newRemoteWorld(t, "")
	charges := 0
	for range 100 {
		charges += len(w.begin(d("user=ann")).charges)
	}
	if charges != 7 {
		t.Errorf("have %d charges for the 7 tokens outside of the region", charges)
	}
}

func TestBeyondTheBoundOfItsRuleARequestWaitsForALease(t *testing.T) {
	w := newRemoteWorld(t, "")
	var last *openRequest
	for i := range 2000 {
		last = w.begin(d(fmt.Sprint("user=", i), 4))
	}
	if len(last.charges) > 0 || last.wait == nil || w.seen[len(w.seen)-1].Patient {
		t.Errorf("have %+v, reported as %+v", last, w.seen[len(w.seen)-1])
	}
	if r := w.begin(d("org=acme", 301)); len(r.charges) != 1 {
		t.Error("another rule makes no charge")
	}
}

func TestACancelledRequestClosesItsCharge(t *testing.T) {
	w := newRemoteWorld(t, "")
	r := w.beginCharge(d("org=acme"))
	r.cancel()
	r.resume(false)
	if pending, isUp := w.e.remote.client.Pending("api|user=ann"); pending != 0 || !isUp || w.waiting() != 0 {
		t.Errorf("have %v pending, up %v, and %d waiting", pending, isUp, w.waiting())
	}
	r.answer(quota.ChargePaid)
	w.wantCounted("unanswered", "lost")
	w.wantLevel("org=acme", 300)
}

func TestRedisFailsAfterAPayment(t *testing.T) {
	for policy, want := range map[string]string{"local": "paid", "local_full": "paid", "allow": "paid", "deny": "lost"} {
		w := newRemoteWorld(t, "on_store_failure: "+policy)
		r := w.beginCharge()
		w.fail = enforce.ErrStoreDown
		r.answer(quota.ChargePaid)
		w.want(policy, want == "lost", r.finish())
		w.wantCounted(want)
		if w.e.Owing() > 0 {
			t.Errorf("%s: the cost is charged a second time", policy)
		}
	}
}

func TestALostPaymentCostsNoBudget(t *testing.T) {
	for delay, used := range map[time.Duration]int64{remoteRoundTrip: 1, time.Second: 0} {
		w := &remoteWorld{}
		budgets := newBudgetWorldWith(t, func(b *budgetWorld, c *Config) {
			w.configure(c)
			c.Reporter = b.reporter
			c.Store = jointStore{c.Store, b}
		})
		wantUsed := func(want int64) {
			t.Helper()
			budgets.reporter.Nudge(usage.All)
			budgets.wantUsed("api|model=m", want)
		}
		w.sync(1)
		w.decide(1, d("ip=x"))
		r := w.begin(d("ip=x"), d("model=m"))
		wantUsed(0)
		w.now += delay
		r.answer(quota.ChargePaid)
		w.want(delay.String(), used == 0, r.finish())
		wantUsed(used)

		if r := w.begin(d("user=ann", 900)); len(r.charges) > 0 || r.wait == nil {
			t.Errorf("have %+v, want a wait for an allowance", r)
		}
	}
}

func TestAPaymentIsLostIfAnotherLimitDeniesMeanwhile(t *testing.T) {
	w := newRemoteWorld(t, "")
	r := w.beginCharge(d("org=acme"))
	w.takeBeside("org=acme", 300*quota.Token)
	r.answer(quota.ChargePaid)
	w.want("the other limit is spent", true, r.finish())
	w.wantCounted("lost")
	w.wantLevel("user=ann", 0)
}

func TestAFailedOverdraftRefundsNoPayment(t *testing.T) {
	w := newRemoteWorld(t, "")
	r := w.beginCharge(d("eager=x"))
	w.takeBeside("eager=x", 300*quota.Token)
	w.e.cfg.Store = overdraftTaken{w.world}
	r.answer(quota.ChargePaid)
	w.want("the overdraft is spent", true, r.finish())
	w.wantCounted("lost")
	w.wantLevel("user=ann", 0)
}

// overdraftTaken is a store in which other requests use up each overdraft first.
type overdraftTaken struct{ *world }

func (s overdraftTaken) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	for _, ask := range t.Asks {
		if ask.Settle {
			ask.Cost = ask.Debt
			s.store.Take(s.time(), []bucket.Ask{ask})
		}
	}
	return s.world.Take(ctx, t)
}
