package demand

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func hit(k string, cost int64, admitted bool, level, burst int64) Observation {
	return Observation{
		Key: quota.Key(k), Cost: quota.Tokens(cost) * quota.Token, Admitted: admitted,
		Level: quota.Tokens(level) * quota.Token, Burst: quota.Tokens(burst) * quota.Token, Epoch: 3,
	}
}

func TestUrgent(t *testing.T) {
	type step struct {
		name    string
		o       Observation
		collect bool
		want    bool
	}
	waitsIn := func(lease quota.Epoch) Observation {
		return Observation{Key: "b", Cost: quota.Token, Waits: true, Epoch: lease}
	}
	steps := []step{
		{name: "plenty left", o: hit("a", 1, true, 9, 10), want: false},
		{name: "at half is not below half", o: hit("a", 1, true, 5, 10), want: false},
		{name: "falls below half", o: hit("a", 1, true, 4, 10), want: true},
		{name: "stays below half", o: hit("a", 1, true, 3, 10), want: false},
		{name: "back at half is not enough", o: hit("a", 0, true, 6, 10), want: false},
		{name: "below half again without having recovered", o: hit("a", 1, true, 4, 10), want: false},
		{name: "recovers", o: hit("a", 0, true, 8, 10), want: false},
		{name: "falls below half after recovering", o: hit("a", 5, true, 3, 10), want: true},
		{name: "first denial", o: hit("a", 5, false, 3, 10), want: true},
		{name: "second denial", o: hit("a", 5, false, 3, 10), want: false},
		{name: "denial in the next window", o: hit("a", 5, false, 3, 10), collect: true, want: false},
		{name: "a window without denials", o: hit("a", 1, true, 3, 10), collect: true, want: false},
		{name: "denial after a window without", o: hit("a", 5, false, 3, 10), collect: true, want: true},
		{name: "nothing held: denies for the first time", o: hit("b", 1, false, 0, 0), want: true},
		{name: "waits under the same lease", o: waitsIn(3), want: false},
		{name: "waits under a new lease", o: waitsIn(4), want: true},
		{name: "another one waits under that lease", o: waitsIn(4), want: false},
	}
	tr := New(Config{})
	now := quota.Micros(0)
	for _, s := range steps {
		if s.collect {
			now += quota.Second / 10
			tr.Collect(now)
		}
		if have := tr.Observe(s.o); have != s.want {
			t.Errorf("%s: have %v, want %v", s.name, have, s.want)
		}
	}
}

func TestCollectSumsAWindow(t *testing.T) {
	tr := New(Config{})
	tr.Collect(5 * quota.Second)
	tr.Observe(hit("a", 1, true, 9, 10))
	tr.Observe(hit("a", 3, true, 6, 10))
	tr.Observe(hit("a", 7, false, 6, 10))
	tr.Observe(hit("b", 1, true, 1, 2))
	if have := tr.Changed(); have != 2 {
		t.Errorf("changed: have %d, want 2", have)
	}
	have := tr.Collect(6 * quota.Second)
	want := []quota.Usage{
		{Key: "a", Window: time.Second, Admitted: 4 * quota.Token, Denied: 7 * quota.Token, Refused: 7 * quota.Token, Largest: 7 * quota.Token, Level: 6 * quota.Token, Burst: 10 * quota.Token, Epoch: 3},
		{Key: "b", Window: time.Second, Admitted: quota.Token, Largest: quota.Token, Level: quota.Token, Burst: 2 * quota.Token, Epoch: 3},
	}
	if !slices.Equal(have, want) {
		t.Errorf("have %+v\nwant %+v", have, want)
	}
	if have := tr.Collect(6*quota.Second + 1); len(have) != 0 {
		t.Errorf("unchanged keys are not reported again: have %+v", have)
	}
}

// What is given back lowers what a region asks for, also if that was reported before.
func TestRefundsLowerTheDemand(t *testing.T) {
	tr := New(Config{})
	for i, tt := range []struct{ admitted, back, want int64 }{{10, 4, 6}, {1, 3, 0}, {5, 0, 3}, {5, 0, 5}} {
		tr.Observe(hit("a", tt.admitted, true, 9, 10))
		tr.Observe(hit("a", -tt.back, true, 9, 10))
		have := tr.Collect(quota.Micros(i+1) * quota.Second)
		if len(have) != 1 || have[0].Admitted != quota.Tokens(tt.want)*quota.Token || have[0].Largest < 0 || have[0].GaveBack != (tt.back > tt.admitted) {
			t.Errorf("report %d: have %+v, want %d", i, have, tt.want)
		}
	}
}

func TestARefundHidesNoMoreDemandThanTheBucketHolds(t *testing.T) {
	tr := New(Config{})
	tr.Observe(hit("a", -500, true, 10, 10))
	tr.Collect(quota.Second)
	for range 14 {
		tr.Observe(hit("a", 1, true, 9, 10))
	}
	if have := tr.Collect(2 * quota.Second); len(have) != 1 || have[0].Admitted != 4*quota.Token {
		t.Errorf("have %+v, want 4 admitted", have)
	}
}

func TestIdleKeySaysSoOnce(t *testing.T) {
	tr := New(Config{Idle: time.Second})
	tr.Observe(hit("a", 2, true, 8, 10))
	tr.Collect(quota.Second)
	if have := tr.Collect(quota.Second + quota.Second/2); len(have) != 0 {
		t.Fatalf("not idle yet: have %+v", have)
	}
	have := tr.Collect(2 * quota.Second)
	want := []quota.Usage{{Key: "a", Window: time.Second, Level: 8 * quota.Token, Burst: 10 * quota.Token, Epoch: 3}}
	if !slices.Equal(have, want) {
		t.Errorf("have %+v, want %+v", have, want)
	}
	if have := tr.Collect(9 * quota.Second); len(have) != 0 {
		t.Errorf("said already: have %+v", have)
	}
	if n := len(tr.shard("a").keys); n != 0 {
		t.Errorf("an idle key is forgotten: have %d keys", n)
	}
}

func TestReturnKeepsUndeliveredReports(t *testing.T) {
	tr := New(Config{})
	tr.Observe(hit("a", 2, true, 8, 10))
	lost := tr.Collect(quota.Second)
	tr.Observe(hit("a", 3, true, 5, 10))
	tr.Return(lost)
	have := tr.Collect(2 * quota.Second)
	want := []quota.Usage{{Key: "a", Window: 2 * time.Second, Admitted: 5 * quota.Token, Largest: 3 * quota.Token, Level: 5 * quota.Token, Burst: 10 * quota.Token, Epoch: 3}}
	if !slices.Equal(have, want) {
		t.Errorf("have %+v\nwant %+v", have, want)
	}
}

// K96: one-shot keys do not pile up, whether or not anybody collects.
func TestK96KeysAreBounded(t *testing.T) {
	tr := New(Config{MaxKeys: 64, MaxReport: 1000})
	for i := range 100_000 {
		tr.Observe(hit(fmt.Sprint(i), 1, true, 1, 2))
	}
	keys, dirty, gone := 0, 0, 0
	for i := range tr.shards {
		keys += len(tr.shards[i].keys)
		dirty += len(tr.shards[i].dirty)
		gone += len(tr.shards[i].lastReports)
	}
	if keys > 64 || dirty > 64*3 || gone > 64 {
		t.Errorf("have %d keys, %d dirty, %d gone", keys, dirty, gone)
	}
	if have, want := len(tr.Collect(1)), tr.Changed(); have != keys+gone || want != 0 {
		t.Errorf("collected %d of %d, %d still changed", have, keys+gone, want)
	}
}

func TestMaxReportLeavesTheRestForLater(t *testing.T) {
	tr := New(Config{MaxReport: 10})
	for i := range 35 {
		tr.Observe(hit(fmt.Sprint(i), 1, true, 1, 2))
	}
	seen := map[quota.Key]bool{}
	for range 4 {
		for _, u := range tr.Collect(1) {
			seen[u.Key] = true
		}
	}
	if len(seen) != 35 || tr.Changed() != 0 {
		t.Errorf("have %d keys, %d left", len(seen), tr.Changed())
	}
}

func TestAbsurdCostsSaturate(t *testing.T) {
	tr := New(Config{})
	for range 3 {
		tr.Observe(Observation{Key: "a", Cost: quota.MaxTokens})
	}
	if have := tr.Collect(1)[0].Denied; have != quota.MaxTokens {
		t.Errorf("have %d, want %d", have, quota.MaxTokens)
	}
}

// Every admitted token is in exactly one report, under concurrent use.
func TestK65NothingIsLostOrCountedTwice(t *testing.T) {
	tr := New(Config{MaxReport: 7})
	var wg sync.WaitGroup
	for g := range 4 {
		wg.Go(func() {
			for i := range 5000 {
				tr.Observe(hit(fmt.Sprint((i*7+g)%50), 1, true, 1, 2))
			}
		})
	}
	stop, sums := make(chan struct{}), make(chan quota.Tokens)
	go func() {
		var sum quota.Tokens
		for now := quota.Micros(1); ; now++ {
			for _, u := range tr.Collect(now) {
				sum += u.Admitted
			}
			select {
			case <-stop:
				for tr.Changed() > 0 {
					for _, u := range tr.Collect(now) {
						sum += u.Admitted
					}
				}
				sums <- sum
				return
			default:
			}
		}
	}()
	wg.Wait()
	close(stop)
	if have, want := <-sums, 20_000*quota.Token; have != want {
		t.Errorf("have %v, want %v", have, want)
	}
}

func BenchmarkObserve(b *testing.B) {
	tr := New(Config{})
	o := hit("domain|user=alice", 1, true, 9, 10)
	b.ReportAllocs()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			tr.Observe(o)
		}
	})
}

// A request waits, is reported, and is then denied by another limit. The leader debits tallies with what is decided.
func TestARequestThatAnotherLimitDeniesIsNeverReportedAsAdmitted(t *testing.T) {
	for _, burst := range []quota.Tokens{0, quota.Token} {
		waits := Observation{Key: "a", Cost: quota.Token, Waits: true, Burst: burst}
		withdrawn := Observation{Key: "a", Cost: quota.Token, Waited: true, Enough: true, Burst: burst}
		admitted := Observation{Key: "a", Cost: quota.Token, Admitted: true, Burst: burst}
		tr := New(Config{})
		var decided []quota.Tokens
		var waiting quota.Tokens
		for i, o := range []Observation{waits, withdrawn, waits, withdrawn, admitted} {
			tr.Observe(o)
			for _, u := range tr.Collect(quota.Micros(i+1) * quota.Second) {
				decided = append(decided, u.Admitted-u.Undecided)
				waiting += u.Undecided
			}
		}
		if want := []quota.Tokens{0, 0, 0, 0, quota.Token}; !slices.Equal(decided, want) || waiting != 0 {
			t.Errorf("burst %v: have %v admitted and %v waiting, want %v and 0", burst, decided, waiting, want)
		}
	}
}

// What people see is what was decided: a request that waits for a lease counts when it is admitted or denied.
func TestUndecidedRequestsAreKnown(t *testing.T) {
	waits := Observation{Key: "a", Cost: quota.Token, Waits: true, Burst: quota.Token}
	admitted := Observation{Key: "a", Cost: quota.Token, Waited: true, Admitted: true, Burst: quota.Token}
	denied := Observation{Key: "a", Cost: quota.Token, Waited: true, Burst: quota.Token}
	for _, tt := range []struct {
		reason      string
		report      bool // between the two
		then        Observation
		passed, not quota.Tokens
	}{
		{"admitted at once", false, admitted, quota.Token, 0},
		{"admitted after a report", true, admitted, quota.Token, 0},
		{"denied at once", false, denied, 0, quota.Token},
		{"denied after a report", true, denied, 0, quota.Token},
	} {
		tr := New(Config{})
		var passed, not quota.Tokens
		collect := func(at quota.Micros) {
			for _, u := range tr.Collect(at) {
				passed, not = passed+u.Admitted-u.Undecided, not+u.Denied
			}
		}
		tr.Observe(waits)
		if tt.report {
			if collect(quota.Second); passed != 0 {
				t.Errorf("%s: %v passed while it waits", tt.reason, passed)
			}
		}
		tr.Observe(tt.then)
		if collect(2 * quota.Second); passed != tt.passed || not != tt.not {
			t.Errorf("%s: have %v passed and %v denied, want %v and %v", tt.reason, passed, not, tt.passed, tt.not)
		}
	}
}

// A request waits at an empty bucket. Then another one is observed, which was admitted and has left 5 tokens.
func TestTheLevelIsThatOfTheLastDecision(t *testing.T) {
	const at = 100 * quota.Second
	for _, tt := range []struct {
		reason string
		at     quota.Micros
		want   quota.Tokens
	}{
		{"it was decided earlier", at - 1, 0},
		{"in the same call", at, 0},
		{"later", at + 1, 5 * quota.Token},
		{"from prefetched tokens", 0, 5 * quota.Token},
		{"after the clock was set back", at - 30*quota.Second, 5 * quota.Token},
	} {
		tr := New(Config{})
		tr.Observe(Observation{Key: "k", Cost: quota.Token, Waits: true, Burst: 45 * quota.Token, At: at})
		tr.Observe(Observation{Key: "k", Cost: quota.Token, Admitted: true, Level: 5 * quota.Token, Burst: 45 * quota.Token, At: tt.at})
		if u := tr.Collect(quota.Second)[0]; u.Level != tt.want || (u.Refused > 0) != (tt.want == 0) || u.Admitted != 2*quota.Token {
			t.Errorf("%s: have %+v, want the level %v", tt.reason, u, tt.want)
		}
	}
}

// A request waits, and the decisions on others are observed in another order than the store has made them.
func TestAWaitingRequestIsReportedInAnyOrder(t *testing.T) {
	const at, token = 100 * quota.Second, quota.Token
	waits := Observation{Cost: token, Waits: true, At: at}
	for reason, observed := range map[string][]Observation{
		"a copy denies in between":           {waits, {Cost: token}, {Cost: token, Admitted: true, Level: 5 * token, At: at - 1}},
		"an earlier denial of the same call": {waits, {Cost: 10 * token, Level: 5 * token, At: at}},
		"a later request has taken the rest": {{Cost: token, Admitted: true, At: at + 1}, {Cost: 10 * token, Waits: true, Level: token, At: at}},
	} {
		tr := New(Config{})
		for _, o := range observed {
			o.Key, o.Burst = "k", 45*token
			tr.Observe(o)
		}
		if u := tr.Collect(quota.Second)[0]; u.Level != 0 || u.Refused == 0 {
			t.Errorf("%s: have %+v, want a denial at an empty bucket", reason, u)
		}
	}
}

func TestTheSmallestRefusedCostIsReported(t *testing.T) {
	const token = quota.Token
	large, medium := Observation{Cost: 50 * token, Level: 5 * token}, Observation{Cost: 10 * token, Level: 5 * token}
	for _, c := range []struct {
		reason   string
		observed []Observation
		want     quota.Tokens
	}{
		{"a larger one does not hide it", []Observation{large, medium, large}, 10 * token},
		{"nor does a smaller one that is admitted", []Observation{medium, {Cost: token, Admitted: true, Level: 4 * token}}, 10 * token},
		{"its retry is admitted", []Observation{medium, {Cost: 10 * token, Admitted: true}}, 0},
		{"its tokens have come", []Observation{medium, {Cost: token, Admitted: true, Level: 10 * token}}, 0},
		{"it costs nothing", []Observation{{}}, 1},
	} {
		tr := New(Config{})
		for _, o := range c.observed {
			o.Key, o.Burst = "k", 100*token
			tr.Observe(o)
		}
		tr.Return(tr.Collect(quota.Second)) // the first report is lost
		if have := tr.Collect(2 * quota.Second)[0].Refused; have != c.want {
			t.Errorf("%s: have %v, want %v", c.reason, have, c.want)
		}
	}
}
