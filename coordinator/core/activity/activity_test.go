package activity

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	document = `domain: shop
descriptors:
  - {key: api, value: orders, rate_limit: {name: Orders, unit: second, requests_per_unit: 1000, quota: {burst: 50}}}
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10}}
  - {key: day, rate_limit: {unit: day, requests_per_unit: 100}}
  - {key: window, rate_limit: {unit: minute, requests_per_unit: 100, quota: {algorithm: fixed_window}}}
  - {key: email, rate_limit: {unit: minute, requests_per_unit: 10}, hash_value: true}
  - {key: hour, rate_limit: {unit: hour, requests_per_unit: 100}}
`
	ttl = 10 * quota.Second
)

// leader is a Log with what its leader knows.
type leader struct {
	*Log
	ledger *ledger.Ledger
	now    quota.Micros
	index  uint64
	silent map[string]quota.Micros // regions that are cut off, since when
	wall   quota.Micros
}

func start(t *testing.T) *leader { return startAt(t, quota.NewestVersion) }

func startAt(t *testing.T, cluster quota.ClusterVersion) *leader {
	l := ledger.New()
	res := l.Apply(1, ledger.Batch{Term: 1, Ops: []ledger.Op{
		ledger.Lead{Node: "n1"},
		ledger.Found{
			Cluster: "c", Version: cluster,
			Shares: quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}},
		},
		ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: document}}},
	}})
	started := &leader{Log: New(), ledger: l, silent: map[string]quota.Micros{}}
	started.check(t, res)
	for _, region := range []string{"eu", "us"} {
		started.apply(t, ledger.OpenSession{Region: region, Incarnation: "1"}, ledger.Offer{Region: region, Version: l.Current().Version})
		started.apply(t, ledger.Adopted{Region: region, Version: l.Current().Version})
	}
	return started
}

func (l *leader) apply(t *testing.T, ops ...ledger.Op) {
	t.Helper()
	l.index++
	l.check(t, l.ledger.Apply(1+l.index, ledger.Batch{Term: 1, Ops: ops}))
}

func (l *leader) check(t *testing.T, res ledger.Result) {
	t.Helper()
	for _, err := range res.Errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

// pass lets time pass. Each second, every region that is not cut off reports usage.
func (l *leader) pass(seconds int, usage map[string][]quota.Usage) {
	for range seconds {
		l.now += quota.Second
		var contacts []planner.Contact
		for _, region := range []string{"eu", "us"} {
			c := planner.Contact{Region: region, Agents: []string{region + "-1"}, Left: ttl}
			if since, cut := l.silent[region]; cut {
				c.Silence, c.Left = l.now-since, max(0, since+ttl-l.now)
			} else {
				l.Report(l.now, quota.SyncRequest{Region: region, Agent: region + "-1", Age: l.now.Duration(), Usage: usage[region]})
			}
			contacts = append(contacts, c)
		}
		l.Tick(l.now, l.wall, l.ledger, contacts)
	}
}

func used(key string, admitted, denied uint64) quota.Usage {
	return quota.Usage{
		Key: quota.Key(key), Window: time.Second, Admitted: quota.Whole(admitted), Denied: quota.Whole(denied),
		Level: quota.Whole(5), Burst: quota.Whole(10),
	}
}

func about(have, want float64) bool { return math.Abs(have-want) <= 0.01*max(want, 1) }

func TestChartAddsUpWhatRegionsReport(t *testing.T) {
	l := start(t)
	l.pass(20, map[string][]quota.Usage{"eu": {used("shop|api=orders", 300, 0)}, "us": {used("shop|api=orders", 480, 20), used("shop|user=ann", 1, 0)}})
	v := l.Look(l.now, Question{Limit: 10})
	c := v.Chart
	if c == nil || c.Descriptor != "api=orders" || c.PerS != 1000 || !about(c.Used, 0.78) || !about(c.AskedPerS, 800) || len(c.Regions) != 2 {
		t.Fatalf("chart: have %+v", c)
	}
	for i, want := range []float64{300, 480} {
		r := c.Regions[i]
		if have := float64(r.Admitted[len(r.Admitted)-1]); !about(have, want) || !about(r.PartPerS, 440) {
			t.Errorf("%s: have %v admitted and part %v, want %v and 440", r.Region, have, r.PartPerS, want)
		}
	}
	if len(v.Keys) != 2 || v.Keys[0].Descriptor != "user=ann" || v.Keys[0].Used != 1 {
		t.Errorf("nearest to their limits: have %+v", v.Keys)
	}
	if v = l.Look(l.now, Question{Key: "shop|user=ann", Limit: 1, Order: Asked}); v.Chart.Descriptor != "user=ann" || v.Keys[0].Descriptor != "api=orders" {
		t.Errorf("a key that was chosen: have %+v", v)
	}
}

// A region that is away does not know that a limit was lowered, and may use its part of the old one.
func TestPartOfALoweredLimitWhileARegionIsAway(t *testing.T) {
	l := start(t)
	l.apply(t, ledger.EndSession{Region: "eu", Session: l.ledger.Region("eu").Session.ID})
	lower := strings.Replace(document, "requests_per_unit: 1000, quota: {burst: 50}", "requests_per_unit: 100", 1)
	l.apply(t, ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: lower}}}, ledger.Offer{Region: "us", Version: l.ledger.Current().Version + 1})
	l.apply(t, ledger.Adopted{Region: "us", Version: l.ledger.Current().Version})
	l.pass(2, map[string][]quota.Usage{"us": {used("shop|api=orders", 10, 0)}})
	for i, want := range []float64{440, 45} {
		if r := l.Look(l.now, Question{}).Chart.Regions[i]; !about(r.PartPerS, want) || !about(r.OwnPerS, want) {
			t.Errorf("%s: have %v and %v, want %v", r.Region, r.PartPerS, r.OwnPerS, want)
		}
	}
}

// A region that is cut off is shown as such from its last message on. When it is back, its report is about the
// whole time.
func TestCutOffRegionReportsLater(t *testing.T) {
	l := start(t)
	usage := map[string][]quota.Usage{"eu": {used("shop|api=orders", 100, 0)}, "us": {used("shop|api=orders", 100, 0)}}
	l.pass(10, usage)
	l.silent["eu"] = l.now
	l.pass(6, usage)
	if r := l.Look(l.now, Question{}).Regions[0]; r.Away != 0 {
		t.Errorf("after 6 s without a message, as long as its session is well: have %+v, want a region that is connected", r)
	}
	session := l.ledger.Region("eu").Session.ID
	l.apply(t, ledger.MarkSilent{Region: "eu", Session: session, Silent: true})
	l.pass(6, usage)
	v := l.Look(l.now, Question{})
	r, last := v.Regions[0], len(v.Regions[0].WasAway)-1
	if r.Away != 12*quota.Second || r.Keeps != 0 || !r.WasAway[last] || !r.WasAway[last-9] || r.WasAway[last-11] || v.Regions[1].Away != 0 {
		t.Errorf("cut off: have %+v", r)
	}
	newer := New() // the Log of another leader, which has not heard the region
	newer.Tick(quota.Second, 0, l.ledger, []planner.Contact{{Region: "eu", Silence: quota.Second}})
	newer.Tick(3*quota.Second, 0, l.ledger, []planner.Contact{{Region: "eu", Silence: 3 * quota.Second}})
	if r := newer.Look(3*quota.Second, Question{}).Regions[0]; r.Away == 0 || slices.Contains(r.WasAway, false) {
		t.Errorf("after a change of the leader: have %+v, want a region that was cut off all the time", r)
	}
	delete(l.silent, "eu")
	l.apply(t, ledger.MarkSilent{Region: "eu", Session: session})
	// A message from before the cut arrives first.
	l.Report(l.now, quota.SyncRequest{Region: "eu", Agent: "eu-1", Age: 10 * time.Second, Usage: []quota.Usage{used("shop|api=orders", 5000, 0)}})
	whole := used("shop|api=orders", 1300, 0)
	whole.Window = 13 * time.Second
	l.pass(1, map[string][]quota.Usage{"eu": {whole}})
	l.pass(2, nil)
	v = l.Look(l.now, Question{})
	for i, have := range v.Chart.Regions[0].Admitted[len(v.Chart.Regions[0].Admitted)-13:][:12] {
		if !about(float64(have), 100) {
			t.Errorf("second %d: have %v admitted, want 100", i, have)
		}
	}
	if v.Regions[0].Away != 0 {
		t.Errorf("connected again: have %+v", v.Regions[0])
	}
}

func TestMemoryIsBounded(t *testing.T) {
	l := start(t)
	var all []quota.Usage
	for i := range 100_000 {
		u := used(fmt.Sprintf("shop|user=%d", i), 1, 0)
		u.Level = quota.Whole(9)
		if i%10_000 == 7 {
			u.Denied = quota.Whole(uint64(i))
		}
		all = append(all, u)
	}
	l.pass(5, map[string][]quota.Usage{"eu": all})
	if n := len(l.keys); n > 3*keptKeys {
		t.Errorf("%d keys are kept", n)
	}
	v := l.Look(l.now, Question{Order: Denied, Limit: 3})
	if len(v.Keys) != 3 || v.Keys[0].Descriptor != "user=90007" || v.Keys[2].Descriptor != "user=70007" {
		t.Errorf("most denied: have %+v", v.Keys)
	}
	// A key that is not kept appears when somebody looks for it.
	l.Look(l.now, Question{Find: "user=4242", Limit: 3})
	l.pass(1, map[string][]quota.Usage{"eu": all})
	if v = l.Look(l.now, Question{Find: "USER=4242", Limit: 3}); len(v.Keys) != 3 || !strings.HasPrefix(v.Keys[0].Descriptor, "user=4242") {
		t.Errorf("found: have %+v", v.Keys)
	}
	l.pass(200, nil)
	if len(l.keys) != 0 {
		t.Errorf("%d keys are left without requests", len(l.keys))
	}
}

// A chart has only the seconds in which all requests for its key were counted.
func TestChartBeginsWhenItsKeyIsCounted(t *testing.T) {
	l := start(t)
	many := []quota.Usage{used("shop|user=ann", 1, 20)}
	for i := range 2 * keptKeys {
		many = append(many, used(fmt.Sprintf("shop|user=%d", i), 10, 50))
	}
	seconds := func(key quota.Key) int {
		l.Look(l.now, Question{Key: key})
		l.pass(2, map[string][]quota.Usage{"eu": many[1:], "us": {used(string(key), 1, 0)}})
		return len(l.Look(l.now, Question{Key: key}).Chart.Regions[0].Denied)
	}
	l.pass(80, map[string][]quota.Usage{"eu": many[:1]})
	if have := seconds("shop|user=bob"); have < 80 {
		t.Errorf("a key without earlier requests, while all keys are kept: have %d s", have)
	}
	l.pass(5, map[string][]quota.Usage{"eu": many})
	l.pass(20, map[string][]quota.Usage{"eu": many[1:]})
	if have := seconds("shop|user=1"); have < 100 {
		t.Errorf("a key that was kept all the time: have %d s", have)
	}
	if have := seconds("shop|user=eve"); have > 3 {
		t.Errorf("a key that was perhaps left out a moment ago: have %d s", have)
	}
}

func TestKeysForPeople(t *testing.T) {
	for _, tt := range []struct{ reason, key, want string }{
		{"markup stays text", "shop|user=<script>", "user=<script>"},
		{"control characters and other directions are replaced", "shop|user=a%1B[1m%E2%80%AEb", "user=a�[1m�b"},
		{"a hidden value", "shop|email==2bb80d537b1da3e38bd30361aa855686", "email==2bb80d537b1da3e38bd30361aa855686"},
		{"a long value", "shop|user=" + strings.Repeat("x", 500), "user=" + strings.Repeat("x", maxText-5) + "…"},
	} {
		if _, have := describe(quota.Key(tt.key)); have != tt.want {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestFixedWindowsAreOneKey(t *testing.T) {
	l := start(t)
	l.pass(1, map[string][]quota.Usage{"eu": {used("shop|window=x##0+60", 60, 0)}})
	l.pass(1, map[string][]quota.Usage{"eu": {used("shop|window=x##60+60", 1, 0)}})
	if v := l.Look(l.now, Question{Limit: 9}); len(v.Keys) != 1 || v.Keys[0].Key != "shop|window=x##60+60" {
		t.Errorf("have %+v", v.Keys)
	}
}

// After a reset the requests are counted under another key. The list has one line for both, with what was used since.
func TestResetBeginsAnew(t *testing.T) {
	l := start(t)
	for _, tt := range []struct{ reason, old, new string }{
		{"a bucket", "shop|user=ann", "shop|user=ann#*2"}, {"a fixed window", "shop|window=x##0+60", "shop|window=x#*2#0+60"},
	} {
		l.Log = New()
		l.pass(3, map[string][]quota.Usage{"eu": {used(tt.old, 4, 2)}})
		l.Look(l.now, Question{Key: quota.Key(tt.old)}) // somebody looks at it
		l.apply(t, ledger.SetLimits{Config: l.ledger.Current().Version, Set: []ledger.KeyLimit{{KeyLimit: quota.KeyLimit{Key: quota.Key(tt.old), Reset: 2}}}})
		l.pass(1, map[string][]quota.Usage{"eu": {used(tt.old, 4, 2)}}) // it does not know yet
		if v := l.Look(l.now, Question{Key: quota.Key(tt.old), Limit: 9}); v.Chart == nil || v.Chart.Denied != 0 || v.Chart.Key.Key != quota.Key(tt.new) {
			t.Errorf("%s: after the reset: have %+v", tt.reason, v.Chart)
		}
		l.pass(1, map[string][]quota.Usage{"eu": {used(tt.new, 1, 0)}, "us": {used(tt.old, 4, 2)}})
		if v := l.Look(l.now, Question{Limit: 9}); len(v.Keys) != 1 || v.Keys[0].Key != quota.Key(tt.new) || v.Keys[0].Denied != 0 {
			t.Errorf("%s: after the first request: have %+v", tt.reason, v.Keys)
		}
	}
}

func TestRulesAndRegionsHaveTotals(t *testing.T) {
	l := start(t)
	for range 10 {
		l.pass(1, nil)
		l.Report(l.now, quota.SyncRequest{Region: "eu", Agent: "eu-1", Age: l.now.Duration(), Activity: &quota.Activity{
			Window: time.Second, Answer: time.Millisecond, Version: "v1",
			Rules: []quota.RuleActivity{{Rule: "shop/user", Admitted: 50, Denied: 10}, {Rule: "none", Admitted: 1}},
		}})
	}
	l.pass(2, nil)
	v := l.Look(l.now, Question{Limit: 1})
	if len(v.Rules) != 1 || v.Rules[0].ID != "shop/user" || v.Rules[0].Denied != 100 {
		t.Errorf("rules: have %+v", v.Rules)
	}
	if r := v.Regions[0]; r.Answer != 1000 || len(r.Versions) != 1 || r.Versions[0] != "v1" || r.AdmittedPerS < 30 {
		t.Errorf("regions: have %+v", r)
	}
}

func BenchmarkReport(b *testing.B) {
	l := New()
	var all []quota.Usage
	for i := range 10_000 {
		u := used(fmt.Sprintf("shop|user=%d", i), 1, 0)
		u.Level = quota.Whole(9)
		all = append(all, u)
	}
	l.bars = [3]float64{0.5, 0.5, 10}
	b.ReportAllocs()
	for b.Loop() {
		l.Report(0, quota.SyncRequest{Region: "eu", Usage: all})
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(len(all)), "ns/key")
}

// What other rules would have done is estimated from the seconds that a Log remembers.
func TestEffectOfOtherRules(t *testing.T) {
	l := start(t)
	l.pass(60, map[string][]quota.Usage{
		"eu": {used("shop|api=orders", 300, 100), used("shop|day=x", 9, 0)},
		"us": {used("shop|api=orders", 300, 0), used("shop|window=x##0+60", 1, 0)},
	})
	for _, tt := range []struct {
		reason, old, new string
		want             Effect
	}{
		{"nothing changes", "", "", Effect{}},
		{"700 a second are asked for, and 500 allowed", "requests_per_unit: 1000", "requests_per_unit: 500", Effect{Keys: 1, Denied: 60 * 200}},
		{"shadow mode", "value: orders, rate_limit: {", "value: orders, shadow_mode: true, rate_limit: {", Effect{Keys: 1}},
		{"a day is too long for an estimate", "unit: day, requests_per_unit: 100", "unit: day, requests_per_unit: 1", Effect{}},
		{"60 in a window that allows 20", "requests_per_unit: 100, quota: {algorithm", "requests_per_unit: 20, quota: {algorithm", Effect{Keys: 1, Denied: 40}},
		{"other keys", "key: api, value: orders", "key: api, value: others", Effect{Keys: 1}},
	} {
		set, err := rules.Parse([]quota.Source{{Name: "shop.yaml", Text: strings.Replace(document, tt.old, tt.new, 1)}})
		if err != nil {
			t.Fatal(err)
		}
		if have := l.Look(l.now, Question{Next: set}).Effect; have.Keys != tt.want.Keys || math.Abs(have.Denied-tt.want.Denied) > 0.05*tt.want.Denied+1 || math.Abs(have.Admitted-tt.want.Admitted) > 1 {
			t.Errorf("%s: have %+v, want %+v", tt.reason, have, tt.want)
		}
	}
}

func TestAWindowThatIsOverIsNotUsed(t *testing.T) {
	l := start(t)
	u := used("shop|window=x##0+60", 100, 0)
	u.Level, u.Burst = 0, quota.Whole(100)
	l.pass(1, map[string][]quota.Usage{"eu": {u}})
	if all := l.Look(l.now, Question{Limit: 9}).Keys; len(all) != 1 || all[0].Used != 1 {
		t.Errorf("in the window: have %+v, want one key that has used everything", all)
	}
	l.wall = 60 * quota.Second
	l.pass(200, nil)
	if all := l.Look(l.now, Question{Limit: 9}).Keys; len(all) > 0 {
		t.Errorf("after the window: have %+v", all)
	}
}

func TestAnAgentCanRestartWithItsName(t *testing.T) {
	l := start(t)
	usage := map[string][]quota.Usage{"eu": {used("shop|user=ann", 2, 3)}}
	l.pass(3600, usage)
	restarted := l.now
	for range 20 {
		l.now += quota.Second
		l.Report(l.now, quota.SyncRequest{Region: "eu", Agent: "eu-1", Age: (l.now - restarted).Duration(), Usage: usage["eu"]})
		l.Tick(l.now, 0, l.ledger, []planner.Contact{{Region: "eu", Left: ttl}, {Region: "us", Left: ttl}})
	}
	if c := l.Look(l.now, Question{Limit: 1}).Chart; c == nil || !about(c.AskedPerS, 5) {
		t.Errorf("20 s after the restart: have %+v, want 5 requests a second", c)
	}
}

func TestRatesAreWhatWasDecided(t *testing.T) {
	const key = "shop|day=ann"
	l := start(t)
	check := func(when string, wantAdmitted, wantDenied float64) {
		t.Helper()
		if admitted, denied, ok := l.Rates(l.now, key, "us"); !ok || !about(admitted, wantAdmitted) || !about(denied, wantDenied) {
			t.Errorf("%s: have %v admitted, %v denied, %v; want %v and %v", when, admitted, denied, ok, wantAdmitted, wantDenied)
		}
	}
	busy := map[string][]quota.Usage{"us": {used(key, 2, 500)}}
	l.pass(2, busy)
	if _, _, ok := l.Rates(l.now, key, "us"); ok {
		t.Error("a new leader knows the last ten seconds")
	}
	l.pass(10, busy)
	check("a client that retries at once", 2, 500)
	if _, _, ok := l.Rates(l.now, key, "eu"); ok {
		t.Error("a region without a report has rates")
	}
	l.pass(5, nil)
	check("before the next report is due", 2, 500)
	l.pass(12, nil)
	check("after a pause", 0, 0)

	waits := used(key, 80, 0)
	waits.Undecided = waits.Admitted
	l.pass(1, map[string][]quota.Usage{"us": {waits}})
	l.pass(1, map[string][]quota.Usage{"us": {used(key, 0, 80)}})
	check("a request that has waited in vain", 0, 8)
}

func TestAQuestionCreatesNoKey(t *testing.T) {
	l := start(t)
	q := Question{Key: "shop|user=ghost", Find: "ghost", Limit: 10}
	l.Look(l.now, q)
	l.pass(2, nil)
	if v := l.Look(l.now, q); v.Chart != nil || len(v.Keys) > 0 {
		t.Errorf("before a request: have the chart %+v, and the keys %+v", v.Chart, v.Keys)
	}
	l.pass(1, map[string][]quota.Usage{"eu": {used("shop|user=ghost", 1, 0)}})
	if v := l.Look(l.now, q); v.Chart == nil || len(v.Keys) != 1 {
		t.Errorf("after a request: have the chart %+v, and the keys %+v", v.Chart, v.Keys)
	}
}
