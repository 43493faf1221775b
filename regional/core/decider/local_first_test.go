package decider

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// receive gives the enforcer an answer to a sync that was sent when the region had that state.
func (w *world) receive(a quota.UseAnswer, sent bucket.State) {
	w.t.Helper()
	if err := w.e.HearUse(w.t.Context(), w.now, &a, sent); err != nil {
		w.t.Fatal(err)
	}
}

// report returns the next report, and the region's state when it is sent.
func (w *world) report() (*quota.UseReport, bucket.State) {
	var req quota.SyncRequest
	w.e.ReportUse(w.now, &req)
	return req.Use, w.store.State(w.time())
}

// reporting returns a world whose agent knows the leader's clock.
func reporting(t *testing.T) *world {
	w := newWorld(t, localFullRules)
	w.receive(quota.UseAnswer{Term: 1, Now: 100 * quota.Second}, w.store.State(w.time()))
	return w
}

// withLimit returns localFullRules with another number for the rates of one enforcement.
func withLimit(enforcement string, requests int) string {
	rest := ", quota: {enforcement: " + enforcement
	return strings.ReplaceAll(localFullRules, "10"+rest, strconv.Itoa(requests)+rest)
}

func behind(full quota.Micros) quota.UseAnswer {
	return quota.UseAnswer{Term: 1, Counted: true, Behind: []quota.KeyBehind{{Full: full}}}
}

func TestUseIsReportedOnceAndAsksForNoLease(t *testing.T) {
	w := reporting(t)
	w.wantPassing("the whole limit", 10, "bucket=a")
	w.wantPassing("a rate for each region", 10, "fixed=a")
	if wait, ok := w.e.UseDue(w.now); !ok || wait != time.Second || len(w.seen) > 0 || len(w.waited) > 0 {
		t.Errorf("the report is due in %v, %t; demand %v, waits %v", wait, ok, w.seen, w.waited)
	}
	w.now += time.Second
	r, _ := w.report()
	use := r.Keys[0]
	if len(r.Keys) != 1 || r.Since != 100*quota.Second || use.Used != 60*quota.Second || use.Full != 59*quota.Second {
		t.Errorf("have %+v", r)
	}
	if again, _ := w.report(); again != nil {
		t.Errorf("without an answer it is sent again: %+v", again)
	}
	if counted, uncounted := w.e.UseCounts(); counted != 0 || uncounted != 10 {
		t.Errorf("%d are counted and %d are not, want 0 and 10", counted, uncounted)
	}
}

func TestPrefetchedTokensAndRefundsAreReported(t *testing.T) {
	w := newWorld(t, withLimit("local_first", 60000),
		func(c *Config) { c.Copies = true })
	w.receive(quota.UseAnswer{Term: 1}, w.store.State(w.time()))
	for range 1000 {
		w.now += 500 * time.Microsecond
		w.passing(1, "bucket=a")
	}
	if w.takes > 500 {
		t.Fatalf("%d takes: nothing was prefetched", w.takes)
	}
	refund := d("bucket=a", 300)
	refund.Refund = true
	w.decide(0, refund)
	if r, _ := w.report(); r.Keys[0].Used != 700*quota.Second/1000 {
		t.Errorf("have %+v, want 0.7 s", r)
	}
}

func TestStaleUseIsNotReported(t *testing.T) {
	w := reporting(t)
	w.passing(3, "bucket=a")
	w.now += 3 * time.Second
	w.passing(1, "bucket=a")
	if r, _ := w.report(); r.Keys[0].Used != 6*quota.Second {
		t.Errorf("have %+v, want one request", r)
	}
}

// The report is sent at 0 s, and the leader says that the bucket needs 66 s: a debt of one request.
func TestALateAnswerMakesNobodyWaitLonger(t *testing.T) {
	for _, late := range []time.Duration{0, 8 * time.Second} {
		w := reporting(t)
		w.passing(1, "bucket=a")
		_, sent := w.report()
		w.now += late
		w.receive(behind(66*quota.Second), sent)
		w.receive(behind(66*quota.Second), sent) // an answer that comes twice counts once
		have := w.want("in debt", true, w.decide(1, d("bucket=a"))).Retry
		if (late + have).Round(time.Millisecond) != 12*time.Second {
			t.Errorf("an answer after %v: retry in %v, want at 12 s", late, have)
		}
	}
}

func TestAnAnswerNeverRaisesABucket(t *testing.T) {
	w := reporting(t)
	w.passing(1, "bucket=a")
	_, sent := w.report()
	w.passing(8, "bucket=a")
	w.receive(behind(12*quota.Second), sent)
	w.wantPassing("the region knows more", 1, "bucket=a")
}

func TestAnAnswerForAnotherLimitIsDropped(t *testing.T) {
	w := reporting(t)
	w.passing(1, "bucket=a")
	before, sent := w.report()
	w.adopt(withLimit("local_first", 11))
	w.receive(behind(600*quota.Second), sent)
	w.wantPassing("one of the new 11 is spent", 10, "bucket=a")
	if after, _ := w.report(); after.Keys[0].Fingerprint == before.Keys[0].Fingerprint {
		t.Error("the new limit has the central bucket of the old one")
	}
}

func TestFingerprintsDependOnTheSecret(t *testing.T) {
	fingerprint := func(secret byte) uint64 {
		w := newWorld(t, localFullRules)
		w.receive(quota.UseAnswer{Secret: quota.UseSecret{secret}}, w.store.State(w.time()))
		w.passing(1, "bucket=a")
		r, _ := w.report()
		return r.Keys[0].Fingerprint
	}
	if first, same, other := fingerprint(1), fingerprint(1), fingerprint(2); first != same || first == other {
		t.Errorf("have %x, %x with the same secret, and %x with another", first, same, other)
	}
}

func TestARegionsOwnWindowFollowsItsLimit(t *testing.T) {
	for _, key := range []string{"fixed=a", "sliding=a"} {
		w := newWorld(t, localFullRules)
		w.wantPassing("at first", 10, key)
		w.adopt(withLimit("per_region", 15))
		w.wantPassing("raised by five", 5, key)
	}
}
