package redisbucket

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// loggingRegion plays the reporter and the leader of a local-first budget, on a Redis of its own.
type loggingRegion struct {
	t      *testing.T
	server *redistest.Server
	store  *Store
	booked map[quota.Key]quota.Tokens
	// storedHints counts the hints that Redis has needed.
	storedHints int
}

const loggedLimit = 10_000

func newLoggingRegion(t *testing.T) *loggingRegion {
	t.Helper()
	r := &loggingRegion{t: t, server: redistest.Run(t), booked: map[quota.Key]quota.Tokens{}}
	access := restricted(t, r.server)
	r.store = openAt(t, r.server.URL(), func(cfg *Config) { cfg.Access = access })
	r.answer(sealAll(t, r.store.budgets))
	return r
}

func (r *loggingRegion) do(words ...string) {
	r.t.Helper()
	if _, err := r.server.Do(words...); err != nil {
		r.t.Fatal(err)
	}
}

func (r *loggingRegion) annsLine() *lineKeys { return r.store.budgets.line(usage.ShardOf("ann")) }

// charge makes a plain check, or with a negative cost a refund.
func (r *loggingRegion) charge(k quota.Key, cost quota.Tokens) usage.Verdict {
	r.t.Helper()
	a := spend(k, cost)
	a.Need = max(0, cost)
	a.Limit = loggedLimit
	a.LocalFirst = true
	a.MayLog = cost > 0
	a.Made = 1
	a.Fallback.WindowEnd = day
	return mustTake(r.t, r.store.budgets, a)[0]
}

// answer books batches. The period ends when the region says, so that no verdict depends on the speed of the test.
func (r *loggingRegion) answer(batches []usage.Batch) {
	r.t.Helper()
	var answers []usage.Answer
	for _, b := range batches {
		a := usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID, Mark: usage.Mark{Classes: []uint32{usage.ClassID("c")}}}
		var predictions usage.Predictions
		if p := r.store.budgets.predictions[b.Shard].Load(); p != nil {
			predictions = p.Predictions
		}
		for _, e := range b.Entries {
			r.booked[e.Key] += e.Net
			lasts := max(hour, predictions[e.Key].Lasts)
			a.Hints = append(a.Hints, usage.Hint{Key: e.Key, Used: r.booked[e.Key], Lasts: lasts, Next: lasts})
		}
		r.storedHints += len(predictions.NeededHints(&a))
		answers = append(answers, a)
	}
	repeat(r.t, func() error { return r.store.budgets.Apply(r.t.Context(), answers) })
}

// sealAnnsLine seals that line, even if it is empty.
func (r *loggingRegion) sealAnnsLine() usage.Batch {
	r.t.Helper()
	line := usage.Only(usage.ShardOf("ann"))
	var batches []usage.Batch
	repeat(r.t, func() (err error) {
		batches, _, err = r.store.budgets.Seal(r.t.Context(), line, line, rand.Uint64()|1)
		return err
	})
	return batches[0]
}

func (r *loggingRegion) wantBooked(k quota.Key, want quota.Tokens) {
	r.t.Helper()
	r.answer(sealAll(r.t, r.store.budgets))
	if have := r.booked[k]; have != want {
		r.t.Errorf("%s is billed %d, want %d", k, have, want)
	}
}

func TestACustomerInOneRegionGetsExactlyTheLimitWithoutHints(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	rng := rand.New(rand.NewPCG(1, 1))
	var served quota.Tokens
	chargeSome := func() {
		for range rng.IntN(8) {
			v := r.charge("ann", 50)
			if v.Fits {
				served += 50
			}
			if v.Used != served {
				t.Fatalf("have %d used, want %d", v.Used, served)
			}
		}
	}
	for range 40 {
		chargeSome()
		batches := sealAll(t, r.store.budgets)
		chargeSome()
		r.answer(batches)
	}
	r.wantBooked("ann", loggedLimit)
	if r.storedHints != 1 { // for the last request, which the general script has served
		t.Errorf("Redis has stored %d hints, want 1", r.storedHints)
	}
}

func TestUsageOfOtherRegionsLagsByLessThanHalfAPercent(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	const rounds = 40
	for range rounds {
		lag := r.booked["ann"] + 1 - r.charge("ann", 1).Used
		if lag < 0 || lag >= loggedLimit/200 {
			t.Fatalf("the region lags by %d", lag)
		}
		r.booked["ann"] += 9
		r.answer(sealAll(t, r.store.budgets))
	}
	if r.storedHints != rounds/5 {
		t.Errorf("Redis has stored %d hints, want one for each 50 of usage", r.storedHints)
	}
}

func TestLoggedChargesAreBilledOnceWhateverIsLost(t *testing.T) {
	t.Parallel()
	for name, upset := range map[string]func(*loggingRegion){
		"the right to APPEND":    func(r *loggingRegion) { r.do("acl", "setuser", "lines", "-append") },
		"the right to MGET":      func(r *loggingRegion) { r.do("acl", "setuser", "lines", "-mget") },
		"the running total":      func(r *loggingRegion) { r.do("del", r.annsLine().hint("ann")) },
		"the end of the total":   func(r *loggingRegion) { r.do("set", r.annsLine().hint("ann"), "\x01x") },
		"the view":               func(r *loggingRegion) { r.do("del", r.annsLine().head+":view") },
		"the contents of a view": func(r *loggingRegion) { r.do("set", r.annsLine().head+":view", "x") },
	} {
		t.Run(name, func(t *testing.T) {
			r := newLoggingRegion(t)
			if v := r.charge("ann", 100); !v.Logged {
				t.Fatalf("have %+v", v)
			}
			upset(r)
			r.charge("ann", 20)
			r.charge("ann", -3)
			r.wantBooked("ann", 117)
			if v := r.charge("ann", 1); v.Used != 118 {
				t.Errorf("have %d used, want 118", v.Used)
			}
		})
	}
}

func TestAUserWithTheRightsOfAnEarlierReleaseHasNothingLogged(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	r.do("acl", "setuser", "lines", "-mget", "-append")
	earlier := r.store.cfg
	r.store = openAt(t, r.server.URL(), func(cfg *Config) {
		cfg.Access = earlier.Access
		cfg.Prefix = earlier.Prefix
	})
	if v := r.charge("ann", 5); !v.Fits || v.Logged {
		t.Errorf("have %+v", v)
	}
	r.wantBooked("ann", 5)
}

func TestAnErasureRemovesLoggedUsage(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	erase := func(b usage.Batch) {
		a := usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID, Hints: []usage.Hint{{Key: "ann"}}}
		repeat(t, func() error { return r.store.budgets.Apply(t.Context(), []usage.Answer{a}) })
	}
	r.charge("ann", 5)
	first := r.sealAnnsLine()
	r.charge("ann", 5)
	erase(first)
	erase(r.sealAnnsLine())
	line := r.annsLine()
	left, err := r.server.Do("exists", line.hint("ann"), line.head+":log", line.head+":0", line.head+":1")
	if left != "0" {
		t.Errorf("%s keys are left, %v", left, err)
	}
}

func TestAnUnreadableLogDiscardsItsBatch(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	r.charge("ann", 100)
	r.charge("ann", -3) // the entry has taken over, so the log must be read up to its retraction
	r.do("append", r.annsLine().head+":log", "garbage")
	r.wantBooked("ann", 0)
	r.charge("ann", 5)
	r.wantBooked("ann", 5)
}

func TestAFullLogLeavesChargesToEntries(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	long := quota.Key(strings.Repeat("k", 16<<10))
	for i := range 12 {
		if have, want := r.charge(long, 1).Logged, i < 8; have != want {
			t.Errorf("charge %d: logged is %t, want %t", i, have, want)
		}
	}
	r.wantBooked(long, 12)
}

func TestDetoursAreRememberedForAWhile(t *testing.T) {
	ann := &group{identity: 1, budgets: []usage.Check{{Key: "ann#day"}}}
	sameLine := &group{identity: 2, budgets: []usage.Check{{Key: "ann#month"}}}
	begin := time.Now().Truncate(forgetDetoursEvery)
	for _, tc := range []struct {
		name              string
		why               int
		after             time.Duration
		wantAnn, wantLine bool
	}{
		{"a key is tried again at first", unusualKey, 0, false, false},
		{"a key", unusualKey, keysRetryFor, true, false},
		{"a line", unusualLine, 0, true, true},
		{"a server", unusualServer, 0, true, true},
	} {
		var d detours
		d.forgetIfDue(begin)
		d.note(begin.Add(tc.after), ann, tc.why)
		if d.has(ann) != tc.wantAnn || d.has(sameLine) != tc.wantLine {
			t.Errorf("%s: have %t and %t", tc.name, d.has(ann), d.has(sameLine))
		}
		d.forgetIfDue(begin.Add(forgetDetoursEvery))
		if d.has(ann) {
			t.Errorf("%s: it is not forgotten", tc.name)
		}
	}
}

func FuzzSumLog(f *testing.F) {
	hints := keyName{head: "h:"}
	item := append(word{}.doubles(5, 0, 1, 0, 5, 9, 100), 0).long(5)
	f.Add(string(item) + "h:ann")
	f.Fuzz(func(t *testing.T, log string) {
		sum, ok := sumLog(log, hints, usage.ShardOf("ann"))
		for _, e := range sum.entries {
			isValid := e.Net >= 0 && 0 < e.Made && e.Made <= e.Latest && usage.ShardOf(e.Key) == usage.ShardOf("ann")
			if ok && !isValid {
				t.Errorf("have %+v", e)
			}
		}
	})
}
