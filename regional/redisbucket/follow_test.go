package redisbucket

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// leadTo sends new connections to another server, as a DNS name does that has moved.
func (p *proxy) leadTo(r *redistest.Server) {
	addr := r.Addr()
	p.backend.Store(&addr)
}

// probeNow makes a store probe where its address leads, as it does after followEvery.
func probeNow(t *testing.T, s *Store) {
	t.Helper()
	s.follower.probes.Wait()
	s.follower.next = time.Time{}
	_, _ = s.State(t.Context()) // it may meet the move
	s.follower.probes.Wait()
}

func TestAnAgentFollowsItsAddressToANewPrimary(t *testing.T) {
	for _, tt := range []struct {
		reason         string
		durable, grows bool
	}{
		{"durable", true, false},
		{"not durable", false, false},
		{"the pool has connections to both", true, true},
	} {
		t.Run(tt.reason, func(t *testing.T) { testFollow(t, tt.durable, tt.grows) })
	}
}

func testFollow(t *testing.T, durable, grows bool) {
	old, promoted := redistest.Run(t), redistest.Run(t)
	address := newProxy(t, old.Addr())
	var dropped, changes atomic.Int64
	s := openAt(t, address.url(), func(c *Config) {
		c.Durable = durable
		c.Dropped = func(n int) { dropped.Add(int64(n)) }
		c.Changed = func() { changes.Add(1) }
	})
	state(t, s)
	giveTables(t, s.Budgets(), 100)
	succeed(t, promoted.ReplicaOf(old))
	address.leadTo(promoted)
	if probeNow(t, s); changes.Load() > 0 {
		t.Fatal("it has followed to a replica")
	}

	said(t, promoted, "REPLICAOF", "NO", "ONE")
	mustTake(t, s.Budgets(), spend("api|user=left", 1))
	if grows {
		busy := s.client.Load().Conn()
		succeed(t, busy.Ping(t.Context()).Err(), s.client.Load().Ping(t.Context()).Err(), busy.Close())
	}
	probeNow(t, s)
	if r := s.Report(); !strings.Contains(said(t, promoted, "INFO", "server"), r.Server) || r.Dropped == 0 {
		t.Errorf("have the report %+v", r)
	}
	if dropped.Load() != 1 || changes.Load() == 0 {
		t.Errorf("%d entries count as dropped after %d changes, want 1", dropped.Load(), changes.Load())
	}
	if !durable {
		book(t, s.Budgets()) // its lines are not trusted until they are answered
	}
	mustTake(t, s.Budgets(), spend("api|user=new", 1))
	if have := book(t, s.Budgets()); len(have) != 1 || have["api|user=new"] != 1 {
		t.Errorf("the new primary has %v", have)
	}
	eventually(t, "only the test is connected to the old primary", func() bool {
		return parseInfo(said(t, old, "INFO", "clients"))["connected_clients"] == "1"
	})
}

// failedOver returns a store on an old primary, whose replica is promoted. The address has not moved yet.
func failedOver(t *testing.T) (s *Store, address *proxy, old, promoted *redistest.Server) {
	old = redistest.Run(t)
	promoted = redistest.Run(t)
	address = newProxy(t, old.Addr())
	s = openAt(t, address.url(), nil)
	state(t, s)
	succeed(t, promoted.ReplicaOf(old))
	said(t, promoted, "REPLICAOF", "NO", "ONE")
	return s, address, old, promoted
}

func wantServer(t *testing.T, s *Store, want *redistest.Server, when string) {
	t.Helper()
	state(t, s)
	have := primaryOf(s.client.Load().Info(t.Context(), "server", "replication"))
	if have != parseInfo(said(t, want, "INFO", "server"))["run_id"] {
		t.Fatalf("%s: the store uses the wrong server %q", when, have)
	}
}

func TestAnAgentFollowsAfterItsNewPoolGotAStaleAnswer(t *testing.T) {
	t.Parallel()
	s, address, old, promoted := failedOver(t)
	giveTables(t, s.Budgets(), 100)
	mustTake(t, s.Budgets(), spend("api|user=1", 1))
	s.follower.probes.Wait()
	address.leadTo(promoted)
	from, to, _ := s.follower.move(s.primaryAtAddress(t.Context()))
	address.leadTo(old)
	s.reconnect(t.Context(), from, to)
	wantServer(t, s, old, "after the stale answer")
	if s.Report().Dropped != 0 {
		t.Error("usage counts as dropped on a server that is still in use")
	}
	address.leadTo(promoted)
	probeNow(t, s)
	wantServer(t, s, promoted, "after the next probe")
}

func TestAnAgentFollowsAFailbackButNoStaleAnswer(t *testing.T) {
	t.Parallel()
	s, address, old, promoted := failedOver(t)
	address.leadTo(promoted)
	probeNow(t, s)
	wantServer(t, s, promoted, "after the failover")
	address.leadTo(old)
	probeNow(t, s)
	wantServer(t, s, promoted, "after a stale answer")

	succeed(t, old.ReplicaOf(promoted))
	said(t, old, "REPLICAOF", "NO", "ONE")
	probeNow(t, s)
	wantServer(t, s, old, "after the failback")
}

func TestOnlyConsecutiveProbesLeadToAnEndedIncarnation(t *testing.T) {
	f := follower{server: "new", previous: "old"}
	old := primary{id: "old", ended: true}
	f.move(old)
	f.move(primary{id: "new"})
	for probe := 1; probe <= probesBeforeEnded; probe++ {
		if _, _, moved := f.move(old); moved != (probe == probesBeforeEnded) {
			t.Fatalf("probe %d: moved is %t", probe, moved)
		}
	}
}

func TestABreakCountsTheEntriesThatItDrops(t *testing.T) {
	dropped := 0
	s := openAt(t, shared.URL(), func(c *Config) { c.Dropped = func(n int) { dropped += n } })
	lines := s.Budgets()
	giveTables(t, lines, 100)
	mustTake(t, lines, spend("api|user=1", 1))
	book(t, lines)
	if s.Report().Dropped != 0 {
		t.Fatalf("%d entries count as dropped without a loss", dropped)
	}

	mustTake(t, lines, spend("api|user=1", 1))
	sealed := sealAll(t, lines)[0]
	mustTake(t, lines, spend("api|user=1", 1))
	for range 2 { // two agents can get the same answer
		succeed(t, lines.Apply(t.Context(), []usage.Answer{{Shard: sealed.Shard, To: sealed.ID, Last: 4}}))
	}
	if dropped != 2 || s.Report().Dropped == 0 {
		t.Errorf("have %d and the report %+v, want the sealed and the open entry", dropped, s.Report())
	}
}
