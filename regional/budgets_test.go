package regional

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	node "github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/nodetest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const (
	monthlyBudget = `
domain: api
descriptors:
  - key: user
    rate_limit: {unit: month, requests_per_unit: 300, quota: {algorithm: fixed_window}}
`
	ann = quota.Key("api|user=ann")
)

// leader is a real coordinator with the regions eu and us, and the rules monthlyBudget.
type leader struct {
	nodetest.Backend
	addr string
}

func startLeader(t *testing.T, edits ...func(*node.Config)) leader {
	t.Helper()
	ports := map[string]net.Listener{}
	open := func() string {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		ports[l.Addr().String()] = l
		return l.Addr().String()
	}
	raft, addr := open(), open()
	cfg := node.Config{
		Node: "n1", InitialCluster: "n1=" + raft, RaftAddr: raft, GRPCAddr: addr, DataDir: t.TempDir(), Regions: map[string]int64{"eu": 1, "us": 1},
		RaftTimeouts: node.RaftTimeouts{
			Heartbeat: 50 * time.Millisecond, Apply: patience, Stall: patience, Transfer: patience,
		},
		Listen: func(_, addr string) (net.Listener, error) { return ports[addr], nil }, Logger: slog.New(slog.DiscardHandler),
	}
	for _, edit := range edits {
		edit(&cfg)
	}
	n, err := node.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	t.Cleanup(func() {
		if stop(); <-done != nil {
			t.Error("the coordinator has failed")
		}
	})
	l := leader{nodetest.Of(n), addr}
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: monthlyBudget}}})
	return l
}

func (l leader) edit(t *testing.T, op ledger.Op) {
	t.Helper()
	eventually(t, fmt.Sprintf("%T", op),
		func() bool { return l.Edit(t.Context(), op, func(nodetest.View, ledger.Result) {}) == nil })
}

func (l leader) books(t *testing.T, read func(*budget.Books)) {
	t.Helper()
	eventually(t, "read the books",
		func() bool { return l.Read(t.Context(), func(v nodetest.View) { read(v.Ledger.Books()) }) == nil })
}

func (l leader) used(t *testing.T) (used int) {
	t.Helper()
	l.books(t, func(b *budget.Books) { used = int(b.Usage(ann).Used / quota.Token) })
	return used
}

func (l leader) held(t *testing.T) (held int) {
	t.Helper()
	l.books(t, func(b *budget.Books) { held = int(b.Usage(ann).Held / quota.Token) })
	return held
}

// agent starts an agent of a region, with a Redis or with another store, and waits until it is ready.
func (l leader) agent(t *testing.T, region, redis string, store Store) *running {
	t.Helper()
	a := startAgent(t, redis, func(c *Config) { c.Region, c.Store = region, store }, l.addr)
	a.ready(t)
	return a
}

// spend has n requests of ann admitted, at all agents at the same time. A caller that is denied tries again.
func spend(t *testing.T, n int64, agents ...*running) {
	t.Helper()
	var left atomic.Int64
	left.Store(n)
	var callers sync.WaitGroup
	for _, a := range agents {
		callers.Go(func() {
			for left.Add(-1) >= 0 {
				eventually(t, "a request is admitted", func() bool { return !over(a.ask(t, 1, "user=ann")) })
			}
		})
	}
	callers.Wait()
}

// exhausted fails unless the books have all of ann's limit, and all agents deny.
func (l leader) exhausted(t *testing.T, agents ...*running) {
	t.Helper()
	eventually(t, "300 are booked", func() bool { return l.used(t) >= 300 })
	for i, a := range slices.Repeat(agents, 3) {
		if !over(a.ask(t, 1, "user=ann")) {
			t.Errorf("request %d beyond the limit is admitted", i+1)
		}
	}
	if used := l.used(t); used != 300 {
		t.Errorf("have %d booked, want 300", used)
	}
}

func TestTwoRegionsSpendABudgetToTheLastToken(t *testing.T) {
	t.Parallel()
	l, redis := startLeader(t), redistest.Run(t)
	agents := []*running{l.agent(t, "eu", redis.URL(), nil), l.agent(t, "eu", redis.URL(), nil), l.agent(t, "us", redistest.Run(t).URL(), nil)}
	spend(t, 299, agents...)
	spend(t, 1, agents[2])
	l.exhausted(t, agents...)
}

func TestAnAgentBooksWhenItStops(t *testing.T) {
	t.Parallel()
	l := startLeader(t)
	eu := l.agent(t, "eu", "", memory.New())
	spend(t, 3, eu)
	eu.stop(t)
	if have := l.used(t); have != 3 {
		t.Errorf("have %d booked, want 3", have)
	}
}

func TestADrainedRegionHoldsNothingWhenItsAgentHasStopped(t *testing.T) {
	t.Parallel()
	l := startLeader(t)
	eu := l.agent(t, "eu", "", memory.New())
	before := eu.region.Config()
	l.edit(t, ledger.DrainRegion{Region: "eu"})
	eventually(t, "eu is drained", func() bool { return eu.region.Config() > before })
	spend(t, 40, eu)
	eu.stop(t)
	l.books(t, func(b *budget.Books) {
		if used := b.Usage(ann).Used; b.Holds("eu") || used != quota.Whole(40) {
			t.Errorf("eu holds allowances: %v; have %v booked, want 40", b.Holds("eu"), used)
		}
	})
}

func TestWhatIsSpentWithoutTheStoreIsBookedWhenItIsBack(t *testing.T) {
	t.Parallel()
	l, store := startLeader(t), memory.New()
	eu, us := l.agent(t, "eu", "", store), l.agent(t, "us", "", memory.New())
	store.Stop(true)
	spend(t, 10, eu)
	eventually(t, "a warning", func() bool { return strings.Contains(eu.log.String(), "budgets cannot be booked") })
	store.Stop(false)
	eventually(t, "10 are booked", func() bool { return l.used(t) == 10 })
	spend(t, 290, us)
	l.exhausted(t, eu, us)
	if have := strings.Count(eu.log.String(), "budgets cannot be booked") +
		strings.Count(eu.log.String(), "budget booking has resumed"); have != 2 {
		t.Errorf("have %d lines about budgets, want 2", have)
	}
}
