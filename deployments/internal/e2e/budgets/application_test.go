//go:build budgets

package budgets

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quorate "github.com/quorate/quorate/regional/client"
)

const purchaseEstimate = 4000

// application reserves and settles at a site through the Go client, and keeps its own count of what it has served.
type application struct {
	*site
	library *quorate.Client
	begun   atomic.Int64

	mu        sync.Mutex
	purchases []*purchase
}

// purchase is a call that the application has served.
type purchase struct {
	customer, reservation string
	cost                  int
	// attempts are the HTTP requests of its settlement that may have reached an agent. application.mu guards them.
	attempts []attempt
	// A failure may leave the cost unbilled, or bill it twice.
	mayLose, mayRepeat bool
}

type attempt struct {
	sent, ended time.Time
	status      int // 0 without an answer
}

type purchaseKey struct{}

// failover is a load balancer that keeps to one agent until a request to it fails.
type failover struct {
	app     *application
	agents  []string
	current atomic.Int64
}

func (f *failover) RoundTrip(req *http.Request) (*http.Response, error) {
	current := f.current.Load()
	req = req.Clone(req.Context())
	req.URL.Host = f.app.agent(f.agents[int(current)%len(f.agents)]).addr
	try := attempt{sent: time.Now()}
	resp, err := client.Transport.RoundTrip(req)
	try.ended = time.Now()
	if err == nil {
		try.status = resp.StatusCode
	} else {
		f.current.CompareAndSwap(current, current+1)
	}
	if p, settles := req.Context().Value(purchaseKey{}).(*purchase); settles && !errors.Is(err, syscall.ECONNREFUSED) {
		f.app.mu.Lock()
		defer f.app.mu.Unlock()
		p.attempts = append(p.attempts, try)
	}
	return resp, err
}

// newClient returns a client that prefers the first of some agents. A timeout of 0 is its default.
func (a *application) newClient(timeout time.Duration, agents ...string) *quorate.Client {
	library, err := quorate.New(quorate.Config{
		URL: "http://" + a.agent(agents[0]).addr, Domain: "site", Token: harness.ClientToken, OnFailure: quorate.Deny,
		Timeout: timeout, Transport: &failover{app: a, agents: agents}, Log: log.New(io.Discard, "", 0),
	})
	must(a.t, err)
	return library
}

// connect drains the application's client, and replaces it by one that waits for every answer.
func (a *application) connect(agents ...string) {
	a.drain()
	a.library = a.newClient(harness.Patience, agents...)
}

// drain waits for the settlements that the client retries in the background.
func (a *application) drain() {
	if a.library != nil {
		must(a.t, a.library.Close(a.t.Context()))
	}
}

// customerOfCall gives most calls a customer of their own, so that a lost cost cannot hide a doubled one.
func customerOfCall(n int) entries {
	if n%5 == 0 {
		return prepaidWorkload.customer(n)
	}
	return entries{[]string{"local", "strict"}[n%2]: fmt.Sprint("buyer", n)}
}

// reserve returns nil if the call is not served. Some calls cost more than their estimate, or exactly that.
func (a *application) reserve() *purchase {
	customer := customerOfCall(int(a.begun.Add(1)))
	p := &purchase{customer: nameOf(customer), cost: []int{100 + rand.N(100), 100, purchaseEstimate, 5000}[rand.N(4)]}
	d, err := a.library.Reserve(a.t.Context(), quorate.Request{Descriptors: []quorate.Descriptor{customer}},
		purchaseEstimate)
	if err != nil {
		a.t.Error(err)
	}
	if !d.Allowed {
		return nil
	}
	p.reservation = d.Reservation
	a.mu.Lock()
	defer a.mu.Unlock()
	a.purchases = append(a.purchases, p)
	return p
}

// hold returns so many open reservations.
func (a *application) hold(count int) (held []*purchase) {
	for range count {
		harness.Await(a.t, "a reservation is admitted", func() error {
			p := a.reserve()
			if p == nil {
				return errors.New("it is denied")
			}
			held = append(held, p)
			return nil
		})
	}
	return held
}

func (a *application) settle(all ...*purchase) { a.settleWith(a.library, all) }

// settleWith settles concurrently, and leaves all retries to the client.
func (a *application) settleWith(library *quorate.Client, all []*purchase) {
	var settling sync.WaitGroup
	for _, p := range all {
		settling.Go(func() {
			_, err := library.Settle(context.WithValue(a.t.Context(), purchaseKey{}, p), p.reservation, uint64(p.cost))
			if err != nil && !errors.Is(err, quorate.ErrNoAgent) {
				a.t.Error(err)
			}
		})
	}
	settling.Wait()
}

// underLoad begins calls at a rate, from before an event until its end. It returns when they are all settled.
func (a *application) underLoad(perSecond int, event func()) {
	const callLasts = 500 * time.Millisecond
	ctx, stop := context.WithCancel(a.t.Context())
	var calls sync.WaitGroup
	defer a.drain()
	defer calls.Wait()
	defer stop()
	calls.Go(func() {
		for ctx.Err() == nil {
			calls.Go(func() {
				if p := a.reserve(); p != nil {
					time.Sleep(callLasts)
					a.settle(p)
				}
			})
			time.Sleep(rand.N(2 * time.Second / time.Duration(perSecond)))
		}
	})
	time.Sleep(2 * callLasts)
	event()
}

// excuse lets a purchase go unbilled if a failure has hit an attempt to settle it.
func (a *application) excuse(isHit func(attempt) bool) {
	a.drain()
	for _, p := range a.purchases {
		for _, try := range p.attempts {
			p.mayLose = p.mayLose || isHit(try)
		}
	}
}

// statements returns the application's count for the meters, or with an empty suffix for the budgets.
func (a *application) statements(suffix string) statements {
	all := statements{}
	for n := range int(a.begun.Load()) { // those who were not served owe nothing
		all.of(nameOf(customerOfCall(n+1)) + suffix)
	}
	for _, p := range a.purchases {
		st := all.of(p.customer + suffix)
		st.owed += p.cost
		if p.mayLose {
			st.mayLose += p.cost
		}
		if p.mayRepeat {
			st.mayRepeat += p.cost
		}
		for _, try := range p.attempts {
			fmt.Fprintf(&st.calls, "\n  %s settlement of %d in %v: status %d",
				clockOf(try.sent), p.cost, try.ended.Sub(try.sent).Round(time.Millisecond), try.status)
		}
	}
	return all
}
