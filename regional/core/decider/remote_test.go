package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAPayerKeepsItsReserve(t *testing.T) {
	w := newRemoteWorld(t, "")
	w.decide(100, d("org=acme"))
	forged := func(c *quota.RemoteCharge) {
		c.Bucket = quota.BucketState{Level: quota.MaxTokens, Burst: quota.MaxTokens}
	}
	for range 300 {
		w.payFor("org=acme", 1, forged)
	}
	w.wantLevel("org=acme", 100)
	if len(w.counted) != 100 {
		t.Errorf("it has paid %d times, want 100", len(w.counted))
	}
}

func TestAPayerDeclines(t *testing.T) {
	var w *remoteWorld
	for _, tt := range []struct {
		reason, options string
		change          func(*quota.RemoteCharge)
	}{
		{"another session", "", func(c *quota.RemoteCharge) { c.ID.Session++ }},
		{"another limit", "", func(c *quota.RemoteCharge) { c.Limit.Burst++ }},
		{"no rule", "", func(c *quota.RemoteCharge) { c.ID.Key = "api|nobody=x" }},
		{"local first", "enforcement: local_first", func(*quota.RemoteCharge) {}},
		{"a lapsed session", "on_disconnect: allow", func(*quota.RemoteCharge) { w.now += time.Minute }},
		{"a store error", "on_store_failure: allow", func(*quota.RemoteCharge) { w.fail = enforce.ErrStoreDown }},
		{"a lost answer", "", func(*quota.RemoteCharge) { w.lost = enforce.ErrStoreDown }},
		{"debts of an outage", "", func(*quota.RemoteCharge) {
			w.fail = enforce.ErrStoreDown
			w.decide(1, d("user=ann"))
			w.fail = nil
			w.decide(1, d("org=acme"))
		}},
	} {
		w = newRemoteWorld(t, tt.options)
		if res := w.payFor("user=ann", 1, tt.change); res.Outcome != quota.ChargeDeclined {
			t.Errorf("%s: have %+v", tt.reason, res)
		}
	}
}

func TestAKeyThatHasChargedOrPaidIsNeverCalm(t *testing.T) {
	for history, play := range map[string]func(*remoteWorld){
		"nothing": func(*remoteWorld) {},
		"paid":    func(w *remoteWorld) { w.payFor("user=ann", 1) },
		"charged": func(w *remoteWorld) { w.beginCharge().answer(quota.ChargePaid) },
	} {
		w := newRemoteWorld(t, "")
		play(w)
		for range 5 {
			w.now += 5 * time.Second
			w.sync(1)
			w.tracker.Collect(w.time())
		}
		w.want(history, false, w.decide(1, d("user=ann")))
		if have := w.tracker.Pressing(); have != (history != "nothing") {
			t.Errorf("%s: have pressing %v", history, have)
		}
	}
}
