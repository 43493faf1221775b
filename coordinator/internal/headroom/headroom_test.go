package headroom

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

const document = "{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 100}}]}"

const ada = quota.Key("api|user=ada")

// opened returns a ledger with an account of 100/s, burst 100.
func opened(t *testing.T) *ledger.Ledger {
	t.Helper()
	l := ledger.New()
	res := l.Apply(1, ledger.Batch{Term: 1, Ops: []ledger.Op{
		ledger.Found{Cluster: "c", Version: quota.NewestVersion, Shares: quota.Shares{{Region: "eu", Weight: 1}}},
		ledger.SetRules{Sources: []quota.Source{{Name: "a.yaml", Text: document}}},
		ledger.OpenSession{Region: "eu", Incarnation: "i"},
		ledger.Offer{Region: "eu", Version: 2},
		ledger.Assign{Region: "eu", Session: 1, Key: ada, Lease: quota.Capacity{Rate: quota.Rate{Tokens: 50 * quota.Token, Per: quota.Second}, Burst: 50 * quota.Token}},
	}})
	for _, err := range res.Errs {
		if err != nil {
			t.Fatal(err)
		}
	}
	return l
}

func usage(agent string, admitted quota.Tokens, window time.Duration) quota.SyncRequest {
	return quota.SyncRequest{Region: "eu", Agent: agent, Usage: []quota.Usage{{Key: ada, Admitted: admitted, Window: window}}}
}

// Whatever the windows and delays of reports: regions that together admit what a
// central bucket would never bring the headroom below zero.
func TestHeadroomOfCorrectRegionsStaysAboveZero(t *testing.T) {
	l := opened(t)
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		var h Monitor
		limit := quota.Capacity{Rate: quota.Rate{Tokens: 100 * quota.Token, Per: quota.Second}, Burst: 100 * quota.Token}
		level, at := limit.Burst, quota.Micros(0)
		agents := []string{"a", "b", "c"}
		since := map[string]quota.Micros{}
		sums := map[string]quota.Tokens{}
		type late struct {
			at  quota.Micros
			req quota.SyncRequest
		}
		var queue []late
		for now := quota.Micros(0); now < 30*quota.Second; now += 20_000 {
			level, _ = limit.Refill(level, now-at)
			at = now
			if r.IntN(4) > 0 { // the greediest regions there can be
				take := level - level%quota.Token
				sums[agents[r.IntN(3)]] += take
				level -= take
			}
			for _, a := range agents {
				if r.IntN(20) == 0 {
					queue = append(queue, late{now + quota.Micros(r.IntN(2_000_000)), usage(a, sums[a], (now - since[a]).Duration())})
					since[a], sums[a] = now, 0
				}
			}
			for i := 0; i < len(queue); i++ {
				if queue[i].at <= now {
					h.Report(now, l, queue[i].req, false)
					queue = append(queue[:i], queue[i+1:]...)
					i--
				}
			}
		}
		if h.worst < 0 || len(h.suspects) > 0 {
			t.Fatalf("seed %d: headroom %v, suspects %v", seed, h.worst, h.suspects)
		}
	}
}

func TestHeadroomShowsABrokenBound(t *testing.T) {
	l := opened(t)
	var h Monitor
	for i := range quota.Micros(20) {
		h.Report(i*quota.Second, l, usage("a", 200*quota.Token, time.Second), false) // twice the limit
	}
	if !h.seen || h.worst >= 0 {
		t.Errorf("have %v, want below zero", h.worst)
	}
}

// The bucket has 400 tokens: the burst, and the refill of reportDelay.
func TestHeadroomRaisesNoFalseAlarm(t *testing.T) {
	const much = 300 * quota.Token
	for _, tt := range []struct {
		reason  string
		reports []quota.Usage
		broken  bool
	}{
		{"too much", []quota.Usage{{Admitted: much}, {Admitted: much}}, true},
		{"a request waits in vain", []quota.Usage{{Admitted: much}, {Admitted: much, Undecided: much}, {Denied: much}}, false},
		{"a request waits, and is too much", []quota.Usage{{Admitted: much}, {Admitted: much, Undecided: much}, {Undecided: -much}}, true},
		{"a refund is spent again", []quota.Usage{{Admitted: much}, {GaveBack: true}, {Admitted: much}}, false},
		{"another agent reports the refund later", []quota.Usage{{Admitted: much}, {Admitted: much}, {GaveBack: true}}, false},
		{"too much after a refund", []quota.Usage{{GaveBack: true}, {Admitted: much}, {Admitted: much}}, true},
		{"too much while another region owes", []quota.Usage{{Admitted: much}, {Admitted: much}, {Denied: much, Level: -1}}, true},
		{"a debt", []quota.Usage{{Admitted: much}, {Admitted: much, Level: -much}}, false},
	} {
		l := opened(t)
		var h Monitor
		for i, u := range tt.reports {
			u.Key = ada
			h.Report(0, l, quota.SyncRequest{Region: "eu", Agent: fmt.Sprint(i), Usage: []quota.Usage{u}}, false)
			if h.worst < 0 {
				t.Errorf("%s: alarm before the other agents have reported", tt.reason)
			}
		}
		h.Report(suspectFor, l, quota.SyncRequest{Region: "eu", Agent: "0"}, false)
		if broken := h.worst < 0; broken != tt.broken {
			t.Errorf("%s: headroom %v", tt.reason, h.worst)
		}
	}
}

// A customer has used 4000 of 10,000 a day, and still has 1000 when the limit is lowered to that.
func TestHeadroomAllowsForALoweredBudget(t *testing.T) {
	perDay := func(n uint64) quota.Capacity {
		return quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(n), Per: 86400 * quota.Second}, Burst: quota.Whole(n)}
	}
	old, low := perDay(10_000), perDay(1000)
	b := bucket{limit: &old, newer: &old, level: old.Burst}
	b.charge(0, &old, old, quota.Whole(4000), time100ms)
	b.charge(quota.Second, &low, low, quota.Token, time100ms)
	if level := b.charge(2*changeDelay, &low, low, quota.Whole(999), time100ms); level < 0 {
		t.Errorf("headroom %v", level)
	}
}

// An agent that did not get an answer reports the same again on its next stream.
func TestHeadroomCountsRepeatedReportsOnce(t *testing.T) {
	l := opened(t)
	var once, twice Monitor
	for i := range quota.Micros(50) {
		now := i * quota.Second
		once.Report(now, l, usage("a", 100*quota.Token, time.Second), false)
		twice.Report(now, l, usage("a", 100*quota.Token, time.Second), false)
		twice.Report(now, l, usage("a", 100*quota.Token, time.Second), true)
	}
	if once.worst != twice.worst || once.worst < 0 {
		t.Errorf("have %v with and %v without repetitions", twice.worst, once.worst)
	}
}

func TestHeadroomForgetsKeysWithoutAccounts(t *testing.T) {
	l := opened(t)
	var h Monitor
	for i := range 3000 {
		req := usage("a", quota.Token, time.Second)
		req.Usage[0].Key = quota.Key("api|user=" + string(rune('a'+i%26)))
		h.Report(0, l, req, false)
	}
	if len(h.buckets) != 1 && len(h.buckets) != 0 || len(h.last) != 1 {
		t.Errorf("have %d buckets and %d agents", len(h.buckets), len(h.last))
	}
	req := usage("a", quota.Token, time.Second)
	req.Leaving = true
	h.Report(0, l, req, false)
	if len(h.last) != 0 {
		t.Error("an agent that left is remembered")
	}
}

func TestHeadroomRemembersFewBytesOfAnAgent(t *testing.T) {
	l := opened(t)
	var h Monitor
	for i := range 100 {
		req := usage("a", quota.Token, time.Second)
		req.Usage[0].Key = quota.Key(fmt.Sprint(strings.Repeat("x", 64<<10), i))
		h.Report(0, l, req, false)
	}
	bytes := 0
	for k := range h.last[agentName{"eu", "a"}].usage {
		bytes += len(k)
	}
	if bytes == 0 || bytes > 5<<20 {
		t.Errorf("have %d bytes, want at most 5 MB", bytes)
	}
}

// A report does not tell in which of two windows something was admitted.
func TestHeadroomDoesNotFollowSlidingWindows(t *testing.T) {
	const key = quota.Key("api|user=ada##log+60")
	l := ledger.New()
	l.Apply(1, ledger.Batch{Term: 1, Ops: []ledger.Op{
		ledger.Found{Cluster: "c", Version: quota.NewestVersion, Shares: quota.Shares{{Region: "eu", Weight: 1}}},
		ledger.SetRules{Sources: []quota.Source{{Name: "a.yaml", Text: "domain: api\ndescriptors:\n  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}\n"}}},
		ledger.OpenSession{Region: "eu", Incarnation: "i"},
		ledger.Offer{Region: "eu", Version: 2},
		ledger.Adopted{Region: "eu", Version: 2},
		ledger.Assign{Region: "eu", Session: 1, Key: key, Lease: quota.Capacity{Rate: quota.Rate{Per: 60 * quota.Second}, Burst: quota.Whole(8)}, Credit: quota.Whole(7)},
	}})
	if l.Account(key) == nil {
		t.Fatal("no account")
	}
	var h Monitor
	req := usage("a", quota.Whole(100), time.Second)
	req.Usage[0].Key = key
	h.Report(0, l, req, false)
	if h.seen {
		t.Errorf("have %v", h.worst)
	}
}

// After a limit was lowered, what was leased under the old one may still be spent.
func TestHeadroomAllowsForARecall(t *testing.T) {
	var b bucket
	old := quota.Capacity{Rate: quota.Rate{Tokens: 100 * quota.Token, Per: quota.Second}, Burst: 100 * quota.Token}
	low := quota.Capacity{Rate: quota.Rate{Tokens: 10 * quota.Token, Per: quota.Second}, Burst: 10 * quota.Token}
	b = bucket{limit: &old, newer: &old}
	b.level = b.full()
	for i := range quota.Micros(10) {
		if level := b.charge(i*quota.Second, &low, low, 100*quota.Token, time100ms); level < 0 {
			t.Fatalf("second %d of the recall: headroom %v", i, level)
		}
	}
	for i := quota.Micros(70); i < 90; i++ {
		b.charge(i*quota.Second, &low, low, 100*quota.Token, time100ms)
	}
	if b.level >= 0 {
		t.Errorf("a minute later the old limit still counts: headroom %v", b.level)
	}
}

const time100ms = quota.Second / 10

func TestHeadroomForgetsAgents(t *testing.T) {
	var h Monitor
	l := opened(t)
	for i := range quota.Micros(100) {
		h.Report(i*quota.Second, l, usage(fmt.Sprint("pod-", i), 1, time.Second), true)
	}
	if len(h.last) > 62 {
		t.Errorf("%d agents are remembered, and one comes and goes each second", len(h.last))
	}
}
