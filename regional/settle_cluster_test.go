package regional

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// billedUsers have their budgets in three partitions.
var billedUsers = []string{"ann", "bob", "cy"}

// billingScene is a region on a Redis Cluster. Each of its calls reserves 5,000 of all billedUsers, and costs 300.
type billingScene struct {
	*testing.T
	leader  leader
	cluster *redistest.Cluster
}

func newBillingScene(t *testing.T) billingScene {
	const plan = `{domain: api, descriptors: [{key: user, rate_limit: {
  unit: year, requests_per_unit: 10000000, quota: {algorithm: fixed_window, enforcement: local_first}}}]}`
	var lines usage.Set
	for _, user := range billedUsers {
		lines |= usage.Only(usage.ShardOf(quota.Key("api|user=" + user)))
	}
	if lines.Len() != len(billedUsers) {
		t.Fatal("two users share a partition")
	}
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: plan}}})
	return billingScene{t, l, redistest.RunCluster(t, 3, false)}
}

// agent starts an agent, on the cluster if store is nil.
func (s billingScene) agent(store Store) *running {
	url := s.cluster.URL()
	if store != nil {
		url = ""
	}
	a := startAgent(s.T, url, func(c *Config) { c.ClientToken, c.Store = settlersToken, store }, s.leader.addr)
	a.ready(s.T)
	return a
}

// billedCall is what a client sends to settle a call, as often as it likes.
type billedCall struct{ body, key string }

// reserve returns a call that is settled by its reservation, or by its descriptors if it has an idempotency key.
func (s billingScene) reserve(a *running, key string) billedCall {
	request := `"domain": "api", "descriptors": [{"user": "` + strings.Join(billedUsers, `"}, {"user": "`) + `"}]`
	var r reply
	eventually(s.T, "a reservation", func() bool {
		r = postJSON(s.T, a.Agent, "/v1/check", `{`+request+`, "hits": 5000, "reserve": true}`)
		return r.Status == http.StatusOK
	})
	if key == "" {
		return billedCall{body: settleBody(r.Reservation, 300)}
	}
	return billedCall{`{` + request + `, "estimate": 5000, "actual": 300, "reserved": true}`, key}
}

func (s billingScene) settle(a *running, c billedCall) reply {
	if c.key == "" {
		return postJSON(s.T, a.Agent, "/v1/settle", c.body)
	}
	return postJSON(s.T, a.Agent, "/v1/settle", c.body, "Idempotency-Key", c.key)
}

// wantBilled settles a last call, waits until no hold is left, and then wants each call to be billed once.
func (s billingScene) wantBilled(a *running, calls int) {
	s.Helper()
	s.settle(a, s.reserve(a, ""))
	want := quota.Whole(300 * uint64(calls+1))
	for _, user := range billedUsers {
		var used, held quota.Tokens
		eventually(s.T, "the calls of "+user+" are booked", func() bool {
			s.leader.books(s.T, func(b *budget.Books) {
				u := b.Usage(quota.Key("api|user=" + user))
				used, held = u.Used, u.Held
			})
			return held == 0 && used >= want
		})
		if used != want {
			s.Errorf("%s is billed %v, want %v", user, used, want)
		}
	}
}

// freezingStore stands for an agent that is killed amid a settlement: Redis runs a call, and the agent gets no further.
type freezingStore struct {
	Store
	// callsLeft is how many calls of settlements Redis runs before the next one freezes.
	callsLeft atomic.Int64
	frozen    chan struct{}
	thaw      <-chan struct{}
}

func (s *freezingStore) afterCall() {
	if s.callsLeft.Add(-1) == 0 {
		s.frozen <- struct{}{}
		<-s.thaw
	}
}

func (s *freezingStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if !t.Mark.IsZero() {
		defer s.afterCall()
	}
	return s.Store.Take(ctx, t)
}

func (s *freezingStore) Mark(ctx context.Context, marks []enforce.Mark) ([]string, error) {
	defer s.afterCall()
	return s.Store.Mark(ctx, marks)
}

func TestARetryBillsWhatADeadAgentHasBegunOnACluster(t *testing.T) {
	t.Parallel()
	s := newBillingScene(t)
	cfg := redisbucket.Config{URL: s.cluster.URL(), Region: "eu", Budget: patience, Timeout: patience}
	redis, err := redisbucket.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	thaw := make(chan struct{})
	store := &freezingStore{Store: redis, frozen: make(chan struct{}), thaw: thaw}
	dying, survivor := s.agent(store), s.agent(nil)
	var frozen sync.WaitGroup
	defer frozen.Wait()
	defer close(thaw)

	calls := 0
	for _, hasKey := range []bool{false, true} {
		steps := len(billedUsers)
		if hasKey {
			steps++ // the shared mark
		}
		for step := range steps {
			key := ""
			if hasKey {
				key = fmt.Sprint("call ", step)
			}
			call := s.reserve(survivor, key)
			calls++
			store.callsLeft.Store(int64(step + 1))
			frozen.Go(func() { s.settle(dying, call) })
			<-store.frozen

			want := "settled"
			if step == steps-1 {
				want = "repeated"
			}
			if r := s.settle(survivor, call); r.Outcome != want {
				t.Errorf("after %d calls, with the key %q: have %+v, want %s", step+1, key, r, want)
			}
		}
	}
	s.wantBilled(survivor, calls)
}

func TestARepeatAfterAFailoverOfAClusterIsBilledOnce(t *testing.T) {
	t.Parallel()
	s := newBillingScene(t)
	agents := []*running{s.agent(nil), s.agent(nil)}
	var calls []billedCall
	for i := range 10 {
		calls = append(calls, s.reserve(agents[0], ""), s.reserve(agents[0], fmt.Sprint("call ", i)))
	}
	for _, node := range s.cluster.Nodes {
		if err := node.Save(); err != nil { // as far as the replicas have got
			t.Fatal(err)
		}
	}
	for _, call := range calls {
		if r := s.settle(agents[0], call); r.Outcome != "settled" {
			t.Fatalf("have %+v", r)
		}
	}
	old := agents[0].enforcer.Adoption().Incarnation
	for _, node := range s.cluster.Nodes {
		if err := node.Restart(true); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "the first agent has restored its marks", func() bool {
		return agents[0].enforcer.Adoption().Incarnation != old && !agents[0].settler.Busy()
	})
	for i, call := range calls {
		if r := s.settle(agents[i/2%2], call); r.Outcome != "repeated" && r.Outcome != "deferred" {
			t.Errorf("the repeat of call %d: have %+v", i, r)
		}
	}
	eventually(t, "no settlement waits", func() bool { return !agents[0].settler.Busy() && !agents[1].settler.Busy() })
	s.wantBilled(agents[1], len(calls))
}
