package enforce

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
			if r.charges[0].StoreAway {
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
