//go:build budgets

package budgets

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"sync"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// workload is one kind of request, of customers who make no other.
type workload struct {
	key, name string
	// estimate is what a request reserves, 0 for a plain check. It really costs from 100 to 199.
	estimate int
}

var (
	prepaidWorkload = workload{"prepaid", "refund", 4000}
	workloads       = []workload{
		{"local", "plain", 0}, {"strict", "plain", 0}, {"unmetered", "plain", 0}, {"unmetered_strict", "plain", 0},
		{"local", "refund", 4000}, {"strict", "refund", 4000}, prepaidWorkload,
		{"local", "surplus", 30}, {"strict", "surplus", 30},
	}
)

const (
	customersPerWorkload = 12
	// Each workload begins a request every requestEvery, and settles it after settleAfter.
	requestEvery = 300 * time.Millisecond
	settleAfter  = time.Second
)

func (w workload) customer(n int) entries {
	return entries{w.key: fmt.Sprint(w.name, n%customersPerWorkload)}
}

type callKind string

const (
	plainCheck  callKind = "check"
	reservation callKind = "reservation"
	settlement  callKind = "settlement"
)

// clientCall is what a client knows of one call to an agent.
type clientCall struct {
	kind     callKind
	customer string
	// cost is what it adds to the customer's accounts.
	cost           int
	agent          *agent
	sent, answered time.Time
	answer         answer
	// accepted says that the customer owes the cost.
	accepted bool
}

// isFromRedis reports whether Redis has confirmed the call in time.
func (a answer) isFromRedis() bool { return a.admitted && a.Reason != "store_degraded" }

// traffic is the load on a site, with the clients' record of it.
type traffic struct {
	site    *site
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu    sync.Mutex
	calls []clientCall
}

func (s *site) startTraffic() *traffic {
	ctx, cancel := context.WithCancel(s.t.Context())
	tr := &traffic{site: s, cancel: cancel}
	for _, w := range workloads {
		tr.running.Go(func() {
			time.Sleep(rand.N(requestEvery))
			for n := 0; ctx.Err() == nil; n++ {
				next := time.After(requestEvery)
				tr.request(w, n)
				<-next
			}
		})
	}
	s.t.Cleanup(tr.running.Wait)
	return tr
}

// stop settles the open reservations, and returns all calls.
func (tr *traffic) stop() []clientCall {
	tr.cancel()
	tr.running.Wait()
	return tr.calls
}

func (tr *traffic) request(w workload, n int) {
	customer := nameOf(w.customer(n))
	cost := 100 + rand.N(100) // unequal, so that a lost call does not cancel a doubled one
	if w.estimate == 0 {
		check := func(a *agent) (answer, error) { return a.check("domain=site&"+customer, cost) }
		tr.call(plainCheck, customer, cost, check)
		return
	}
	reserve := func(a *agent) (answer, error) { return a.reserve("site", w.estimate, w.customer(n)) }
	held := tr.call(reservation, customer, 0, reserve)
	if !held.accepted {
		return
	}
	settle := func(a *agent) (answer, error) { return a.settle(held.answer.Reservation, cost) }
	tr.running.Go(func() {
		time.Sleep(settleAfter)
		err := harness.Retry(func() error {
			if tr.site.t.Failed() || tr.call(settlement, customer, cost, settle).accepted {
				return nil
			}
			return fmt.Errorf("no agent takes a settlement of %s", customer)
		})
		if err != nil {
			tr.site.t.Error(err)
		}
	})
}

// call sends a call to any agent, and records it. An agent may shed it, but must answer.
func (tr *traffic) call(kind callKind, customer string, cost int, send func(*agent) (answer, error)) clientCall {
	s := tr.site
	s.routing.RLock()
	defer s.routing.RUnlock()
	c := clientCall{kind: kind, customer: customer, cost: cost, sent: time.Now()}
	c.agent = s.agents[rand.N(len(s.agents))]
	ans, err := send(c.agent)
	c.answered = time.Now()
	c.answer = ans
	c.accepted = err == nil && (ans.admitted || ans.Outcome == "deferred")
	if unanswered := new(url.Error); errors.As(err, &unanswered) {
		s.t.Error(err)
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.calls = append(tr.calls, c)
	return c
}
