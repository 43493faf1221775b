package uplink

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/core/demand"
)

func testLog(*testing.T) *slog.Logger { return slog.New(slog.NewTextHandler(io.Discard, nil)) }

func assignment(key quota.Key, s quota.SessionID, e quota.Epoch) quota.Assignment {
	return quota.Assignment{
		Key: key, Session: s, Epoch: e, Credit: quota.Whole(2),
		Lease: quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(5), Per: quota.Second}, Burst: quota.Whole(5)},
	}
}

func TestAnswerBecomesSessionConfigurationAndLease(t *testing.T) {
	c := startCoordinator(t, func(r quota.SyncRequest) (*quota.SyncResponse, error) {
		resp := session(3)
		resp.First, resp.Agents = true, 2
		if r.Config == 0 {
			resp.Config = &quota.Config{Version: 7}
		}
		if len(r.Applied) == 0 {
			resp.Assignments = []quota.Assignment{assignment("k", 3, 1)}
		}
		return resp, nil
	})
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	first := c.next(t, "first sync", any1)
	if first.Session != 0 || first.Incarnation.ID != "inc-1" || first.Region != "eu" || first.Agent != "eu-1" {
		t.Errorf("first sync: have %+v", first)
	}
	confirmed := c.next(t, "confirmation", func(r quota.SyncRequest) bool { return len(r.Applied) == 1 })
	if want := (quota.Applied{Key: "k", Session: 3, Epoch: 1}); confirmed.Applied[0] != want || confirmed.Session != 3 || confirmed.Config != 7 {
		t.Errorf("confirmation: have %+v", confirmed)
	}
	s := a.store.state()
	if usable := quota.MicrosOf(quota.DefaultTiming().Usable()); s.Session != 3 || !s.First || s.Config != 7 ||
		s.Deadline > s.Now+usable || s.Deadline < usable/2 { // it began at 1 s
		t.Errorf("store: have %+v", s)
	}
	a.stop()
	a.local.mu.Lock()
	defer a.local.mu.Unlock()
	if a.local.agents != 2 || a.local.adopted.Version != 7 || a.local.region.Session != 3 {
		t.Errorf("local view: have %d agents, configuration %d, %+v", a.local.agents, a.local.adopted.Version, a.local.region)
	}
}

func TestPushIsAppliedWakesWaitersAndIsConfirmedAtOnce(t *testing.T) {
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return session(1), nil })
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	for range 3 { // a push that repeats is harmless
		// A push before the session is not used. And a repeat gets no confirmation of its own while the last one is on its way.
		a.Urgent()
		c.next(t, "a sync with nothing to confirm", func(r quota.SyncRequest) bool {
			a.Urgent()
			return r.Session == 1 && len(r.Applied) == 0
		})
		waiter := a.enter([]quota.Key{"k"})
		c.push <- quota.SyncResponse{Cluster: "c1", Assignments: []quota.Assignment{assignment("k", 1, 1)}}
		r := c.next(t, "confirmation", func(r quota.SyncRequest) bool { return len(r.Applied) > 0 })
		if r.Applied[0].Epoch != 1 {
			t.Errorf("have %+v", r.Applied)
		}
		select {
		case <-waiter.applied:
		default:
			t.Error("the request still waits")
		}
	}
}

// Many new users at once, and a store that stops to answer in the middle: what it has
// applied is confirmed, and only the rest is sent again, until all have their leases.
func TestABreakInAWaveOfAssignmentsCostsOnlyTheRest(t *testing.T) {
	const applyBatch = 100 // as agentloop's
	const users, before = 5*applyBatch + 1, 2*applyBatch + applyBatch/2
	var mu sync.Mutex
	left := make(map[quota.Key]quota.Assignment)
	for i := range users {
		k := quota.Key(fmt.Sprintf("user%03d", i))
		left[k] = assignment(k, 1, 1)
	}
	c := startCoordinator(t, func(r quota.SyncRequest) (*quota.SyncResponse, error) {
		mu.Lock()
		defer mu.Unlock()
		for _, a := range r.Applied {
			delete(left, a.Key)
		}
		resp := session(1)
		for _, k := range slices.Sorted(maps.Keys(left)) {
			resp.Assignments = append(resp.Assignments, left[k])
		}
		return resp, nil
	})
	store := newMemory()
	store.breaks = before + 1
	a := startOn(t, store, quota.DefaultTiming(), c.addr)
	c.next(t, "confirmation of all", func(quota.SyncRequest) bool {
		mu.Lock()
		defer mu.Unlock()
		return len(left) == 0
	})
	a.stop()
	again := 0
	for _, n := range store.asked {
		again += n - 1
	}
	if again != 1 {
		t.Errorf("%d assignments were sent to the store again, want the one that had no answer", again)
	}
}

func TestFollowerNamesTheLeader(t *testing.T) {
	leader := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return session(1), nil })
	st, err := status.New(codes.FailedPrecondition, "not the leader").WithDetails(&quoratev1.LeaderHint{Node: "n2", Address: leader.addr})
	if err != nil {
		t.Fatal(err)
	}
	follower := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return nil, st.Err() })
	startAgent(t, quota.DefaultTiming(), follower.addr) // the leader is not configured
	follower.next(t, "sync at the follower", any1)
	leader.next(t, "sync at the leader", any1)
}

func TestK72RenewalsGoOnThroughAnElection(t *testing.T) {
	var election atomic.Bool
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) {
		if election.Load() {
			return nil, status.Error(codes.FailedPrecondition, "no leader")
		}
		return session(1), nil
	})
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "renewal", func(r quota.SyncRequest) bool { a.Urgent(); return r.Session == 1 })
	election.Store(true)
	for range 3 {
		a.Urgent()
		c.next(t, "attempt in the election", any1)
	}
	election.Store(false)
	r := c.next(t, "renewal after the election", any1)
	if r.Session != 1 || r.Drop {
		t.Errorf("the session did not survive: have %+v", r)
	}
}

func TestUnansweredSyncIsAbandonedAndItsUsageReportedAgain(t *testing.T) {
	var mute atomic.Bool
	mute.Store(true)
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) {
		if mute.Load() {
			return nil, nil
		}
		return session(1), nil
	})
	timing := quota.DefaultTiming()
	timing.Answer = 50 * time.Millisecond
	a := startAgent(t, timing, c.addr)
	a.demand.Observe(demand.Observation{Key: "k", Cost: quota.Token, Admitted: true})
	c.next(t, "sync with usage", func(r quota.SyncRequest) bool { return len(r.Usage) == 1 })
	again := c.next(t, "usage again", func(r quota.SyncRequest) bool { return len(r.Usage) == 1 })
	if again.Usage[0].Admitted != quota.Token {
		t.Errorf("have %+v", again.Usage)
	}
	if s := a.store.state(); s.Session != 0 {
		t.Errorf("a session without an answer: %+v", s)
	}
	mute.Store(false)
	c.next(t, "renewal", func(r quota.SyncRequest) bool { a.Urgent(); return r.Session == 1 })
}

// While a sync waits for its answer, what is urgent is said beside it. What no
// answer acknowledged is said again, so that nothing that was admitted is lost.
func TestUsageIsReportedBesideASyncThatWaits(t *testing.T) {
	var answering atomic.Bool
	c := startCoordinator(t, func(r quota.SyncRequest) (*quota.SyncResponse, error) {
		if r.Seq == 0 || len(r.Usage) > 0 && !answering.Load() {
			return nil, nil
		}
		return session(1), nil
	})
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "sync in the session", func(r quota.SyncRequest) bool { a.Urgent(); return r.Session == 1 })
	observe := func(n quota.Tokens) quota.SyncRequest {
		a.demand.Observe(demand.Observation{Key: "k", Cost: n * quota.Token, Admitted: true})
		a.Urgent()
		return c.next(t, "usage", func(r quota.SyncRequest) bool { return len(r.Usage) == 1 })
	}
	waits := observe(1)
	for waits.Seq == 0 { // beside a sync that was open by chance, and is answered
		waits = observe(1)
	}
	if beside := observe(2); beside.Seq != 0 || beside.Usage[0].Admitted != 2*quota.Token || beside.Session != 1 || beside.Incarnation.ID != "inc-1" {
		t.Errorf("report: have %+v", beside)
	}
	c.push <- quota.SyncResponse{Cluster: "c1", Assignments: []quota.Assignment{assignment("k", 1, 1)}}
	if confirmed := c.next(t, "confirmation", func(r quota.SyncRequest) bool { return len(r.Applied) == 1 }); confirmed.Seq != 0 {
		t.Errorf("confirmation: have %+v, want it beside the sync", confirmed)
	}
	answering.Store(true)
	again := c.next(t, "usage again", func(r quota.SyncRequest) bool { return r.Seq > waits.Seq && len(r.Usage) == 1 })
	if want := waits.Usage[0].Admitted + 2*quota.Token; again.Usage[0].Admitted < want || len(again.Applied) != 1 {
		t.Errorf("have %+v, want %v admitted and the confirmation", again, want)
	}
}

func TestUsageIsReportedWithoutWaitingForTheRenewal(t *testing.T) {
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) {
		resp := session(1)
		resp.TTL = 10 * patience // the next renewal comes long after the test has given up
		return resp, nil
	})
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "first sync", any1)
	a.demand.Observe(demand.Observation{Key: "k", Cost: quota.Token, Admitted: true})
	c.next(t, "report", func(r quota.SyncRequest) bool { return len(r.Usage) == 1 })
}

// An agent that does not reach its store serves shares from memory, and must know which sleep, and by which
// rules.
func TestWithoutItsStoreAnAgentAsksWhichSharesSleep(t *testing.T) {
	c := startCoordinator(t, func(r quota.SyncRequest) (*quota.SyncResponse, error) {
		if !r.StoreAway {
			return session(3), nil
		}
		resp := &quota.SyncResponse{Asleep: &quota.Asleep{Session: 3, Epoch: r.Epoch + 4, Keys: []quota.Key{"k"}}}
		if r.Config < 9 {
			resp.Config = &quota.Config{Version: 9}
		}
		return resp, nil
	})
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "sync in the session", func(r quota.SyncRequest) bool { a.Urgent(); return r.Session == 3 })
	a.demand.Observe(demand.Observation{Key: "k", Cost: quota.Token, Admitted: true})
	a.store.setDown(true)
	away := func(r quota.SyncRequest) bool { a.Urgent(); return r.StoreAway }
	first := c.next(t, "question", away)
	if first.Region != "eu" || first.Agent != "eu-1" || first.Incarnation.ID != "inc-1" || first.Session != 0 || first.Epoch != 0 || len(first.Usage) > 0 {
		t.Errorf("first question: have %+v", first)
	}
	if next := c.next(t, "another", away); next.Session != 3 || next.Epoch != 4 || next.Config != 9 {
		t.Errorf("next question: have %+v, want only what is new", next)
	}
	a.store.setDown(false)
	back := c.next(t, "sync with the store back", func(r quota.SyncRequest) bool { return !r.StoreAway })
	if back.Session != 3 || back.Drop {
		t.Errorf("the session did not survive: have %+v", back)
	}
	a.stop()
	if heard := a.local.asleep; len(heard) < 2 || heard[0].Epoch != 4 || heard[0].Keys[0] != "k" {
		t.Errorf("decisions have heard %+v", heard)
	}
	if a.local.ahead.Version != 9 || a.local.adopted.Version != 0 {
		t.Errorf("the region has adopted configuration %d, and decides by %d without its store", a.local.adopted.Version, a.local.ahead.Version)
	}
}

// Decisions must not believe that a region is still alone when it has just got a session.
func TestARenewalPutsOffWhenSharesWake(t *testing.T) {
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return session(1), nil })
	store := newMemory()
	store.start = store.start.Add(-time.Hour)
	alone := store.state()
	if alone.Wake > alone.Now {
		t.Fatalf("shares wake at %d, and it is %d", alone.Wake, alone.Now)
	}
	a := startOn(t, store, quota.DefaultTiming(), c.addr)
	for deadline := time.Now().Add(patience); ; time.Sleep(time.Millisecond) {
		a.local.mu.Lock()
		seen := a.local.region
		a.local.mu.Unlock()
		if seen.Session == 1 {
			if seen.Wake <= alone.Now {
				t.Errorf("shares wake at %d, and it was %d before", seen.Wake, alone.Now)
			}
			return
		}
		if time.Now().After(deadline) {
			t.Fatal("no session")
		}
	}
}

// Others rely on how long a region's shares sleep, which its store counts from the last answer
// that it has kept. So the coordinator hears of those only.
func TestOnlyAnAnswerInTheStoreIsSaidToBeStored(t *testing.T) {
	store := newMemory()
	var lost atomic.Uint64 // the answer that does not get into the store
	receipt := func(r quota.SyncRequest) uint64 { return 100 + r.Seq }
	c := startCoordinator(t, func(r quota.SyncRequest) (*quota.SyncResponse, error) {
		switch {
		case r.StoreAway:
			return &quota.SyncResponse{Asleep: &quota.Asleep{}}, nil
		case r.Stored > 0 && lost.CompareAndSwap(0, r.Seq):
			store.setDown(true)
		}
		resp := session(1)
		resp.TTL = time.Second // so that the next sync comes soon
		resp.Receipt = receipt(r)
		return resp, nil
	})
	startOn(t, store, quota.DefaultTiming(), c.addr)
	first := c.next(t, "first sync", any1)
	if first.Stored != 0 {
		t.Errorf("first sync: have %+v", first)
	}
	if second := c.next(t, "second sync", any1); second.Stored != receipt(first) {
		t.Errorf("second sync: have %d stored, want %d", second.Stored, receipt(first))
	}
	c.next(t, "question without the store", func(r quota.SyncRequest) bool { return r.StoreAway })
	store.setDown(false)
	third := c.next(t, "sync with the store back", func(r quota.SyncRequest) bool { return !r.StoreAway })
	if third.Stored != receipt(first) {
		t.Errorf("third sync: have %d stored, want %d: answer %d is not", third.Stored, receipt(first), lost.Load())
	}
	if next := c.next(t, "the one after", any1); next.Stored != receipt(third) {
		t.Errorf("after a renewal: have %d stored, want %d", next.Stored, receipt(third))
	}
}

func TestStoreThatIsAwayCostsOnlyTime(t *testing.T) {
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return session(1), nil })
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "first sync", any1)
	a.store.setDown(true)
	a.Urgent()
	deadline := time.Now().Add(patience)
	for a.Status().Problem == "" {
		if time.Now().After(deadline) {
			t.Fatal("the store's failure is not visible")
		}
		a.Urgent()
		time.Sleep(time.Millisecond)
	}
	a.store.setDown(false)
	for len(c.heard) > 0 {
		<-c.heard
	}
	c.next(t, "sync with the store back", any1)
}

// An agent drops the region's session if the store's clock jumps. A busy agent or a late answer must not look like that.
func TestADelayCostsNoSession(t *testing.T) {
	for reason, slow := range map[string]func(*agent) *delay{
		"the store answers late": func(a *agent) *delay { return &a.store.late },
		"the report takes long":  func(a *agent) *delay { return &a.demand.late },
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) {
				r := session(1)
				r.Trust = time.Second // so the next sync comes soon
				return r, nil
			})
			a := startAgent(t, quota.DefaultTiming(), c.addr)
			c.next(t, "renewal", func(r quota.SyncRequest) bool { return r.Session == 1 })
			slow(a).next.Store(true)
			after := 0
			r := c.next(t, "second sync after the delay", func(r quota.SyncRequest) bool {
				if !slow(a).next.Load() {
					after++
				}
				return r.Drop || after == 2
			})
			if r.Drop {
				t.Error("the agent drops the session")
			}
		})
	}
}

func TestK93LastReportSaysLeaving(t *testing.T) {
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return session(1), nil })
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "renewal", func(r quota.SyncRequest) bool { a.Urgent(); return r.Session == 1 })
	a.demand.Observe(demand.Observation{Key: "last", Cost: quota.Token, Admitted: true})
	a.stop()
	r := c.next(t, "last report", func(r quota.SyncRequest) bool { return r.Leaving })
	if len(r.Usage) > 1 {
		t.Errorf("have %+v", r)
	}
}

func TestStopsThoughNobodyAnswers(t *testing.T) {
	timing := quota.DefaultTiming()
	timing.Answer = 50 * time.Millisecond
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) { return nil, nil })
	a := startAgent(t, timing, c.addr, "127.0.0.1:1")
	c.next(t, "first sync", any1)
	began := time.Now()
	a.stop()
	if took := time.Since(began); took > patience {
		t.Errorf("stopped after %s", took)
	}
}

func TestRefusalIsToldToPeople(t *testing.T) {
	c := startCoordinator(t, func(quota.SyncRequest) (*quota.SyncResponse, error) {
		return &quota.SyncResponse{Refusal: &quota.Refusal{Code: quota.RefusedUnknownRegion, Message: "no region eu"}}, nil
	})
	a := startAgent(t, quota.DefaultTiming(), c.addr)
	c.next(t, "first sync", any1)
	c.next(t, "another, on a schedule", any1)
	if p := a.Status().Problem; p == "" {
		t.Error("no problem in the status")
	}
	if have := a.Status().CoordinatorProtocol; have != quota.NewestVersion {
		t.Errorf("have the coordinator's protocol %d, want %d", have, quota.NewestVersion)
	}
}

func TestWrongPortIsToldToPeople(t *testing.T) {
	admin := httptest.NewServer(http.NotFoundHandler())
	defer admin.Close()
	a := startAgent(t, quota.DefaultTiming(), admin.Listener.Addr().String())
	deadline := time.Now().Add(patience)
	for !strings.Contains(a.Status().Problem, "it is probably the admin port") {
		if time.Now().After(deadline) {
			t.Fatalf("have the problem %q", a.Status().Problem)
		}
		time.Sleep(time.Millisecond)
	}
}

func TestSlowReaderLosesTheOldestAndAsksAgain(t *testing.T) {
	l := &link{done: make(chan struct{}), wake: make(chan struct{}, 1)}
	for i := range queueLen + 3 {
		l.enqueue(received{resp: quota.SyncResponse{Session: quota.SessionID(i)}}, nil)
	}
	m, lost, err := l.take()
	if err != nil || !lost || m.resp.Session != 3 {
		t.Fatalf("want the fourth answer and a loss, have %+v, %v, %v", m, lost, err)
	}
	count := 1
	for {
		m, lost, _ := l.take()
		if m == nil {
			break
		}
		if lost {
			t.Error("the loss is reported twice")
		}
		count++
	}
	if count != queueLen {
		t.Errorf("want %d answers, have %d", queueLen, count)
	}
}

func TestWaiters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w Waiters
		w.Notify("nobody waits")
		await := func(ctx context.Context, limit time.Duration, keys ...quota.Key) <-chan time.Duration {
			waited := make(chan time.Duration, 1)
			go func() {
				d, applied := w.Await(ctx, keys, limit)
				if applied != (d == 10*time.Millisecond || d == 30*time.Millisecond) {
					t.Errorf("after %v: applied %v", d, applied)
				}
				waited <- d
			}()
			synctest.Wait()
			return waited
		}
		soon, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		later, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		time.AfterFunc(10*time.Millisecond, func() { w.Notify("k") })
		time.AfterFunc(30*time.Millisecond, func() { w.Notify("l") })
		for _, c := range []struct {
			why    string
			waited <-chan time.Duration
			want   time.Duration
		}{
			{"k is applied", await(t.Context(), time.Minute, "k"), 10 * time.Millisecond},
			{"for another request, too", await(t.Context(), time.Minute, "k"), 10 * time.Millisecond},
			{"both are applied", await(t.Context(), time.Minute, "k", "l"), 30 * time.Millisecond},
			{"only one is", await(t.Context(), 250*time.Millisecond, "k", "other"), 250 * time.Millisecond},
			{"the caller has no time", await(soon, time.Minute, "other"), 15 * time.Millisecond},
			{"the caller has some time", await(later, time.Minute, "other"), 900 * time.Millisecond},
		} {
			if have := <-c.waited; have != c.want {
				t.Errorf("%s: waited for %v, want %v", c.why, have, c.want)
			}
		}
		if len(w.byKey) != 0 || w.waiting != 0 {
			t.Errorf("left behind: %v, %d", w.byKey, w.waiting)
		}
		w.waiting = maxWaiting
		if have, _ := w.Await(t.Context(), []quota.Key{"k"}, time.Minute); have != 0 {
			t.Errorf("one too many has waited for %v", have)
		}
	})
}

func TestClocksAdvance(t *testing.T) {
	u := &Uplink{cfg: Config{Clocks: ReadClocks}}
	a, b := u.readNow(), u.readNow()
	if b.Mono < a.Mono || b.Boot < a.Boot || b.Real < a.Real {
		t.Errorf("have %+v then %+v", a, b)
	}
}
