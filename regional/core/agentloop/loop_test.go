package agentloop

import (
	"context"
	"errors"
	"math"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/demand"
	"github.com/quorate/quorate/regional/core/lease"
)

const ms = quota.Second / 1000

// machine is all ports of a Loop, on a clock that only a test moves. It has only the methods of Store and Local that
// the tests reach.
type machine struct {
	Store
	local
	loop   *Loop
	demand *demand.Tracker
	store  *bucket.Store
	fence  Fence

	now       quota.Micros
	suspended quota.Micros // how far the other clocks are ahead of the monotonic one
	replaced  string
	prepared  quota.Micros // when Prepare is done

	sent   []quota.SyncRequest
	inbox  []*Message
	closed int
	syncs  []error
}

type local struct {
	Local
	adopted uint64
}

func newMachine() *machine {
	m := &machine{now: quota.Second, demand: demand.New(demand.Config{}), store: bucket.NewStore(60 * quota.Second)}
	m.store.Incarnate(m.now, "i1")
	m.loop = New(Config{
		Keeper: lease.Config{Region: "eu", Agent: "eu-1", Timing: quota.DefaultTiming(), Rand: func() float64 { return 0 }},
		Link:   m, Store: m, Local: &m.local, Demand: m.demand, Clocks: m.clocks, Time: newWrongMachine(0).Clock,
		Fence: &m.fence,
		Events: Events{
			Synced:  func(_ time.Duration, err error) { m.syncs = append(m.syncs, err) },
			Problem: func(error) {}, Renewed: func(quota.SessionID) {},
		},
		Prepare:     func(context.Context, *quota.Config) quota.Micros { return max(0, m.prepared-m.now) },
		WithTimeout: context.WithTimeout, StoreTimeout: time.Hour,
	})
	return m
}

func (m *machine) clocks() lease.Clock {
	return lease.Clock{Mono: m.now, Boot: m.now + m.suspended, Real: m.now + m.suspended}
}

func (m *machine) Open(context.Context) error { return nil }
func (m *machine) Answered() bool             { return false }
func (m *machine) String() string             { return "c1" }
func (m *machine) Replaced() string           { return m.replaced }

func (m *machine) Send(r quota.SyncRequest) error {
	m.sent = append(m.sent, r)
	return nil
}

func (m *machine) Take() (first *Message, lost bool, err error) {
	if len(m.inbox) > 0 {
		first, m.inbox = m.inbox[0], m.inbox[1:]
	}
	return first, false, nil
}

func (m *machine) Close(error) bool {
	m.closed, m.inbox = m.closed+1, nil
	return false
}

func (m *machine) State(context.Context) (bucket.State, error) { return m.store.State(m.now), nil }

func (m *machine) Renew(_ context.Context, incarnation string, s quota.SessionID, deadline, trust quota.Micros) error {
	return m.store.Renew(m.now, incarnation, s, deadline, trust)
}

func (m *machine) Drop(_ context.Context, s quota.SessionID) error {
	m.store.Drop(s)
	return nil
}

func (l *local) Config() uint64              { return l.adopted }
func (l *local) Saw(bucket.State, int)       {}
func (l *local) Elsewhere([]quota.Elsewhere) {}

func (*local) HasRules() bool                  { return false }
func (*local) LastIncarnation() string         { return "" }
func (*local) LastLeaseLeft() quota.Micros     { return 0 }
func (*local) PollFailure() error              { return nil }
func (*local) SawRoundTrip(_, _ time.Duration) {}
func (*local) SyncTime() (_, _ time.Duration)  { return 0, 0 }
func (*local) Remote() *decider.Remote         { return nil }
func (*local) UsageDue() quota.Micros          { return math.MaxInt64 }
func (*local) ReportUsage(*quota.SyncRequest)  {}

func (*local) ReceiveUsage(context.Context, *quota.UseAnswer, bucket.State) error { return nil }

func (*local) ReceiveUsageWithoutStore(*quota.UseAnswer, time.Duration) {}

func (l *local) Adopt(_ context.Context, _ string, c quota.Config) error {
	l.adopted = c.Version
	return nil
}

// after moves the clock, steps the loop until it waits, and returns for how long.
func (m *machine) after(d quota.Micros) (wait quota.Micros) {
	for m.now += d; wait == 0; {
		wait = m.loop.Step(context.Background())
	}
	return wait
}

func (m *machine) last() quota.SyncRequest { return m.sent[len(m.sent)-1] }

func (m *machine) arrive(r quota.SyncResponse) {
	r.Cluster = "c"
	m.inbox = append(m.inbox, &Message{SyncResponse: r, At: m.clocks()})
}

func renewal(seq uint64) quota.SyncResponse {
	return quota.SyncResponse{Seq: seq, Session: 1, TTL: 10 * time.Second, Trust: time.Minute}
}

// asked returns a machine with a session, whose second sync waits for its answer.
func asked() *machine {
	m := newMachine()
	m.after(0)
	m.arrive(renewal(1))
	m.after(m.after(0))
	return m
}

func (m *machine) use(k quota.Key) {
	m.demand.Observe(demand.Observation{Key: k, Cost: quota.Token})
}

func TestANewStoreIsReportedWhenPrefetchedTokensHaveExpired(t *testing.T) {
	m := newMachine()
	m.replaced = "i0"
	if wait := m.after(0); wait != prefetchExpiry {
		t.Fatalf("have a wait of %v", wait)
	}
	if m.after(prefetchExpiry - 1); len(m.sent) > 0 {
		t.Fatalf("a step that is too early sends %+v", m.sent)
	}
	if m.after(1); len(m.sent) != 1 || m.last().Incarnation.Replaces != "i0" {
		t.Errorf("have %+v", m.sent)
	}
}

func TestADroppedSessionIsReportedWhenPrefetchedTokensHaveExpired(t *testing.T) {
	m := asked()
	m.arrive(renewal(2))
	wait := m.after(0)
	m.suspended = 5 * quota.Second
	m.after(wait)
	if m.after(prefetchExpiry - 1); len(m.sent) != 2 || m.store.State(m.now).Session != 0 {
		t.Fatalf("have %+v and the store %+v; want the session ended only in the store", m.sent, m.store.State(m.now))
	}
	if m.after(1); !m.last().Drop {
		t.Errorf("have %+v", m.last())
	}
}

func TestAnEndedContextEndsASyncThatWaits(t *testing.T) {
	replaced := newMachine()
	replaced.replaced = "i0"
	replaced.after(0)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for name, m := range map[string]*machine{"expiring": replaced, "asking": asked()} {
		m.syncs = nil
		if m.loop.Step(ctx); !m.loop.Resting() || len(m.syncs) != 1 || !errors.Is(m.syncs[0], context.Canceled) || m.loop.Status().Problem != "" {
			t.Errorf("%s: have the syncs %v, and %+v", name, m.syncs, m.loop.Status())
		}
	}
}

func TestPushesDoNotKeepASyncOpen(t *testing.T) {
	m := asked()
	m.now += quota.MicrosOf(quota.DefaultTiming().Answer)
	for range 3 {
		m.arrive(quota.SyncResponse{})
	}
	m.loop.Step(t.Context())
	m.loop.Step(t.Context())
	if want := "sync 2 with c1: no answer within 2s"; m.closed != 1 || m.loop.Status().Problem != want {
		t.Errorf("have %d closed streams, and %+v; want %q", m.closed, m.loop.Status(), want)
	}
}

func TestAnEarlyReportIsRepeatedUnlessTheNextSyncIsDelivered(t *testing.T) {
	for _, tt := range []struct {
		reason   string
		answer   quota.SyncResponse
		repeated bool
	}{
		{"answered", renewal(3), false},
		{"refused", quota.SyncResponse{Seq: 3, Refusal: &quota.Refusal{Code: quota.RefusedBusy}}, true},
		{"received, though the answer is of no use", quota.SyncResponse{Seq: 3}, false},
	} {
		m := asked()
		m.use("k")
		if m.after(100 * ms); m.last().Seq != 0 || len(m.last().Usage) != 1 {
			t.Fatalf("have %+v, want an early report", m.last())
		}
		m.arrive(renewal(2))
		m.loop.Urgent()
		m.after(0)
		m.arrive(tt.answer)
		if m.after(0); len(m.syncs) != 3 || (m.demand.Changed() > 0) != tt.repeated {
			t.Errorf("%s: have the syncs %v, and %d keys to report", tt.reason, m.syncs, m.demand.Changed())
		}
	}
}

func TestTheLoopStandsStillWhileAnAdoptionIsPrepared(t *testing.T) {
	m := asked()
	m.prepared = m.now + 500*ms
	answer := renewal(2)
	answer.Config = &quota.Config{Version: 7}
	m.arrive(answer)
	m.loop.Urgent()
	if wait := m.after(10 * ms); wait != 490*ms || m.adopted != 0 || len(m.sent) != 2 {
		t.Fatalf("have a wait of %v, configuration %d and %+v", wait, m.adopted, m.sent)
	}
	if m.after(490 * ms); m.adopted != 7 || len(m.sent) != 3 {
		t.Errorf("have configuration %d and %+v", m.adopted, m.sent)
	}
}
