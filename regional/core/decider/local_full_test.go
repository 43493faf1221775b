package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

const localFullRules = `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 10, quota: {standing_share: 1, on_store_failure: local_full}}
  - key: no_share
    rate_limit: {unit: minute, requests_per_unit: 10, quota: {standing_share: 0, on_store_failure: local_full}}
  - key: zero
    rate_limit: {unit: minute, requests_per_unit: 0, quota: {enforcement: local_first}}
  - key: bucket
    rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: local_first}}
  - key: fixed
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: fixed_window}}
  - key: sliding
    rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: per_region, algorithm: sliding_window_log}}
`

// passing returns how many of n requests are admitted.
func (w *world) passing(n int, entries string) (admitted int) {
	w.t.Helper()
	for range n {
		if !w.decide(1, d(entries)).Over {
			admitted++
		}
	}
	return admitted
}

// wantPassing fails the test unless so many of 20 requests are admitted.
func (w *world) wantPassing(what string, want int, entries string) {
	w.t.Helper()
	if have := w.passing(20, entries); have != want {
		w.t.Errorf("%s: %d requests of %s pass, want %d", what, have, entries, want)
	}
}

// seeAgents has the enforcer read the store, and says how many agents the region has.
func (w *world) seeAgents(n int) {
	w.e.SetView(View{Region: w.store.State(w.time()).Region, Now: w.time(), At: w.now, Agents: n})
}

// comeBack ends an outage of the store, and charges it.
func (w *world) comeBack(agents int) {
	w.t.Helper()
	w.fail = nil
	w.seeAgents(agents)
	w.settle()
	if n := w.e.Owing(); n > 0 {
		w.t.Errorf("%d keys still owe something", n)
	}
}

func TestLocalFullAdmitsTheAgentsPartAndChargesIt(t *testing.T) {
	for _, key := range []string{"user=a", "bucket=a", "fixed=a", "sliding=a"} {
		w := newWorld(t, localFullRules)
		w.seeAgents(2)
		w.fail = enforce.ErrStoreDown
		w.wantPassing("one of two agents, at once", 5, key)
		w.comeBack(2)
		w.wantPassing("the store has the rest", 5, key)
	}
}

func TestLocalFullHasAtLeastOneRequest(t *testing.T) {
	w := newWorld(t, localFullRules)
	w.seeAgents(20)
	w.fail = enforce.ErrStoreDown
	w.wantPassing("half a request", 1, "user=a")
	w.wantPassing("no share", 1, "no_share=a")
	w.wantPassing("a limit of 0", 0, "zero=a")
	w.now += time.Minute
	w.wantPassing("one in each period", 1, "no_share=a")

	w.connect(1)
	w.comeBack(20)
	k := key(w, d("no_share=a"))
	if rec, ok := w.store.Read(k); !ok || rec.Level >= 0 {
		t.Errorf("a key without a share is not charged: %+v", rec)
	}
	for _, c := range w.charged {
		if repaid, ok := c.Standing.TimeTo(-c.Tokens, 0); c.Key == k && (!ok || repaid > 3*60*quota.Second) {
			t.Errorf("the record of that debt stays for %v", repaid.Duration())
		}
	}
}

// The region has no share, so only a lease can repay what max_debt has let the client owe.
func TestAChargeFromMemoryRepaysNoOtherDebt(t *testing.T) {
	w := newWorld(t, `domain: api
descriptors:
  - key: user
    rate_limit:
      unit: second
      requests_per_unit: 20
      quota: {on_store_failure: local_full, standing_share: 0, max_debt: 5, settle: true}
`)
	w.decide(5, d("user=a"))
	w.now += time.Minute
	w.fail = enforce.ErrStoreDown
	w.decide(3, d("user=a"))
	w.comeBack(1)
	if rec, _ := w.store.Read(key(w, d("user=a"))); len(w.charged) == 0 || rec.Level > -5*quota.Token {
		t.Errorf("after the charges %+v, the record is %+v", w.charged, rec)
	}
}

func TestAStoreThatComesAndGoesGivesNoFurtherBursts(t *testing.T) {
	for _, key := range []string{"user=a", "bucket=a", "fixed=a", "sliding=a"} {
		w := newWorld(t, localFullRules)
		admitted := 0
		for range 10 {
			w.fail = enforce.ErrStoreDown
			admitted += w.passing(20, key)
			w.now += 200 * time.Millisecond
			w.comeBack(1)
			admitted += w.passing(20, key)
			w.now += 200 * time.Millisecond
		}
		if admitted != 10 {
			t.Errorf("%s: %d requests pass in ten outages of four seconds in all, want 10", key, admitted)
		}
	}
}

func TestLocalFullGainsNothingWhileItsShareIsLent(t *testing.T) {
	w := newWorld(t, localFullRules, withDefaultTiming)
	w.fail = enforce.ErrStoreDown
	w.wantPassing("before the leader has answered", 10, "user=lent")
	w.wantPassing("before the leader has answered", 10, "user=own")
	w.e.Away()
	w.e.SetAsleep(quota.Asleep{Session: 1, Epoch: 1, Keys: []quota.Key{key(w, d("user=lent"))}})
	w.e.Lost(w.now, 0)
	w.now += 30 * time.Second
	w.wantPassing("others use the refill", 0, "user=lent")
	w.wantPassing("half a minute later", 5, "user=own")
}

// A client who kept to the limit through a long outage must not find a debt afterwards, and one who did not must.
func TestWhatLocalFullChargesAfterALongOutage(t *testing.T) {
	w := newWorld(t, localFullRules, withDefaultTiming)
	w.now += time.Second
	w.fail = enforce.ErrStoreDown
	for range 100 {
		w.now += 12 * time.Second
		w.want("half of the limit", false, w.decide(1, d("bucket=modest")))
		w.passing(20, "bucket=greedy")
		w.passing(20, "user=greedy")
	}
	w.comeBack(1)
	w.wantPassing("modest", 9, "bucket=modest")
	w.wantPassing("greedy", 0, "bucket=greedy")
	w.wantPassing("greedy and strict", 0, "user=greedy")
	w.now += 66 * time.Second
	w.wantPassing("a strict key owes one more burst at most", 1, "user=greedy")
}

// The first burst is a surplus over the store's record. A client who leaves refill unused has repaid it.
func TestLocalFullChargesNoSurplusThatUnusedRefillHasRepaid(t *testing.T) {
	w := newWorld(t, localFullRules, withDefaultTiming)
	w.now += time.Second
	w.fail = enforce.ErrStoreDown
	w.wantPassing("a rush at the beginning", 10, "user=gone")
	for range 100 {
		w.now += 12 * time.Second
		w.want("half of the limit", false, w.decide(1, d("user=modest")))
	}
	w.comeBack(1)
	w.wantPassing("modest", 9, "user=modest")
	w.wantPassing("long after a rush", 10, "user=gone")
}

func TestARequestDoesNotSpinOnARefillThatIsLent(t *testing.T) {
	w := newWorld(t, `{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 100000,
  quota: {standing_share: 1, on_store_failure: local_full}}}]}`, withDefaultTiming)
	w.fail = enforce.ErrStoreDown
	w.want("the burst", false, w.decide(100000, d("user=lent")))
	w.e.Away()
	w.e.SetAsleep(quota.Asleep{Session: 1, Epoch: 1, Keys: []quota.Key{key(w, d("user=lent"))}})
	w.e.Lost(w.now, 0)
	w.waitsWithoutStore = true
	w.want("one more", true, w.decide(1, d("user=lent")))
	if n := len(w.waited); n == 0 || n > 100 {
		t.Errorf("it has waited %d times", n)
	}
}
