package enforce

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// silentStore answers no take whose caller is out of time, and says that it has been silent for some time.
type silentStore struct {
	Store
	unanswered time.Duration
}

func (s silentStore) Take(ctx context.Context, t Take) (TakeResult, error) {
	if ctx.Err() != nil {
		return TakeResult{Unanswered: s.unanswered}, ErrStoreDown
	}
	return s.Store.Take(ctx, t)
}

// decideTooLate decides a request whose deadline has passed.
func (w *world) decideTooLate(req Request) Decision {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 0)
	defer cancel()
	req.Domain = "api"
	dec, err := w.e.Decide(ctx, w.now, req)
	if err != nil {
		w.t.Fatal(err)
	}
	return dec
}

func TestOnlyASilentStoreBeginsAnOutage(t *testing.T) {
	timeOutOnSpentBuckets(t, quota.NewestVersion, 10)
}

// timeOutOnSpentBuckets checks which timeouts begin an outage. Before that, it sends some requests to a limit of 10.
func timeOutOnSpentBuckets(t *testing.T, cluster quota.ClusterVersion, requests int) {
	for unanswered, isOutage := range map[time.Duration]bool{0: false, OutageAfter - 1: false, OutageAfter: true} {
		for _, key := range []string{"user=a", "bucket=a", "fixed=a", "sliding=a"} {
			logged := false
			w := newWorldAt(t, cluster, localFullRules, func(c *Config) {
				c.Store = silentStore{c.Store, unanswered}
				c.Failed = func(error) { logged = true }
			})
			if have := w.passing(requests, key); have != 10 {
				t.Errorf("with time, %d requests of %s pass, want 10", have, key)
			}
			admitted := !w.decideTooLate(Request{Descriptors: []Descriptor{d(key)}}).Over
			if down := w.e.outage.Down(); admitted != isOutage || down != isOutage || logged != isOutage {
				t.Errorf("%s after %v: admitted %v, outage %v, logged %v; want all %v",
					key, unanswered, admitted, down, logged, isOutage)
			}
		}
	}
}

func TestAShortDeadlineDeniesNobodyDuringAnOutage(t *testing.T) {
	w := newWorld(t, localFullRules, func(c *Config) { c.Store = silentStore{Store: c.Store} })
	w.e.Lost(w.now, 0)
	w.want("a new client", false, w.decideTooLate(Request{Descriptors: []Descriptor{d("bucket=a")}}))
}

func TestAShortDeadlineWaivesNoSettlement(t *testing.T) {
	w := newWorld(t, localFullRules, func(c *Config) { c.Store = silentStore{Store: c.Store} })
	w.decideTooLate(Request{Settle: true, Descriptors: []Descriptor{d("user=a", 7)}})
	w.comeBack(1)
	w.wantPassing("the rest", 3, "user=a")
}

func TestALateCostDoesNotBillAnotherBudgetAfterTheDeadline(t *testing.T) {
	const doc = `domain: api
descriptors:
  - {key: answer, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: after}}}
  - {key: upload, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, costs: before}}}
`
	w := newRetryWorld(t, doc, false)
	store := w.e.cfg.Store
	w.e.cfg.Store = silentStore{store, OutageAfter}
	ctx, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	req := Request{Domain: "api", Hits: 10, Descriptors: []Descriptor{d("answer=ann"), d("upload=ann")}}
	decision, err := w.e.Decide(ctx, w.now, req)
	if err != nil {
		t.Fatal(err)
	}
	w.want("the caller has left", true, decision)
	w.e.cfg.Store = store
	w.wantUsed("api|answer=ann", 10)
	w.wantUsed("api|upload=ann", 0)
}
