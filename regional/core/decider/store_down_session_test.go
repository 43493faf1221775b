package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// newLapsedWorld has a store and a leader that answer, but no session, as while one node of a Redis Cluster is down.
// The region has no share of its limit of 2 a minute.
func newLapsedWorld(t *testing.T, options string) *remoteWorld {
	w := newRemoteWorldOf(t, remoteRules(2, "minute", options))
	w.now += time.Minute
	return w
}

func TestARemoteChargePaysForWhatTheStoreDeniesWithoutASession(t *testing.T) {
	w := newLapsedWorld(t, "")
	share := w.takeBeside("org=acme", 0)
	r := w.begin(d("user=ann"), d("org=acme"))
	if len(r.charges) != 1 || r.charges[0].ID.Session != 0 {
		t.Fatalf("have the charges %+v, want one without a session", r.charges)
	}
	r.answer(quota.ChargePaid)
	if w.want("paid", false, r.finish()).Degraded {
		t.Error("the answer says that the store was unavailable")
	}
	w.wantCounted("paid")
	w.wantLevel("org=acme", share-1)
}

// The key is on a healthy node of a Redis Cluster, and the session has not ended yet.
func TestAWindowDoesNotWaitForALeaseWhileAPartOfTheStoreFails(t *testing.T) {
	for _, fails := range []bool{false, true} {
		w := newRemoteWorldOf(t, remoteRules(2, "minute", "algorithm: fixed_window"))
		if fails {
			w.e.Lost(w.now, 0)
			w.want("another key", false, w.begin(d("org=acme")).finish())
		}
		r := w.begin(d("user=ann"))
		if hasCharge := len(r.charges) == 1 && r.charges[0].ID.Session == 0; hasCharge != fails {
			t.Fatalf("a node fails: %v; have the charges %+v", fails, r.charges)
		}
		if fails {
			if r.charges[0].StoreFailed {
				t.Error("the leader may approve the charge, although nothing is stranded")
			}
			r.answer(quota.ChargePaid)
			if w.want("paid", false, r.finish()).Degraded {
				t.Error("the store has not decided the request")
			}
		}
	}
}

func TestADeniedChargeWithoutASessionPausesItsKey(t *testing.T) {
	w := newLapsedWorld(t, "")
	r := w.begin(d("user=ann"))
	r.answer(quota.ChargeDenied)
	w.want("denied", true, r.finish())
	w.want("in the pause", true, w.begin(d("user=ann")).finish())
	w.wantCounted("denied")

	w.now += longestPause
	if r = w.begin(d("user=ann")); len(r.charges) != 1 {
		t.Errorf("have %d charges after the pause, want 1", len(r.charges))
	}
}

func TestWhenADenialWithoutASessionStands(t *testing.T) {
	partitioned := newLapsedWorld(t, "")
	partitioned.e.Remote().SetUp(false)
	for name, w := range map[string]*remoteWorld{
		"no leader":           partitioned,
		"on_disconnect: deny": newLapsedWorld(t, "on_disconnect: deny"),
		"another policy":      newLapsedWorld(t, "on_store_failure: deny"),
	} {
		r := w.begin(d("user=ann"))
		w.want(name, true, r.finish())
		if len(r.charges) != 0 {
			t.Errorf("%s: have the charges %+v, want none", name, r.charges)
		}
	}
}

func TestAWindowIsChargedAtOnceIfItsTokensAreStrandedElsewhere(t *testing.T) {
	w := newRemoteWorldOf(t, remoteRules(2, "minute", "algorithm: sliding_window_log"))
	advice := quota.Elsewhere{Key: key(w.world, d("user=ann")), Advice: quota.AdviseTally, AdviceFor: time.Minute}
	w.e.SetElsewhere(w.now, []quota.Elsewhere{advice})
	r := w.wantCharges("advised", 1, w.begin(d("user=ann")))
	if c := r.charges[0]; c.ID.Session != 0 || c.StoreFailed {
		t.Errorf("have the charge %+v, want one without a session, and nothing stranded here", c)
	}
	r.answer(quota.ChargePaid)
	w.want("paid", false, r.finish())
	if w.e.Owing() != 0 {
		t.Error("this region's store is to be charged too")
	}
}

func TestTheStoreIsChargedWithWhatItsTallyHasPaidElsewhere(t *testing.T) {
	w := newRemoteWorldOf(t, remoteRules(100, "minute", "algorithm: sliding_window_log, standing_share: 0.9"))
	id := quota.ChargeID{Process: 8, Number: 1, Key: key(w.world, d("user=ann")), Cost: 2 * quota.Token}
	w.e.Remote().Receive(quota.RemoteCharges{Results: []quota.ChargeResult{{ID: id, Outcome: quota.ChargeDebited}}}, nil)
	if err := w.e.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.wantLevel("user=ann", 28)
	w.wantCounted("paid_for_other")
}
