package decider

import (
	"context"
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

func copying(c *Config) { c.Copies = true }

const busyRules = `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: second, requests_per_unit: 10000, quota: {standing_share: 1}}
  - key: slow
    rate_limit: {unit: second, requests_per_unit: 100, quota: {standing_share: 1}}
  - key: two
    rate_limits:
      - {name: one, unit: second, requests_per_unit: 10000, quota: {standing_share: 1}}
      - {name: all, unit: minute, requests_per_unit: 600000, quota: {standing_share: 1}}
  - key: shaped
    rate_limit: {unit: second, requests_per_unit: 10000, quota: {standing_share: 1, algorithm: leaky_bucket, shape: true}}
  - key: windowed
    rate_limit: {unit: minute, requests_per_unit: 600000, quota: {standing_share: 1, algorithm: fixed_window}}
`

// second asks per second times in one second, evenly, and returns how many requests
// were admitted.
func (w *world) second(perSecond int, ds ...enforce.Descriptor) (admitted int) {
	w.t.Helper()
	for range perSecond {
		w.now += time.Second / time.Duration(perSecond)
		if !w.decide(1, ds...).Over {
			admitted++
		}
	}
	w.connect(1)
	return admitted
}

func TestMostRequestsForABusyKeyNeedNoScriptCall(t *testing.T) {
	for _, c := range []struct {
		name      string
		perSecond int
		atMost    float64 // script calls for a request
		ds        []enforce.Descriptor
	}{
		{"a busy key", 5000, 0.03, []enforce.Descriptor{d("user=a")}},
		{"one that is just busy", 200, 0.1, []enforce.Descriptor{d("user=a")}},
		{"two limits", 5000, 0.03, []enforce.Descriptor{d("two=a")}},
		{"two descriptors", 5000, 0.03, []enforce.Descriptor{d("user=a"), d("two=a")}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, busyRules, copying)
			w.second(c.perSecond, c.ds...)
			w.takes, w.seen = 0, nil
			if n := w.second(c.perSecond, c.ds...); n != c.perSecond {
				t.Errorf("%d of %d requests were admitted", n, c.perSecond)
			}
			if most := int(c.atMost * float64(c.perSecond)); w.takes == 0 || w.takes > most {
				t.Errorf("the store was asked %d times, want 1 to %d", w.takes, most)
			}
			heard := quota.Tokens(0)
			for _, o := range w.seen {
				if o.Admitted && o.Key == key(w, c.ds[0]) {
					heard += o.Cost
				}
			}
			if heard != quota.Whole(uint64(c.perSecond)) {
				t.Errorf("demand heard of %v, want %d", heard, c.perSecond)
			}
		})
	}
}

func TestWhatPrefetchesNothing(t *testing.T) {
	hits, none := uint64(1), uint64(0)
	busy := d("user=a")
	for _, c := range []struct {
		name string
		set  []func(*Config)
		req  enforce.Request
	}{
		{"exact", nil, enforce.Request{Descriptors: []enforce.Descriptor{busy}}},
		{"a look", []func(*Config){copying},
			enforce.Request{Descriptors: []enforce.Descriptor{{Entries: busy.Entries, Hits: &none}}}},
		{"a refund", []func(*Config){copying},
			enforce.Request{Descriptors: []enforce.Descriptor{{Entries: busy.Entries, Hits: &hits, Refund: true}}}},
		{"a settlement", []func(*Config){copying}, enforce.Request{Settle: true, Descriptors: []enforce.Descriptor{busy}}},
		{"a shaped limit", []func(*Config){copying}, enforce.Request{Descriptors: []enforce.Descriptor{d("shaped=a")}}},
		{"a window", []func(*Config){copying}, enforce.Request{Descriptors: []enforce.Descriptor{d("windowed=a")}}},
		{"a key in the company of one that is not busy", []func(*Config){copying}, enforce.Request{Descriptors: []enforce.Descriptor{busy, d("user=%d")}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, busyRules, c.set...)
			c.req.Domain = "api"
			for i := range 1000 {
				w.now += time.Millisecond / 4
				req := c.req
				if len(req.Descriptors) > 1 {
					req.Descriptors = []enforce.Descriptor{busy, d(fmt.Sprintf("user=%d", i))}
				}
				if dec, err := w.e.Decide(context.Background(), w.now, req); err != nil || dec.Prefetched {
					t.Fatalf("have %+v, %v", dec, err)
				}
			}
			if w.takes != 1000 {
				t.Errorf("the store was asked %d times, want 1000", w.takes)
			}
			for _, asks := range w.asked {
				if asks[0].Prefetch != 0 {
					t.Fatalf("prefetched %+v", asks[0])
				}
			}
		})
	}
}

// Near the edge every request asks the store, so the limit is used to its end: what
// was prefetched and is lost is less than a request in a hundred.
func TestALimitThatIsUsedUpIsUsedUpExactly(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	w.second(50, d("slow=a"))
	admitted := 0
	for range 10 {
		admitted += w.second(300, d("slow=a"))
	}
	if admitted < 1000+100-11 || admitted > 1000+100 {
		t.Errorf("%d requests were admitted in 10 seconds, want 1,100 or a few less", admitted)
	}
}

// What two agents of a region admit together is within the bucket at each moment.
func TestPrefetchedTokensKeepTheBound(t *testing.T) {
	outer := t
	rapid.Check(t, func(t *rapid.T) {
		rate, burst := rapid.Int64Range(20, 2000).Draw(t, "rate"), rapid.Int64Range(20, 2000).Draw(t, "burst")
		w := newWorld(outer, fmt.Sprintf(`
domain: api
descriptors:
  - key: user
    rate_limit: {unit: second, requests_per_unit: %d, quota: {burst: %d, standing_share: 1}}
`, rate, burst), copying)
		agents := []*Enforcer{w.e, New(Config{Store: w, Refresh: w.refresh, Wall: w.wall, Copies: true})}
		agents[1].Adopt(w.e.Adoption())
		agents[1].SetView(View{Region: w.store.State(w.time()).Region, Now: w.time(), Agents: 2})
		limit := quota.Capacity{Rate: quota.Rate{Tokens: quota.Tokens(rate) * quota.Token, Per: quota.Second}, Burst: quota.Tokens(burst) * quota.Token}
		level, at := limit.Burst, w.time() // of one bucket that all requests are held against
		unspent := quota.Micros(0)
		for range rapid.IntRange(1, 30).Draw(t, "storms") {
			w.now += time.Duration(rapid.Int64Range(0, 300_000).Draw(t, "quiet")) * time.Microsecond
			gap := time.Duration(rapid.Int64Range(1, 5000).Draw(t, "gap")) * time.Microsecond
			for i := range rapid.IntRange(1, 200).Draw(t, "requests") {
				w.now += gap
				level, unspent = limit.Refill(level, w.time()-at+unspent)
				at = w.time()
				cost := uint32(rapid.IntRange(1, 3).Draw(t, "cost"))
				dec, err := agents[i%2].Decide(context.Background(), w.now,
					enforce.Request{Domain: "api", Hits: cost, Descriptors: []enforce.Descriptor{d("user=a")}})
				if err != nil {
					t.Fatal(err)
				}
				if !dec.Over {
					level -= quota.Whole(uint64(cost))
				}
				if level < 0 {
					t.Fatalf("%v more were admitted than one bucket has", -level)
				}
			}
		}
	})
}

func TestALostPrefetchIsNotTheLast(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	w.second(1000, d("user=a"))
	w.lost = enforce.ErrStoreDown
	w.second(1000, d("user=a"))
	w.lost = nil
	if err := w.e.Settle(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.second(100, d("user=a"))
	w.takes = 0
	w.second(1000, d("user=a"))
	if w.takes > 100 {
		t.Errorf("the store was asked %d times for 1,000 requests", w.takes)
	}
}

func TestARuleEditDropsPrefetchedTokens(t *testing.T) {
	w := newWorld(t, busyRules, copying)
	w.second(1000, d("user=a"))
	w.adopt(`
domain: api
descriptors:
  - key: user
    rate_limit: {unit: second, requests_per_unit: 0, quota: {standing_share: 1}}
`)
	w.want("after the edit", true, w.decide(1, d("user=a")))
}
