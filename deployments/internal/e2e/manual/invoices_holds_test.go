//go:build clients

package manual

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	holdFor = "--hold-for=8s"
	// afterExpiry is when a hold has expired if every region reports.
	afterExpiry = 22 * time.Second

	strictLimit = 10_000
	strictRules = `
domain: api
descriptors:
- {key: plan, value: free, descriptors: [{key: org, rate_limit: {unit: month, requests_per_unit: 10000,
    quota: {counter: tokens}}}]}
`
)

// spend makes plain checks under Free until they are denied for a second, and returns what was served.
func (b *buyer) spend() (served int) {
	const step = 500
	for denied := 0; denied < 5 && served < 3*strictLimit; {
		if b.ask("/v1/check", "free", fields{"hits": step}).Allowed {
			served += step
			denied = 0
			continue
		}
		denied++
		time.Sleep(200 * time.Millisecond)
	}
	return served
}

// expectToSpend fails unless exactly an amount is left. A busy machine can delay it.
func (b *buyer) expectToSpend(want int) {
	served := 0
	_ = harness.Retry(func() error { // the comparison below reports it
		served += b.spend()
		if served < want && !b.t.Failed() {
			return fmt.Errorf("only %d are served", served)
		}
		return nil
	})
	if served != want {
		b.t.Errorf("%s is served %d, want %d", b.org, served, want)
	}
}

func (b *buyer) expectCharged(want int) {
	err := harness.Retry(func() error {
		if have := int(b.usage().Period.Charged); have != want && !b.t.Failed() {
			return fmt.Errorf("%s is charged %d, want %d", b.org, have, want)
		}
		return nil
	})
	if err != nil {
		b.t.Error(err)
	}
}

func (b *buyer) awaitExpiry() {
	err := harness.Retry(func() error {
		if held := b.usage().Held; held != 0 {
			time.Sleep(500 * time.Millisecond)
			return fmt.Errorf("%v of %s stay held", held, b.org)
		}
		return nil
	})
	if err != nil {
		b.t.Error(err)
	}
}

// Each cluster has one kind of failure. They mostly wait, so they all run at once.
func TestInvoicesHaveNoHolds(t *testing.T) {
	t.Parallel()
	var all sync.WaitGroup
	play := func(s *seller, histories map[string]func(*buyer)) { all.Go(func() { s.eachBuyer(t, histories) }) }
	defer all.Wait()
	play(startSeller(t, []string{strictRules}, holdFor, harness.PatientRedis),
		map[string]func(*buyer){"cut": settleInAPartition})
	play(startSeller(t, []string{strictRules}, holdFor, harness.PatientRedis),
		map[string]func(*buyer){"crashed": settleAfterTheExpiry, "load": settleUnderLoad})
	play(startSeller(t, []string{guideRules(t, nil)}, holdFor, harness.PatientRedis),
		map[string]func(*buyer){"prepaid": crashWithCredit})
	play(startSeller(t, []string{strictRules}, holdFor), map[string]func(*buyer){"outage": settleWithoutRedis})
}

// An abandoned hold expires, and its late settlement charges the whole cost.
func settleAfterTheExpiry(b *buyer) {
	reservation := b.reserve("free", 6000)
	b.agent = b.eu
	before := b.spend()
	if isHeld := b.usage().Held > 0; isHeld && before > 4000 {
		b.t.Errorf("%d are served beside a hold of 6000", before)
	}
	b.awaitExpiry()
	b.expectToSpend(strictLimit - before)
	b.agent = b.us
	b.settle(reservation, 300)
	b.expectCharged(strictLimit + 300)
}

// The credit that a crashed call has held is there in the next month.
func crashWithCredit(b *buyer) {
	b.topUp(5000)
	b.call("free", 10_000)
	b.reserve("free", 5000)
	b.awaitExpiry()
	b.renew()
	b.expectToSpend(15_000)
}

// A hold that a partitioned region has settled is not given to the other region.
func settleInAPartition(b *buyer) {
	b.agent = b.eu
	reservation := b.reserve("free", 6000)
	b.usage()
	b.euLink.Cut()
	b.settle(reservation, 6000)
	time.Sleep(afterExpiry)
	b.agent = b.us
	served := b.spend()
	b.euLink.Heal()
	b.expectToSpend(4000 - served)
	b.expectCharged(strictLimit)
}

// Calls that are reserved or settled while Redis is frozen are billed their final costs.
func settleWithoutRedis(b *buyer) {
	b.call("free", 10)
	first := b.reserve("free", 100)
	b.usage()
	if err := b.usRedis.Pause(); err != nil {
		b.t.Error(err)
	}
	b.settle(first, 7)
	for range 5 {
		b.settle(b.reserve("free", 20), 3)
	}
	b.reserve("free", 20)
	if err := b.usRedis.Resume(); err != nil {
		b.t.Error(err)
	}
	b.awaitExpiry()
	b.expectCharged(10 + 7 + 5*3)
}

// Eight clients reserve and settle in both regions, until the limit has no room for an estimate.
func settleUnderLoad(b *buyer) {
	const estimate = 100
	var clients sync.WaitGroup
	var cost atomic.Int64
	deadline := time.Now().Add(harness.Patience)
	for i := range 8 {
		client := *b
		client.agent = []string{b.us, b.eu}[i%2]
		clients.Go(func() {
			for cost.Load() <= strictLimit-2*estimate && time.Now().Before(deadline) && !b.t.Failed() {
				a := client.ask("/v1/check", "free", fields{"hits": estimate, "reserve": true})
				time.Sleep(rand.N(200 * time.Millisecond))
				if a.Allowed {
					actual := rand.IntN(estimate + 1)
					client.settle(a.Reservation, actual)
					cost.Add(int64(actual))
				}
			}
		})
	}
	clients.Wait()
	if spent := cost.Load(); spent <= strictLimit-2*estimate || spent > strictLimit {
		b.t.Errorf("the calls cost %d of %d", spent, strictLimit)
	}
	b.expectCharged(int(cost.Load()))
}
