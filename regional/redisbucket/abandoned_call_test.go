package redisbucket

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// These tests lose or delay script calls and their replies, and check that the store finds out what such an abandoned
// call (allowance.Stray) has charged.

// both returns the take of a request with a rate and some budgets.
func both(st bucket.State, rate bucket.Ask, budgets ...usage.Check) enforce.Take {
	t := of(st, rate)
	t.Budgets = budgets
	return t
}

var tenADay = full(per(0, day, 10))

// chargedBy polls the one abandoned call of a result until its charges are known.
func chargedBy(t *testing.T, res enforce.TakeResult) (net []quota.Tokens, err error) {
	t.Helper()
	if len(res.Strays) != 1 {
		t.Fatalf("have %d strays, want 1", len(res.Strays))
	}
	eventually(t, "the stray is known", func() bool {
		net, err = res.Strays[0].Charged(t.Context())
		return err == nil || errors.Is(err, allowance.ErrUnknown)
	})
	return net, err
}

func TestARateAndABudgetAreOneScriptCall(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	take(t, s, both(st, ask("all", 0, tenADay), spend("ann", 0))) // the server has the script
	before := executed(t, r)["evalsha"]
	var admitted []bool
	for range 3 {
		admitted = append(admitted, take(t, s, both(st, ask("all", 1, tenADay), spend("ann", 3))).Admitted)
	}
	if calls := executed(t, r)["evalsha"] - before; calls != 3 || !slices.Equal(admitted, []bool{true, false, false}) {
		t.Errorf("have %v in %d calls", admitted, calls)
	}
	if level := take(t, s, of(st, ask("all", 0, tenADay))).Verdicts[0].Level; level != quota.Whole(9) {
		t.Errorf("the rate has %v left, want 9", level)
	}
}

func TestALateAnswerIsUndone(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	take(t, s, both(st, ask("all", 1, tenADay), spend("bob", 1)))
	if err := r.Pause(); err != nil {
		t.Fatal(err)
	}
	request := both(st, ask("all", 4, tenADay), spend("ann", 3))
	w, err := s.join(&request)
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the request is on its way", func() bool {
		w.queue.mu.Lock()
		defer w.queue.mu.Unlock()
		return w.sent
	})
	a := s.await(t.Context(), w, time.Nanosecond, 0)
	res := enforce.TakeResult{Strays: s.undo(&request, &a)}
	if _, err := res.Strays[0].Charged(t.Context()); !errors.Is(err, allowance.ErrPending) {
		t.Errorf("while the server is paused: have %v", err)
	}
	if err := r.Resume(); err != nil {
		t.Fatal(err)
	}
	if net, err := chargedBy(t, res); err != nil || !slices.Equal(net, []quota.Tokens{3}) {
		t.Errorf("the call has charged %v, %v; want 3", net, err)
	}
	if level := take(t, s, of(st, ask("all", 0, tenADay))).Verdicts[0].Level; level != quota.Whole(9) {
		t.Errorf("the rate has %v left, want 9", level)
	}
}

func TestAnAnswerForACallerWhoHasLeftIsUndone(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	request := both(st, ask("all", 4, tenADay), spend("ann", 3))
	res, err := s.ask(leavesLater{ctx}, &request)
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("have %+v, %v", res, err)
	}
	if net, err := chargedBy(t, res); err != nil || !slices.Equal(net, []quota.Tokens{3}) {
		t.Errorf("the call has charged %v, %v; want 3", net, err)
	}
}

// leavesLater is a context that ends no wait, and has ended afterwards.
type leavesLater struct{ context.Context }

func (leavesLater) Done() <-chan struct{} { return nil }

func TestTheReceiptSaysWhatALostCallHasCharged(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	p := newProxy(t, r.Addr())
	s := openAt(t, p.url(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	lose := func(cost quota.Tokens) enforce.TakeResult {
		p.swallow.Store(true)
		res, err := s.Take(t.Context(), both(st, ask("all", 1, tenADay), spend("ann", cost)))
		if !errors.Is(err, enforce.ErrStoreDown) {
			t.Fatalf("have %+v, %v", res, err)
		}
		return res
	}
	take(t, s, both(st, ask("all", 1, tenADay), spend("bob", 1))) // it leaves a receipt
	denied, admitted := lose(9), lose(3)
	take(t, s, both(st, ask("all", 1, tenADay), spend("bob", 1))) // it must not overwrite one
	if net, err := chargedBy(t, denied); err != nil || net != nil {
		t.Errorf("the call that was denied has charged %v, %v", net, err)
	}
	if net, err := chargedBy(t, admitted); err != nil || !slices.Equal(net, []quota.Tokens{3}) {
		t.Errorf("the call that was admitted has charged %v, %v; want 3", net, err)
	}

	forgotten := lose(1)
	if _, err := r.Do("FLUSHALL"); err != nil {
		t.Fatal(err)
	}
	if net, err := chargedBy(t, forgotten); !errors.Is(err, allowance.ErrUnknown) {
		t.Errorf("after a loss of data: have %v, %v", net, err)
	}
}

func TestACallThatWasNeverSentIsNotInDoubt(t *testing.T) {
	t.Parallel()
	gone := redistest.Run(t)
	if err := gone.Kill(); err != nil {
		t.Fatal(err)
	}
	replaced := openAt(t, gone.URL(), nil)
	old := replaced.client.Load()
	replaced.replaceClient(old, errNotSent)
	current := replaced.client.Swap(old)
	defer replaced.client.Store(current)

	for reason, s := range map[string]*Store{
		"the connection is refused":                  openAt(t, gone.URL(), nil),
		"the flush holds a client that was replaced": replaced,
		"a proxy hangs up during the handshake":      openAt(t, newProxy(t, gone.Addr()).url(), nil),
		"no sentinel answers":                        openAt(t, "redis+sentinel://"+gone.Addr()+"/main", nil),
	} {
		res, err := s.Take(t.Context(), both(bucket.State{}, ask("all", 1, tenADay), spend("ann", 3)))
		if !errors.Is(err, enforce.ErrStoreDown) || len(res.Strays) > 0 {
			t.Errorf("%s: have %d strays and %v", reason, len(res.Strays), err)
		}
	}
}

// A call can still be in the server's buffer when its connection is given up.
func TestACallThatComesAfterTheQuestionDoesNothing(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	request := both(st, ask("all", 1, tenADay), spend("ann", 3))
	g := s.newGroup(s.destinationOf(&request), &request)
	g.waiters = append(g.waiters, s.newWaiter(nil, 0, &request))
	var c call
	c.begin(g)
	if err := c.aim(s); err != nil {
		t.Fatal(err)
	}
	new(flusher).nameReceipt(s, &c)
	c.compose(s)

	r := receipt{store: s, key: string(c.receipt), number: c.number, incarnation: st.Incarnation}
	r.sentAt = time.Now()
	if n, err := r.admits(t.Context(), 0, []usage.Check{spend("k#month", 1)}); n != 0 || err != nil {
		t.Fatalf("have %d, %v", n, err)
	}
	if _, err := runInts(t.Context(), s.client.Load(), c.script(), c.args); err != nil {
		t.Fatal(err)
	}
	if headroom := headroomOf(t, s.Budgets(), "ann"); headroom != 5 {
		t.Errorf("the room is %d, want 5", headroom)
	}
}

// A customer whose budget is spent retries on many connections.
// The rate, in another partition, has just enough for the others.
func testASpentBudgetTakesNothingOfASharedRate(t *testing.T, c *redistest.Cluster) {
	s := openAt(t, c.URL(), nil)
	st, keys := connected(t, s), apart(12)
	shared, spent, innocents := ask(keys[0], 1, tenADay), keys[1], keys[2:]
	giveTables(t, s.Budgets(), 5)
	mustTake(t, s.Budgets(), spend(spent, 5))
	var over atomic.Bool
	var wg sync.WaitGroup
	for range 40 {
		wg.Go(func() {
			for !over.Load() {
				if res := take(t, s, both(st, shared, spend(spent, 1))); res.Admitted || len(res.Strays) > 0 {
					t.Errorf("the spent customer has %+v", res)
				}
			}
		})
	}
	for _, k := range innocents {
		if res := take(t, s, both(st, shared, spend(k, 1))); !res.Admitted {
			t.Errorf("%s is denied: %+v", k, res)
		}
	}
	over.Store(true)
	wg.Wait()

	// Now the rate denies. The first request finds that out after its budget is charged, and the next one asks it first.
	s.cluster.denying.note(s.seed, shared.Key, false)
	first := take(t, s, both(st, shared, spend(innocents[0], 2)))
	if net, err := chargedBy(t, first); first.Admitted || first.Budgets[0].Room != 4 || err != nil || net[0] != 2 {
		t.Errorf("the first has %+v, and is charged %v, %v", first, net, err)
	}
	if next := take(t, s, both(st, shared, spend(innocents[1], 2))); next.Admitted || len(next.Strays) > 0 {
		t.Errorf("the next has %+v", next)
	}
}

// The leader looks for a call in doubt by its time.
func TestRequestsShareATimeOnlyWithinOneGrain(t *testing.T) {
	first := usage.Check{Made: usage.TimeGrain}
	for requestTime, want := range map[quota.Micros]bool{2*usage.TimeGrain - 1: true, 2 * usage.TimeGrain: false} {
		if have := sameButForTime(first, usage.Check{Made: requestTime}); have != want {
			t.Errorf("at %d: have %v, want %v", requestTime, have, want)
		}
	}
}

// errorReply is an error reply of a server or a proxy.
type errorReply string

func (e errorReply) Error() string { return string(e) }
func (errorReply) RedisError()     {}

// replaceReply is a hook that lets Redis run the next take, and replaces its reply by an error.
type replaceReply struct {
	reply errorReply
	// wasRedirected says that the take was first written to another node.
	wasRedirected bool
	isDone        atomic.Bool
}

func (*replaceReply) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (*replaceReply) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (h *replaceReply) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		err := next(ctx, cmds)
		last := cmds[len(cmds)-1]
		for _, arg := range last.Args() {
			if number, isTake := arg.(*stamp); isTake && !h.isDone.Swap(true) {
				if h.wasRedirected {
					_, _ = number.MarshalBinary()
				}
				last.(values).SetVal(nil)
				last.SetErr(h.reply)
				return h.reply
			}
		}
		return err
	}
}

func TestAnErrorReplyDoesNotHideACharge(t *testing.T) {
	for name, hook := range map[string]*replaceReply{
		"a proxy times out":      {reply: "upstream failure"},
		"the new node times out": {reply: "MOVED 1 127.0.0.1:1", wasRedirected: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := openAt(t, shared.URL(), nil)
			st := connected(t, s)
			giveTables(t, s.Budgets(), 5)
			s.client.Load().AddHook(hook)
			res, _ := s.Take(t.Context(), both(st, ask("all", 1, tenADay), spend("ann", 3)))
			if net, err := chargedBy(t, res); err != nil || !slices.Equal(net, []quota.Tokens{3}) {
				t.Errorf("the call has charged %v, %v; want 3", net, err)
			}
		})
	}
}

func TestACallThatRedisRefusesIsNotInDoubt(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	st := connected(t, r.store)
	r.do("CONFIG", "SET", "maxmemory", "1")
	res, err := r.store.Take(t.Context(), both(st, ask("all", 1, tenADay), spend("ann", 3)))
	if err == nil || len(res.Strays) > 0 {
		t.Errorf("have %d abandoned calls and %v, want only an error", len(res.Strays), err)
	}
}
