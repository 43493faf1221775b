//go:build budgets

package budgets

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var (
	trialFor  = flag.Duration("trial", 0, "how long TestARandomCompanysBooksAreRight plays; 0 skips it")
	trialSeed = flag.Uint64("trial-seed", 1, "its seed")
)

// TestARandomCompanysBooksAreRight keeps books of its own. Customers reserve and settle in three regions, a billing
// system tops up, renews and erases, an operator edits the rules, and things fail. At the end the export must have what
// was served.
//
// Nobody knows what a call has cost whose agent ends in the middle of it. So only every fourth customer is exposed to
// that. The others meet all failures too, but their gateway drains an agent before it ends, and their sums are exact.
func TestARandomCompanysBooksAreRight(t *testing.T) {
	if *trialFor == 0 {
		t.Skip("run `make long`")
	}
	tr := &trial{shop: startShop(t), closed: map[string]string{}, tariff: tariff{counter: "tokens", free: "free"}}
	tr.gates = map[*agent]*sync.RWMutex{}
	for _, a := range tr.agents {
		tr.gates[a] = new(sync.RWMutex)
	}
	tr.firm = firm{tr.cluster, t, "api"}
	tr.firm.sell(tr.tariff.rules())
	r := rand.New(rand.NewPCG(*trialSeed, 0))
	for range 24 {
		tr.sign(r)
	}

	end := time.Now().Add(*trialFor)
	var players sync.WaitGroup
	play := func(pause time.Duration, step func(*rand.Rand)) {
		own := rand.New(rand.NewPCG(*trialSeed, r.Uint64()))
		players.Go(func() {
			for time.Now().Before(end) && !t.Failed() {
				time.Sleep(pause)
				step(own)
			}
		})
	}
	for _, a := range tr.agents {
		play(30*time.Millisecond, func(r *rand.Rand) { tr.request(r, a) })
	}
	play(400*time.Millisecond, tr.bill)
	play(7*time.Second, tr.edit)
	play(3*time.Second, tr.fail)
	players.Wait()
	tr.answers.Wait()
	tr.awaitRules(t)
	must(t, harness.Retry(tr.audit))
	t.Logf("%d requests, %d accounts of which %d have an exact sum, %d closed periods",
		tr.served.Load(), tr.accounts, tr.exact, len(tr.closed))
	if 2*tr.exact <= tr.accounts {
		t.Error("most accounts must have an exact sum")
	}
}

// trial is a company with its own books.
type trial struct {
	*shop
	firm    firm
	answers sync.WaitGroup // that are in progress
	served  atomic.Int64
	// doomed is the agent that will stop while its Redis is away. It decides the calls that it has had for the customer.
	doomed atomic.Pointer[agent]
	// deferring is that agent once its Redis is away. It gets the settlements of all customers, and must lose none.
	deferring atomic.Pointer[agent]
	// gates has a lock for each agent. Calls that must have an exact cost share it, and a drain holds it.
	gates map[*agent]*sync.RWMutex

	mu     sync.Mutex
	orgs   []*org
	tariff tariff
	orders int

	// Only the billing system, and then the audit, use the rest. closed has the closed periods that were seen.
	closed          map[string]string
	accounts, exact int
}

// org is a customer. The trial's lock guards it.
type org struct {
	name            string
	pro, prepaid    bool
	exposed, erased bool
	calls, renewals int
	bought          int
	// least and most bound what each of their accounts was served. They differ only after a call without an answer.
	least, most map[string]int
}

// tariff is what edits change.
type tariff struct {
	counter, was, free, cap string
}

func (t tariff) rules() string {
	const fixed = "unit: year, requests_per_unit: %d, quota: {algorithm: fixed_window%s}"
	counter := ", notify_at: [80%], counter: " + t.counter + t.was
	under := func(key, value, limit string) string {
		return fmt.Sprintf("{key: %s, value: %s, descriptors: [{key: org, rate_limit: {%s}}]}, ", key, value, limit)
	}
	return under("tokens", t.free, fmt.Sprintf(fixed, 60_000, counter)) +
		under("tokens", "pro", fmt.Sprintf(fixed, 900_000, counter)) + under("credit", "prepaid", "quota: {prepaid: true}") +
		"{key: org, descriptors: [{key: key_name, rate_limit: {" + t.cap + fmt.Sprintf(fixed, 5_000_000, "") + "}}, " +
		"{key: model, rate_limit: {unit: year, quota: {meter: true}}}]}"
}

func (tr *trial) locked(do func()) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	do()
}

func (tr *trial) check(err error) {
	if err != nil {
		tr.t.Error(err)
	}
}

// sign adds a customer with a top-up.
func (tr *trial) sign(r *rand.Rand) {
	o := &org{pro: r.IntN(2) == 0, prepaid: r.IntN(4) == 0, least: map[string]int{}, most: map[string]int{}}
	tr.locked(func() {
		o.name = fmt.Sprintf("org%03dx", len(tr.orgs))
		o.exposed = len(tr.orgs)%4 == 0
		tr.orgs = append(tr.orgs, o)
	})
	tr.topUp(o, 40_000)
}

// pick returns a customer who is not erased, and counts a call for them until done.
func (tr *trial) pick(r *rand.Rand) (o *org, done func()) {
	tr.locked(func() {
		for o == nil || o.erased {
			o = tr.orgs[r.IntN(len(tr.orgs))]
		}
		o.calls++
	})
	return o, func() { tr.locked(func() { o.calls-- }) }
}

// account returns the keys of the budget that a customer buys.
func (o *org) account() entries {
	if o.prepaid {
		return entries{"credit": "prepaid", "org": o.name}
	}
	return entries{"org": o.name}
}

// book notes what a settlement has added to some accounts. One that is in doubt may have counted or not.
func (tr *trial) book(o *org, accounts []entries, cost int, isInDoubt bool) {
	tr.locked(func() {
		least := cost
		if isInDoubt {
			least = 0
		}
		for _, keys := range accounts {
			o.least[nameOf(keys)] += least
			o.most[nameOf(keys)] += cost
		}
	})
}

// drain waits for the calls of the customers who are not exposed, and keeps further ones from an agent until reopen.
func (tr *trial) drain(name string) (reopen func()) {
	gate := tr.gates[tr.agent(name)]
	gate.Lock()
	return gate.Unlock
}

func (tr *trial) request(r *rand.Rand, a *agent) {
	o, done := tr.pick(r)
	defer done()
	if !o.exposed {
		if !tr.gates[a].TryRLock() {
			return
		}
		defer tr.gates[a].RUnlock()
	}
	accounts := []entries{
		o.account(), {"org": o.name, "key_name": fmt.Sprint("k", r.IntN(3))}, {"org": o.name, "model": fmt.Sprint(r.IntN(2))},
	}
	descriptors := []entries{o.account(), accounts[1], accounts[2]}
	tr.locked(func() {
		switch {
		case o.prepaid:
		case o.pro:
			descriptors[0]["tokens"] = "pro"
		default:
			descriptors[0]["tokens"] = tr.tariff.free
		}
	})
	estimate := 1 + r.IntN(1500)
	ans, err := a.reserve("api", estimate, descriptors...)
	if ans.Unmatched != nil { // the region does not have the plan's name yet, or not any more
		accounts = accounts[1:]
	}
	if err != nil || !ans.admitted {
		return
	}
	tr.served.Add(1)
	actual := []int{0, r.IntN(estimate), r.IntN(estimate), estimate + r.IntN(300)}[r.IntN(4)]
	takes := []time.Duration{0, 300 * time.Millisecond, 2 * time.Second, 9 * time.Second}[r.IntN(4)]
	tr.answers.Go(func() {
		time.Sleep(takes)
		unanswered, doubtful := tr.finish(o, a, ans.Reservation, actual)
		tr.book(o, accounts, actual, unanswered || doubtful)
	})
}

// finish settles at any agent of a's region, until one answers. Only an agent that is killed may lose that.
func (tr *trial) finish(o *org, a *agent, reservation string, actual int) (unanswered, doubtful bool) {
	region, _, _ := strings.Cut(a.name, "-")
	tr.check(harness.Retry(func() error {
		at := tr.agents[rand.IntN(len(tr.agents))]
		if !strings.HasPrefix(at.name, region) {
			at = a
		}
		defers := tr.deferring.Load() == at
		if !o.exposed && !defers {
			if !tr.gates[at].TryRLock() {
				return errors.New(at.name + " is drained")
			}
			defer tr.gates[at].RUnlock()
		}
		_, err := at.settle(reservation, actual)
		if !defers {
			unanswered = unanswered || err != nil && !errors.Is(err, syscall.ECONNREFUSED)
			doubtful = doubtful || tr.doomed.Load() == at
		}
		return err
	}))
	return unanswered, doubtful
}
