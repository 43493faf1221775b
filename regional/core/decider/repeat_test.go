package decider

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

func (w *world) repeats() *repeats { return w.e.snap.Load().repeats }

// Two agents, each with a region of its own, are asked the same; one remembers requests
// and the other does not. They answer the same, ask their stores the same, and tell the
// same of the demand.
func TestARequestThatIsRememberedIsAnsweredTheSame(t *testing.T) {
	remembered := 0
	rapid.Check(t, func(rt *rapid.T) {
		docs := []string{busyRules + `
  - {key: shadow, shadow_mode: true, rate_limit: {unit: second, requests_per_unit: 10000, quota: {standing_share: 1}}}
`, `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: second, requests_per_unit: 9000, quota: {standing_share: 1}}
  - {key: slow, rate_limit: {unit: second, requests_per_unit: 0}}
`}

		with, without := newWorld(t, docs[0], copying), newWorld(t, docs[0], copying)
		both := func(do func(w *world)) { do(with); do(without) }
		kinds := []enforce.Descriptor{d("user=a"), d("user=a"), d("user=a"), d("user=a"), d("user=b"), d("slow=a"),
			d("two=a"), d("shaped=a"), d("shadow=a"), d("shadow=a"), d("other=a"), d("user=a|x=1")}
		for range rapid.IntRange(1, 20).Draw(rt, "phases") {
			switch rapid.IntRange(0, 9).Draw(rt, "event") {
			case 0:
				doc := docs[rapid.IntRange(0, 1).Draw(rt, "doc")]
				both(func(w *world) { w.adopt(doc) })
			case 1:
				both(func(w *world) { w.fail = enforce.ErrStoreDown })
			case 2:
				both(func(w *world) {
					w.fail = nil
					if err := w.e.Settle(context.Background()); err != nil && !errors.Is(err, enforce.ErrStale) {
						t.Fatal(err)
					}
				})
			case 3:
				both(func(w *world) { w.now += 3 * time.Second })
			case 4:
				both(func(w *world) { w.connect(1) })
			}
			req := enforce.Request{Domain: "api", Settle: rapid.IntRange(0, 9).Draw(rt, "settle") == 0}
			for range rapid.SampledFrom([]int{1, 1, 1, 2}).Draw(rt, "descriptors") {
				k := rapid.SampledFrom(kinds).Draw(rt, "kind")
				switch rapid.IntRange(0, 9).Draw(rt, "of its own") {
				case 0:
					k.Hits = new(uint64)
				case 1:
					k.Refund = true
				case 2:
					k.Override, _ = rules.NewOverride(5000, rules.UnitSecond)
				}
				req.Descriptors = append(req.Descriptors, k)
			}
			gap := rapid.SampledFrom([]time.Duration{100 * time.Microsecond, 500 * time.Microsecond, time.Millisecond, 9 * time.Millisecond}).Draw(rt, "gap")
			costs := rapid.SliceOfN(rapid.SampledFrom([]uint32{0, 1, 1, 1, 3, 3, 20, 900, 9000}), 3, 7).Draw(rt, "costs")
			without.e.snap.Load().repeats = nil
			var into [2]enforce.Decision
			for i := range rapid.IntRange(1, 200).Draw(rt, "requests") {
				req.Hits = 1
				if i%11 == 0 { // a cost is not part of what is remembered
					req.Hits = costs[i/11%len(costs)]
				}
				if with.repeats().find(with.now+gap, &req) != nil {
					remembered++
				}
				for j, w := range []*world{with, without} {
					w.now += gap
					if err := w.e.DecideInto(context.Background(), w.now, req, &into[j]); err != nil {
						t.Fatal(err)
					}
				}
				if have, want := words(into[0]), words(into[1]); have != want {
					rt.Fatalf("request %d, %+v:\nhave %s\nwant %s", i, req, have, want)
				}
			}
			if with.takes != without.takes || with.wakes.Load() != without.wakes.Load() {
				rt.Fatalf("have %d takes and %d wakes, want %d and %d", with.takes, with.wakes.Load(), without.takes, without.wakes.Load())
			}
			for i := range with.seen {
				with.seen[i].Place = nil
			}
			if !reflect.DeepEqual(with.seen, without.seen) {
				rt.Fatal("not the same demand is told")
			}
		}
	})
	if remembered == 0 {
		t.Error("no request was remembered")
	}
}

// words is a decision without pointers.
func words(d enforce.Decision) string {
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if s.Limit != nil {
			d.Retry += time.Duration(s.Limit.Burst)
		}
	}
	text := fmt.Sprintf("%v %v %v %v %v", d.Over, d.Retry, d.Delay, d.Degraded, d.Prefetched)
	for _, s := range d.Statuses {
		id := ""
		if s.Rule != nil {
			id = s.Rule.ID
		}
		s.Rule, s.Limit = nil, nil
		text += fmt.Sprintf("\n%s %+v", id, s)
	}
	return text
}

// What a caller does with the memory of its request does not change what is remembered.
func TestWhatIsRememberedIsACopy(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	w.second(5000, d("user=a"))
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=a")}}
	for dec := (enforce.Decision{}); !dec.Prefetched; dec = w.decide(1, req.Descriptors...) {
		w.now += time.Millisecond
	}
	req.Descriptors[0].Entries[0].Value = "b"
	again := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=a")}}
	if w.repeats().find(w.now, &again) == nil {
		t.Error("the request is forgotten")
	}
	if w.repeats().find(w.now, &req) != nil {
		t.Error("another request is taken for it")
	}
	w.repeats().slot(&req).Store(w.repeats().slot(&again).Load())
	if w.repeats().find(w.now, &req) != nil {
		t.Error("a request of the same hash is taken for it")
	}
	if w.repeats().find(w.now+repeatLife, &again) != nil {
		t.Error("it is remembered for longer than it may be")
	}
	slot := w.repeats().slot(&again)
	late := slot.Load()
	w.adopt(busyRules)
	slot.Store(late) // by a request that was on its way
	if w.repeats().find(w.now, &again) != nil {
		t.Error("it is remembered when the rules have changed")
	}
}

// Any number of values may share a key or be hidden in it: they are neither kept one after
// the other, nor at any length.
func TestWhatIsRememberedIsBounded(t *testing.T) {
	const doc = `
domain: api
descriptors:
  - {key: shared, value: "a*", share_threshold: true, rate_limit: {unit: second, requests_per_unit: 10000, quota: {standing_share: 1}}}
  - {key: hidden, hash_value: true, rate_limit: {unit: second, requests_per_unit: 10000, quota: {standing_share: 1}}}
`
	paid := func(w *world, kind string, value func(i int) string) (remembered int) {
		for i := range 400 {
			w.now += time.Millisecond
			req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d(kind + "=" + value(i))}}
			if w.decide(1, req.Descriptors...).Prefetched && w.repeats().find(w.now, &req) != nil {
				remembered++
			}
		}
		return remembered
	}
	w := newWorld(t, doc, copying)
	if n := paid(w, "shared", func(i int) string { return fmt.Sprint("a", i) }); n != 1 {
		t.Errorf("%d of many values of one key are remembered, want 1", n)
	}
	if n := paid(w, "hidden", func(int) string { return strings.Repeat("s", cache.MaxKey) }); n != 0 {
		t.Errorf("a hidden value of any length is remembered")
	}
	if n := paid(w, "hidden", func(int) string { return "short" }); n == 0 {
		t.Error("a short one is not")
	}
}

// A denial is remembered and so is the request: what the store would deny is denied,
// although the prefetched tokens could pay it.
func TestARequestThatIsRememberedIsDeniedFromMemory(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	w.second(10_000, d("user=a"))
	for dec := (enforce.Decision{}); !dec.Prefetched; dec = w.decide(1, d("user=a")) {
		w.now += 10 * time.Microsecond
	}
	for cost := uint32(9000); cost > 40; { // what is prefetched is less than this
		if w.decide(cost, d("user=a")).Over {
			cost -= cost / 4
		}
	}
	if dec := w.decide(39, d("user=a")); !dec.Over {
		t.Error("the store has less than 39, and they are admitted")
	}
	k := key(w, d("user=a"))
	w.e.Forget(k)
	q := cache.Query{At: w.now, Asks: []bucket.Ask{{Key: k, Cost: quota.Whole(39)}}}
	_, found := w.e.cache.Find(w.now, []byte(k), true)
	if q.Handles = append(q.Handles, found); w.e.cache.Answer(&q, make([]bucket.Verdict, 1)) != cache.Paid {
		t.Error("less than 39 were prefetched")
	}
}

// BenchmarkRepeat shows what remembering a request saves: both are paid from prefetched tokens.
func BenchmarkRepeat(b *testing.B) {
	for _, name := range []string{"remembered", "planned"} {
		b.Run(name, func(b *testing.B) {
			w := newWorld(b, busyRules, copying)
			if w.e.cfg.Demand = w.tracker; name == "planned" {
				w.e.snap.Load().repeats = nil
			}
			req, dec, prefetched := enforce.Request{
				Domain: "api", Descriptors: []enforce.Descriptor{d("user=a")},
			}, enforce.Decision{}, 0
			b.ReportAllocs()
			for b.Loop() {
				w.now += 125 * time.Microsecond
				if err := w.e.DecideInto(b.Context(), w.now, req, &dec); err != nil || dec.Over {
					b.Fatal(dec, err)
				}
				if w.asked, w.patient = w.asked[:0], w.patient[:0]; dec.Prefetched {
					prefetched++
				}
			}
			b.ReportMetric(float64(prefetched)/float64(b.N), "prefetched/op")
		})
	}
}

func TestARememberedRequestFollowsTheEndOfATemporaryLimit(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	end := w.wall()/quota.Second + 2
	c := w.config(w.version+1, `
domain: api
descriptors:
  - {key: client, rate_limit: {unit: second, requests_per_unit: 10000, quota: {enforcement: per_region}}}
`)
	raised := quota.KeyLimit{Key: "api|client=a", Requests: 20_000, Per: quota.Second}
	raised.Expiry.At = int64(end)
	c.Limits = []quota.KeyLimit{raised}
	w.adoptConfig(c)

	w.now += (end*quota.Second - w.wall()).Duration() - repeatLife/2
	req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("client=a")}}
	remembered := 0
	for range 1000 {
		w.now += time.Millisecond
		want := uint32(20_000)
		if w.wall() >= end*quota.Second {
			want = 10_000
		}
		if w.repeats().find(w.now, &req) != nil {
			remembered++
		}
		if have := w.decide(1, d("client=a")).Statuses[0].Limit.RequestsPerUnit; have != want {
			since := w.wall() - end*quota.Second
			t.Fatalf("%v after the end, have a limit of %d, want %d", since.Duration(), have, want)
		}
	}
	if remembered == 0 {
		t.Error("no request was remembered")
	}
}
