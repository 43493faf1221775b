package world

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

func TestTheAuditorKnowsWhatMayBeOwed(t *testing.T) {
	for _, tt := range []struct {
		reason          string
		cost            int64
		settle          bool
		level, unplaced int64 // after the take
		broken          bool
	}{
		{"all that may be owed", 30, false, -20, 0, false},
		{"more", 30, false, -21, 0, true},
		{"of a bucket in debt", 10, false, -10, 0, true},
		{"a settlement of a bucket in debt", 10, true, -10, 0, false},
		{"that is too deep", 10, true, -21, 0, true},
		{"nothing of a bucket below the floor", 10, true, -30, 10, false},
		{"a part, down to the floor", 10, true, -20, 4, false},
		{"a part, though there is room", 10, true, -19, 4, true},
		{"a refund leaves what it finds", -5, false, -30, 0, false},
	} {
		w := begun(t, quiet(1, "burst: 40, max_debt: 20"))
		r := w.regions[0]
		audit := w.audit
		ask := bucket.Ask{Key: w.keys[0].key, Cost: quota.Tokens(tt.cost) * quota.Token, Settle: tt.settle}
		ask.Debt = 20 * quota.Token
		audit.checkDebt(r, ask, bucket.Verdict{
			Level: quota.Tokens(tt.level) * quota.Token, Uncharged: quota.Tokens(tt.unplaced) * quota.Token,
		})
		if have := broken(w); (have == "Debt") != tt.broken || have != "" && have != "Debt" {
			t.Errorf("%s: have %q broken", tt.reason, have)
		}
	}
}

func headroom(w *World) int64 {
	tokens, _ := w.rates.Headroom(w.keys[0].key)
	return tokens.Floor()
}

func refund(w *World, hits uint64) {
	back := enforce.Descriptor{Entries: w.keys[0].Entries, Hits: &hits, Refund: true}
	w.amend(w.regions[0], 0, enforce.Request{Domain: "shop", Descriptors: []enforce.Descriptor{back}})
}

// Refunded tokens may be admitted again, up to the amount that the bucket accepted.
func TestTheAuditorCountsWhatABucketHasTakenBack(t *testing.T) {
	w := begun(t, quiet(1, "burst: 40, standing_share: 1"))
	w.request(w.regions[0], 0, 5, "")
	w.request(w.regions[1], 0, 20, "")
	refund(w, 9)
	if have := headroom(w); have != 20 || w.audit.keys[0].givenBack != 5*quota.Token {
		t.Errorf("have %d left, and %v given back, want 20 and 5", have, w.audit.keys[0].givenBack)
	}
}

// A region spends a lease beyond its standing share, and loses its session. The store then withholds what is refunded,
// but keeps it for the next session.
func TestTheAuditorCountsARefundThatAFixedWindowWithholds(t *testing.T) {
	p := quiet(40, "")
	const limit = "unit: hour, requests_per_unit: 40, quota: {algorithm: fixed_window, standing_share: 0.5}"
	p.Rules = nearby(limit, 2, 1).Rules
	w := begun(t, p)
	r := w.regions[0]
	k := w.current(w.life(w.keys[0]))
	now := r.time()
	state := r.store.State(now)
	standing := r.adoption().StandingAt(k, now, r.agents[0].wall())
	grant := quota.Assignment{Key: k, Session: state.Session, Epoch: 1, Credit: quota.Whole(20)}
	grant.Lease.Burst = quota.Whole(30)
	_, err := r.store.Apply(now, state.Incarnation, bucket.ApplyAsk{Assignment: grant, Standing: standing})
	if err != nil {
		t.Fatal(err)
	}
	asks := []bucket.Ask{{Key: k, Cost: quota.Whole(20), Standing: standing, Mode: bucket.ModeShareOnly}}
	if admitted, _ := r.store.Take(now, asks); !admitted {
		t.Fatal("the lease admits nothing")
	}
	w.rates.Admit(r.number, k, asks[0].Cost)
	r.store.Drop(state.Session)

	asks[0].Cost = -quota.Whole(3)
	before := r.refundLevels(asks)
	r.store.Take(now, asks)
	r.auditRefunds(asks, before)
	if have, _ := w.rates.Headroom(k); have.Floor() != 23 {
		t.Errorf("have %v left, want 23", have)
	}
}

// During a store outage, an agent refunds only what it admitted from memory.
func TestTheAuditorCountsWhatAnAgentForgetsThatItOwes(t *testing.T) {
	w := begun(t, quiet(40, "on_store_failure: local"))
	r := w.regions[0]
	r.outage(60*quota.Second, false)
	w.request(r, 0, 1, "")
	w.pass(5 * quota.Second)
	w.request(r, 0, 4, "")
	owed := r.agents[0].owed[w.keys[0].key]
	for range 2 {
		refund(w, 3)
	}
	if have := w.audit.keys[0].givenBack; owed < 4*quota.Token || have != owed || headroom(w) != 40 {
		t.Errorf("%v of %v were given back, and %d are left", have, owed, headroom(w))
	}
}

// A store reset erases the region's debt. Exactly that much may be admitted again.
func TestADebtIsForgottenWithItsStore(t *testing.T) {
	w := begun(t, quiet(1, "burst: 40, max_debt: 20, standing_share: 1"))
	r := w.regions[0]
	k := w.keys[0].key
	w.request(r, 0, 35, "")
	owed := w.owed(k)
	r.reset(true)
	if owed != 15*quota.Token || headroom(w) != 20 || w.owed(k) != 0 {
		t.Errorf("%v were owed, %d are left, and %v are owed still", owed, headroom(w), w.owed(k))
	}
}

// An admission that bypasses the store is detected, even for a key that is not in the plan.
func TestTheAuditorSeesWhatNoStoreHasTaken(t *testing.T) {
	for hits, want := range map[uint32]string{40: "", 41: "Bound"} {
		w := begun(t, quiet(1, "burst: 40"))
		stranger := enforce.Descriptor{Entries: []rules.Entry{{Key: "user", Value: "eve"}}}
		req := enforce.Request{Domain: "shop", Hits: hits, Descriptors: []enforce.Descriptor{stranger}}
		admitted := enforce.Decision{Statuses: []enforce.Status{{Rule: w.keys[0].rule}}}
		w.regions[0].agents[0].auditRates(&caller{req: req}, &admitted)
		if have := broken(w); have != want {
			t.Errorf("%d hits: have %q broken, want %q", hits, have, want)
		}
	}
}
