package fasttime

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/check"
)

// severalLimits has the usual rule file: small limits per IP address, beside others per key or tenant.
const severalLimits = `
domain: api
descriptors:
  - {key: ip, rate_limit: {unit: second, requests_per_unit: 5}}
  - {key: key, rate_limit: {unit: second, requests_per_unit: 5}}
  - {key: slow_ip, rate_limit: {unit: minute, requests_per_unit: 10}}
  - {key: slow_key, rate_limit: {unit: minute, requests_per_unit: 12}}
  - {key: roomy_key, rate_limit: {unit: minute, requests_per_unit: 18}}
  - {key: login, rate_limit: {unit: minute, requests_per_unit: 2}}
  - {key: tenant, rate_limit: {unit: second, requests_per_unit: 10}}
  - {key: daily, rate_limit: {unit: day, requests_per_unit: 20, quota: {algorithm: fixed_window}}}
`

// sendAtRandom sends requests at random times to random regions, and returns how many of them one central bucket with
// the limit would deny.
func (c *callers) sendAtRandom(
	limit quota.Capacity, perSecond float64, lasts time.Duration, descriptors ...enforce.Descriptor,
) (deniedCentrally int) {
	random := rand.New(rand.NewPCG(1, 2))
	central := check.NewIdeal(limit)
	for end := time.Now().Add(lasts); time.Now().Before(end); {
		if !central.Offer(now(), quota.Token) {
			deniedCentrally++
		}
		c.send(all[random.IntN(len(all))], descriptors...)
		time.Sleep(time.Duration(random.ExpFloat64() / perSecond * float64(time.Second)))
	}
	c.open.Wait()
	return deniedCentrally
}

// wantWrongBelow fails the test unless the denials beyond the central ones are less than a percentage of all requests.
func (c *callers) wantWrongBelow(percent float64, deniedCentrally int, what string) {
	c.w.t.Helper()
	c.denied -= deniedCentrally
	c.wantDeniedBelow(percent, what+", beyond the denials of a central bucket")
}

func TestASecondSmallLimitAddsFewWrongDenials(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromUS, severalLimits, func(w *world) {
		c := &callers{w: w, patience: time.Second}
		const lasts = 8 * time.Minute // the rate of denials varies with the order of goroutines, so it needs a large sample
		central := c.sendAtRandom(capacity(5, 5), 4, lasts, descriptor("ip", "a"), descriptor("key", "a"))
		c.wantWrongBelow(3.5, central, "80 % of two limits")
	})
}

func TestPagesAreServedWithTheLeaderInTheWorstRegion(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromAP, severalLimits, func(w *world) {
		for i, page := range []struct {
			rules    []string
			requests int
			patience time.Duration
		}{
			{[]string{"slow_ip"}, 6, 500 * ms},
			{[]string{"slow_ip", "slow_key"}, 8, time.Second},
			{[]string{"slow_ip", "roomy_key"}, 8, time.Second},
		} {
			c := &callers{w: w, patience: page.patience}
			for visitor := range 15 {
				var descriptors []enforce.Descriptor
				for _, rule := range page.rules {
					descriptors = append(descriptors, descriptor(rule, fmt.Sprint(i, "-", visitor)))
				}
				c.sendEvery(3*ms, page.requests, all[visitor%len(all)], descriptors...)
				time.Sleep(900 * ms)
			}
			c.wantDeniedBelow(5, fmt.Sprintf("%+v", page))
		}
	})
}

func TestANewCustomersPageIsServedUnderASmallQuota(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromEU, severalLimits, func(w *world) {
		c := &callers{w: w, patience: time.Second}
		for customer := range 15 {
			c.sendEvery(3*ms, 8, all[customer%len(all)], descriptor("daily", customer))
			time.Sleep(900 * ms)
		}
		c.wantDeniedBelow(3, "pages of 8 under 20 a day")
	})
}

// A gateway that fails open admits a request whose denial comes after its timeout.
func TestADenialLeavesTimeForItsAnswer(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromAP, severalLimits, func(w *world) {
		for _, rule := range []string{"slow_ip", "daily"} {
			c := &callers{w: w, patience: 500 * ms}
			for i := range 6 {
				c.sendEvery(2*ms, 25, all[i%len(all)], descriptor(rule, i))
				time.Sleep(900 * ms)
			}
			c.open.Wait()
			if c.denied == 0 || c.longest < 100*ms || c.longest > 400*ms {
				w.t.Errorf("%s: %d are denied, and the slowest answer took %v, want 100 to 400 ms", rule, c.denied, c.longest)
			}
		}
	})
}

func TestAFewCallersWhoCannotWaitSpareTheOthers(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromUS, severalLimits, func(w *world) {
		const lasts = 2 * time.Minute
		hasty := &callers{w: w, patience: 100 * ms}
		hasty.open.Go(func() {
			every(5*time.Second, lasts, func(i int) { hasty.send(all[i%len(all)], descriptor("ip", "a")) })
		})
		c := &callers{w: w, patience: time.Second}
		central := c.sendAtRandom(capacity(5, 5), 4, lasts, descriptor("ip", "a"))
		hasty.open.Wait()
		w.t.Logf("%d of %d requests with a short deadline are denied", hasty.denied, hasty.sent)
		c.wantWrongBelow(5, central, "callers who can wait")
	})
}

// The tenant's other traffic keeps its buckets low, so the requests of the hammering clients need remote charges.
func TestClientsWhoHammerASpentLimitDoNotDrainAnother(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		rule    string
		clients int
		gap     time.Duration
	}{
		{"slow_ip", 12, 200 * ms},
		{"login", 60, time.Second}, // no share holds a request
		{"ip", 1, 20 * ms},
	} {
		t.Run(tt.rule, func(t *testing.T) {
			t.Parallel()
			runFar(t, ledFromUS, severalLimits, func(w *world) {
				const lasts = time.Minute
				tenant := descriptor("tenant", "acme")
				spending := &callers{w: w, patience: time.Second}
				for client := range tt.clients {
					spending.sendEvery(0, 10, all[client%len(all)], descriptor(tt.rule, client))
					time.Sleep(50 * ms)
				}
				spending.open.Wait()
				paidBefore := w.remoteCharges("paid")

				hammering := &callers{w: w, patience: time.Second}
				for client := range tt.clients {
					hammering.open.Go(func() {
						time.Sleep(time.Duration(client) * 17 * ms)
						every(tt.gap, lasts, func(i int) {
							hammering.send(all[(client+i)%len(all)], descriptor(tt.rule, client), tenant)
						})
					})
				}
				others := &callers{w: w, patience: time.Second}
				others.sendAtRandom(capacity(10, 10), 4, lasts, tenant)
				hammering.open.Wait()

				// These include the payments that the clients' own limits have lost.
				lost := w.remoteCharges("lost", "unanswered")
				paid := w.remoteCharges("paid") - paidBefore
				w.t.Logf("%v payments were used and %v lost; %d of %d other requests are denied; %d are admitted of %d",
					paid, lost, others.denied, others.sent, hammering.sent-hammering.denied, hammering.sent)
				if most := 0.05 * 10 * lasts.Seconds(); lost > most || paid == 0 {
					w.t.Errorf("want at most %v lost, which is 5 %% of the tenant's limit", most)
				}
			})
		})
	}
}
