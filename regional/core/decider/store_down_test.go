package decider

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/outage"
	"github.com/quorate/quorate/regional/enforce"
)

const fallbackRules = `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 1, on_store_failure: local}}
  - key: deny
    rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 1, on_store_failure: deny}}
  - key: allow
    rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 1, on_store_failure: allow}}
  - key: none
    rate_limit: {unit: second, requests_per_unit: 10, quota: {standing_share: 0, on_store_failure: local}}
`

func (w *world) settle() {
	w.t.Helper()
	if err := w.e.Settle(context.Background()); err != nil {
		w.t.Fatal(err)
	}
}

func TestFallbackLocalStartsEmptyAndRefillsAtTheShare(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.e.SetView(View{Region: w.store.State(w.time()).Region, Now: w.time(), Agents: 2})
	w.fail = enforce.ErrStoreDown
	w.want("the outage begins: empty", true, w.decide(1, d("user=a")))
	// Half of 10 a second, from the beginning of the outage, for every key.
	w.now += 200 * time.Millisecond
	w.want("one token after 200 ms", false, w.decide(1, d("user=a")))
	dec := w.want("and no second one", true, w.decide(1, d("user=a")))
	if s := dec.Statuses[0]; !dec.Degraded || s.Reason != enforce.StoreDegraded || s.Retry != 200*time.Millisecond {
		t.Errorf("have %+v", s)
	}
	w.want("another key accrued as much", false, w.decide(1, d("user=b")))
	w.now += time.Minute
	for i := range 6 {
		w.want("no more than the burst of the part", i == 5, w.decide(1, d("user=c")))
	}
	if w.takes != 4 {
		// The store is not asked for keys with a debt.
		t.Errorf("have %d takes, want 4", w.takes)
	}
}

func TestFallbackPolicies(t *testing.T) {
	for _, c := range []struct {
		name string
		ds   []enforce.Descriptor
		over bool
	}{
		{"deny", []enforce.Descriptor{d("deny=x")}, true},
		{"allow", []enforce.Descriptor{d("allow=x")}, false},
		{"local, accrued", []enforce.Descriptor{d("user=x")}, false},
		{"local without a standing share", []enforce.Descriptor{d("none=x")}, true},
		{"local and allow", []enforce.Descriptor{d("user=x"), d("allow=x")}, false},
		{"local and deny", []enforce.Descriptor{d("user=x"), d("deny=x")}, true},
		{"a look", []enforce.Descriptor{d("deny=x", 0), d("none=x", 0)}, true},
		{"larger than the limit", []enforce.Descriptor{d("allow=x", 11)}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, fallbackRules)
			w.fail = fmt.Errorf("take: %w", enforce.ErrStoreDown)
			w.decide(1, d("user=first"))
			w.now += 100 * time.Millisecond
			w.want(c.name, c.over, w.decide(1, c.ds...))
			// All or nothing: the token is still there after a denial.
			if c.over {
				w.want("nothing was prefetched", false, w.decide(1, d("user=x")))
			}
		})
	}
}

func TestK58DebtsAreChargedOnce(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.decide(10, d("user=a"))
	w.fail = enforce.ErrStoreDown
	w.want("begins", true, w.decide(1, d("user=a")))
	w.now += 500 * time.Millisecond
	w.want("admitted while the store is away", false, w.decide(5, d("user=a")))
	w.now += 100 * time.Millisecond

	w.fail = nil
	dec := w.want("the store is back, the debt is not settled", false, w.decide(1, d("user=a")))
	if !dec.Degraded {
		t.Error("asked the store for a key with a debt: its record shows tokens that are spent")
	}
	w.want("other keys are served by the store", false, w.decide(10, d("user=b")))

	w.fail = enforce.ErrStoreDown
	if err := w.e.Settle(context.Background()); !errors.Is(err, enforce.ErrStoreDown) || w.e.Owing() != 1 {
		t.Errorf("have %v, %d owing", err, w.e.Owing())
	}
	w.fail = nil
	w.settle()
	w.settle()
	if len(w.charged) != 1 || w.charged[0].Tokens != 6*quota.Token || w.e.Owing() != 0 {
		t.Errorf("have %+v, %d owing", w.charged, w.e.Owing())
	}
	dec = w.decide(1, d("user=a", 0))
	if dec.Degraded || dec.Statuses[0].Remaining != 0 {
		t.Errorf("6 accrued, 6 were spent: have %+v", dec)
	}
}

// The share of the old incarnation says that a missing bucket is full. Charging
// with it would make one out of nothing in a store that has lost everything.
func TestFallbackDebtWaitsForTheNewIncarnation(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.now += time.Minute // any missing bucket is full by now
	w.want("before the outage", false, w.decide(10, d("user=a")))
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.now += 300 * time.Millisecond
	w.want("admitted while the store is away", false, w.decide(3, d("user=a")))
	w.store.Incarnate(w.time(), "i2")
	w.fail = nil
	if err := w.e.Settle(context.Background()); !errors.Is(err, enforce.ErrStale) || w.e.Owing() != 1 {
		t.Errorf("have %v, %d owing", err, w.e.Owing())
	}
	w.read()
	w.settle()
	if rec, _ := w.store.Read(key(w, d("user=a"))); w.e.Owing() != 0 || rec.Level != -3*quota.Token {
		t.Errorf("%d owing, level %v: the new bucket began empty and owes 3", w.e.Owing(), rec.Level)
	}
}

func TestARequestThatWaitsPastAnOutageGetsNoRefillThatTheStoreHasSpent(t *testing.T) {
	for _, c := range []struct {
		name string
		debt uint32
	}{{"a key with a charged debt", 9}, {"a key without a debt", 0}} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, fallbackRules)
			w.waitsWithoutStore = true
			w.want("before the outage", false, w.decide(10, d("user=a")))
			w.fail = enforce.ErrStoreDown
			w.decide(10, d("user=other"))
			w.now = w.e.outage.Since() + 900*time.Millisecond
			if c.debt > 0 {
				w.want("admitted from memory", false, w.decide(c.debt, d("user=a")))
			}
			cost := 10 - c.debt
			req := enforce.Request{Domain: "api", Hits: cost, Descriptors: []enforce.Descriptor{d("user=a")}}
			_, wait, err := w.e.Begin(t.Context(), w.now, req)
			if wait == nil {
				t.Fatalf("the request does not wait for the refill: %v", err)
			}

			const waited = 150 * time.Millisecond
			w.now += waited
			w.fail = nil
			w.read()
			w.settle()
			w.want("the store hands out the refill", false, w.decide(cost, d("user=a")))
			dec, again, err := wait.Resume(t.Context(), waited, false)
			if err != nil || again != nil {
				t.Fatalf("have the wait %v and the error %v", again, err)
			}
			w.want("the same refill from memory", true, dec)
		})
	}
}

func TestFallbackUnknownChargeIsRepeated(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.now += 300 * time.Millisecond
	w.decide(3, d("user=a"))
	w.fail, w.lost = nil, context.DeadlineExceeded
	if err := w.e.Settle(context.Background()); err == nil || w.e.Owing() != 1 {
		t.Errorf("have %v, %d owing", err, w.e.Owing())
	}
	w.lost = nil
	w.settle()
	// Charged twice, the safe side: 10 - 3 - 3.
	if have := w.decide(1, d("user=a", 0)).Statuses[0].Remaining; have != 4 || w.e.Owing() != 0 {
		t.Errorf("have %d left, %d owing", have, w.e.Owing())
	}
}

// While a debt is on its way the key admits nothing, so that a busy key gets
// back to the store.
func TestFallbackSettlesABusyKey(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.now += 500 * time.Millisecond
	w.decide(1, d("user=a"))
	w.fail = nil
	charges := w.e.outage.BeginCharges(w.e.Adoption(), outage.Clocks{Store: w.time()}, 10)
	dec := w.want("under way", true, w.decide(1, d("user=a")))
	if dec.Retry <= 0 {
		t.Errorf("have %+v", dec)
	}
	if again := w.e.outage.BeginCharges(w.e.Adoption(), outage.Clocks{Store: w.time()}, 10); len(again) != 0 {
		t.Errorf("taken twice: %+v", again)
	}
	w.e.outage.EndCharges(charges, true)
	if dec := w.want("settled", false, w.decide(1, d("user=a"))); dec.Degraded {
		t.Error("still degraded")
	}
}

func TestFallbackKeysAreBounded(t *testing.T) {
	w := newWorld(t, fallbackRules, func(c *Config) { c.MaxLocalKeys = 100 })
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=first"))
	w.now += time.Second
	admitted := 0
	for i := range 1000 {
		if !w.decide(1, d(fmt.Sprintf("user=%d", i))).Over {
			admitted++
		}
	}
	if admitted != 100 || w.e.Owing() != 100 {
		t.Errorf("have %d admitted, %d owing, want 100", admitted, w.e.Owing())
	}
	w.fail = nil
	w.settle()
	if w.e.Owing() != 0 || len(w.charged) != 100 {
		t.Errorf("have %d owing, %d charged", w.e.Owing(), len(w.charged))
	}
}

// K66: an outage much longer than the time to full. Had the admissions been
// charged in time, the bucket would be empty now; it is, and it is no deeper in debt.
func TestK66LongOutageIsNotChargedToTheTimeAfter(t *testing.T) {
	w := newWorld(t, fallbackRules, withDefaultTiming)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.tell(1, 0, false) // no share sleeps
	admitted := 0
	for range 300 {
		w.now += 100 * time.Millisecond
		if !w.decide(1, d("user=a")).Over {
			admitted++
		}
	}
	if admitted != 300 {
		t.Errorf("have %d of 300", admitted)
	}
	w.fail = nil
	w.read() // the session is over: nobody could renew it in the store
	w.settle()
	dec := w.want("right after", true, w.decide(1, d("user=a")))
	if dec.Retry != 100*time.Millisecond {
		t.Errorf("have %+v", dec)
	}
}

// A record on a lease can have had room for all that it gained: all is charged.
func TestFallbackOnALeaseAllIsCharged(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	for range 30 {
		w.now += 100 * time.Millisecond
		w.decide(1, d("user=a"))
	}
	w.fail = nil
	w.connect(1) // another agent kept the session alive
	w.settle()
	if len(w.charged) != 1 || w.charged[0].Tokens != 30*quota.Token {
		t.Errorf("have %+v", w.charged)
	}
}

// Only this agent did not reach the store. The region's lease was renewed meanwhile, and has ended by
// now: the record can have had room for all that it gained on it.
func TestFallbackAfterALeaseThatHasEndedAllIsCharged(t *testing.T) {
	w := newWorld(t, fallbackRules, withDefaultTiming)
	w.connect(1)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.tell(1, 0, false) // no share sleeps
	admitted := quota.Tokens(0)
	for i := range 300 {
		w.now += 100 * time.Millisecond
		if !w.decide(1, d("user=a")).Over {
			admitted += quota.Token
		}
		if i == 200 {
			if err := w.store.Renew(w.time(), w.store.State(w.time()).Incarnation, 2, w.time()+2*quota.Second, w.time()+55*quota.Second); err != nil {
				t.Fatal(err)
			}
		}
	}
	w.fail = nil
	w.read()
	w.settle()
	if len(w.charged) != 1 || w.charged[0].Tokens != admitted || admitted < quota.Whole(100) {
		t.Errorf("admitted %v, charged %+v", admitted, w.charged)
	}
}

// Gateways pass the deadline of a client on. With a short one, a client could pass a rule that admits everything while
// Redis is away.
func TestAShortDeadlineIsNoFailureOfTheStore(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.fail = enforce.ErrStoreDown
	ctx, cancel := context.WithDeadline(context.Background(), time.Now().Add(-time.Second))
	defer cancel()
	req := enforce.Request{Domain: "api", Hits: 1, Descriptors: []enforce.Descriptor{d("allow=x")}}
	admitted := 0
	for range 30 {
		dec, err := w.e.Decide(ctx, w.now, req)
		if err != nil {
			t.Fatal(err)
		}
		if !dec.Over {
			admitted++
		}
		w.now += 10 * time.Millisecond
	}
	if admitted > 3 { // of 10 a second
		t.Errorf("%d of 30 requests are admitted within 300 ms", admitted)
	}
	w.want("without a deadline the store is away", false, w.decide(10, d("allow=x")))
}

const budgetRules = `
domain: api
descriptors:
  - {key: account, rate_limit: {unit: month, requests_per_unit: 1000000, quota: {algorithm: fixed_window}}}
`

// What a region has left of a month survives a moment without Redis, also if a cost is settled then.
func TestABudgetSurvivesAnOutage(t *testing.T) {
	for _, away := range []time.Duration{3 * time.Second, 15 * time.Second} {
		w := newWorld(t, budgetRules)
		_, k := w.window(d("account=a"))
		_, other := w.window(d("account=b"))
		w.grant(k, 1, 1, 1, quota.Whole(900_000))
		w.want("used", false, w.decide(100_000, d("account=a")))
		w.want("another one", false, w.decide(1, d("account=b")))
		life := w.store.Life(other)

		w.fail = enforce.ErrStoreDown
		w.decide(1, d("account=c"))
		w.afterwards(500, 742, d("account=a"))
		w.afterwards(500, 742, d("account=b"))
		w.now += away
		w.fail = nil
		w.read()
		if err := w.e.Settle(context.Background()); err != nil {
			t.Fatal(err)
		}
		w.connect(1 + quota.SessionID(away/(10*time.Second)))
		if rec, _ := w.store.Read(k); rec.Level != quota.Whole(900_000-242) {
			t.Errorf("after %v without Redis %v are left", away, rec.Level)
		}
		if have := w.store.Life(other); have > life {
			t.Errorf("after %v without Redis a record lives for %v, and not for %v", away, have.Duration(), life.Duration())
		}
	}
}

// during runs f while debts are charged.
type during struct {
	enforce.Store
	f func()
}

func (s *during) Charge(ctx context.Context, incarnation string, c []bucket.Charge) error {
	s.f()
	return s.Store.Charge(ctx, incarnation, c)
}

func TestARefundWhileDebtsAreCharged(t *testing.T) {
	hook := &during{}
	w := newWorld(t, costRules, func(c *Config) { hook.Store = c.Store; c.Store = hook })
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.now += 2 * time.Minute
	w.want("from memory", false, w.decide(4, d("user=a")))
	w.now += time.Minute
	w.decide(1, back("user=a", 1))
	w.fail = nil
	w.read() // there was no session, so nothing is due
	hook.f = func() { w.decide(1, back("user=a", 1)) }
	if err := w.e.Settle(context.Background()); err != nil || w.e.Owing() != 0 {
		t.Errorf("have %v, and %d debts", err, w.e.Owing())
	}
}

// After an outage, another agent may renew the session before this one reads the state. A customer who has kept to his limit
// is not blocked for as long as the outage was.
func TestAnotherAgentFindsTheStoreFirst(t *testing.T) {
	w := newWorld(t, fallbackRules, withDefaultTiming)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	w.tell(1, 0, false) // no share sleeps
	for range 6000 {
		w.now += 100 * time.Millisecond
		w.decide(1, d("user=a"))
	}
	w.fail = nil
	st := w.store.State(w.time())
	if err := w.store.Renew(w.time(), st.Incarnation, 2, w.time()+10*quota.Second, w.time()+55*quota.Second); err != nil {
		t.Fatal(err)
	}
	w.read()
	w.settle()
	if rec, _ := w.store.Read(key(w, d("user=a"))); rec.Level < -10*quota.Token {
		t.Errorf("after ten minutes the bucket has %v", rec.Level)
	}
}

// One agent does not reach Redis for ten minutes. Another one does, and uses a lease of the whole limit. Whether the region gets
// a new session meanwhile must not matter.
func TestDebtsOfOneAgentWhileAnotherHasLeases(t *testing.T) {
	var due [2]quota.Tokens
	for i := range due {
		w := newWorld(t, fallbackRules, withDefaultTiming)
		w.debts = true
		k := key(w, d("user=a"))
		w.fail = enforce.ErrStoreDown
		w.decide(1, d("user=a"))
		w.tell(1, 0, false)
		for n := range 6000 {
			w.now += 100 * time.Millisecond
			if n%50 == 0 {
				s := quota.SessionID(1)
				if i == 1 && n >= 300 {
					s = 2
				}
				if err := w.store.Renew(w.time(), "i1", s, w.time()+10*quota.Second, w.time()+55*quota.Second); err != nil {
					t.Fatal(err)
				}
				if n == 0 || i == 1 && n == 300 {
					w.grant(k, quota.Epoch(n+1), 1, 1, 0)
				}
			}
			w.store.Take(w.time(), []bucket.Ask{{Key: k, Cost: quota.Token, Standing: w.e.Adoption().StandingOf(k, w.time())}})
			w.decide(1, d("user=a"))
		}
		w.fail = nil
		w.read()
		w.settle()
		for _, c := range w.charged {
			due[i] += c.Tokens
		}
	}
	if due[1] < due[0]*9/10 {
		t.Errorf("with a new session %v are due, and %v without", due[1], due[0])
	}
}

// A request that has waited for the store is decided after younger ones. The time between them is not refilled again.
func TestFallbackTimeDoesNotGoBack(t *testing.T) {
	w := newWorld(t, fallbackRules)
	w.fail = enforce.ErrStoreDown
	w.decide(1, d("user=a"))
	admitted, began := 0, w.now
	for range 20 {
		for _, at := range []time.Duration{500 * time.Millisecond, 300 * time.Millisecond} {
			if w.now = began + at; !w.decide(1, d("user=a")).Over {
				admitted++
			}
		}
	}
	if admitted != 5 {
		t.Errorf("in half a second: admitted %d, want 5", admitted)
	}
}
