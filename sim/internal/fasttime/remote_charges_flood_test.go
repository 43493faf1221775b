package fasttime

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Twice a second, each of six agents gets 60 pages that need 5 remote charges each. That is more than one rule may have
// open at an agent (256) and at the leader (1,024).
func TestAFloodOfRemoteChargesSparesSessionsAndOtherRules(t *testing.T) {
	t.Parallel()
	const doc = `
domain: api
descriptors:
  - {key: address, rate_limit: {unit: minute, requests_per_unit: 10}}
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 10}}
  - {key: customer, rate_limit: {unit: second, requests_per_unit: 100}}
`
	const lasts = 4 * time.Second
	run(t, doc, func(w *world) {
		for _, name := range all {
			w.addAgent(name)
		}
		w.within(10*time.Second, "all agents are connected", w.connected)
		w.spread(far("a wave reaches the leader at once", 80*ms, 80*ms, 80*ms, 160*ms))
		time.Sleep(20 * time.Second)
		usual := w.leastSessionTime(lasts)

		flood := &callers{w: w, patience: time.Second}
		flood.open.Go(func() { every(500*ms, lasts, func(wave int) { flood.openPagesAtEachAgent(wave, 60) }) })
		users := &callers{w: w, patience: time.Second}
		users.open.Go(func() {
			every(130*ms, lasts, func(i int) { users.sendEvery(0, 8, all[i%len(all)], descriptor("user", i)) })
		})
		customers := &callers{w: w, patience: time.Second}
		customers.open.Go(func() {
			time.Sleep(time.Second)
			for _, name := range all {
				customers.sendEvery(time.Second/80, 240, name, descriptor("customer", name))
			}
		})

		least := w.leastSessionTime(lasts + time.Second)
		w.t.Logf("sessions had at least %v left, and %v before the flood", least, usual)
		if least < usual-quota.DefaultTiming().Tick/2 {
			w.t.Error("a session was renewed late")
		}
		users.wantNoneDenied("pages under another rule, which need remote charges")
		customers.wantDeniedBelow(1, "customers at 80 % of their limit, who need leases")
		flood.wantDeniedBelow(1, "the flood, which gets leases beyond the bounds")

		paid := w.remoteCharges("paid")
		declined := w.remoteCharges("declined")
		made := w.remoteCharges("paid", "denied", "declined", "unanswered")
		needed := float64((flood.sent + users.sent) * 5 / 8)
		w.t.Logf("of %v remote charges, %v were made, %v declined and %v paid", needed, made, declined, paid)
		if paid == 0 || declined == 0 || made >= needed {
			w.t.Error("want some paid, some declined by the leader, and some held back by the agents")
		}
	})
}

// Without their Redis, agents make a remote charge for most new keys of the flood. A customer in us has the same rule,
// and cannot wait for a charge, so only a lease serves them. With two failed regions, us is also told to use tallies.
func TestAFloodDuringAnOutageDelaysNoLeaseOfAnotherRegion(t *testing.T) {
	t.Parallel()
	const doc = `
domain: api
descriptors:
  - {key: customer, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log}}}
`
	const sentInTwoCommits = 8 // a lease waits for the batch before it, and a commit takes 80 ms
	for _, failed := range [][]string{{"ap"}, {"ap", "eu"}} {
		runFar(t, ledFromUS, doc, func(w *world) {
			for _, name := range failed {
				w.regions[name].redis.stop()
			}
			time.Sleep(15 * time.Second)
			deniedOf := func(name string) int {
				customer := &callers{w: w, patience: 20 * ms}
				customer.sendEvery(time.Second/50, 100, "us", descriptor("customer", name))
				customer.open.Wait()
				return customer.denied
			}
			usual := deniedOf("ann")

			flood := &callers{w: w, patience: time.Second}
			flood.open.Go(func() {
				every(10*ms, 3*time.Second, func(wave int) {
					for i := range 15 {
						flood.send("ap", descriptor("customer", fmt.Sprint(wave, ".", i)))
					}
				})
			})
			time.Sleep(time.Second)
			denied := deniedOf("bob")
			flood.open.Wait()
			paid := w.remoteCharges("paid")
			w.t.Logf("without Redis in %v: %d of 100 are denied, and %d before the flood", failed, denied, usual)
			if denied > usual+sentInTwoCommits || paid < 1000 {
				w.t.Errorf("want as few denials, beside a flood of charges: %v were paid", paid)
			}
		})
	}
}

// Of 900 pages, 4,500 requests must wait. That is more than an agent lets wait for leases (4,096) and remote charges.
func TestAnotherRuleIsChargedRemotelyWhileTooManyRequestsWait(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromUS, smallLimits, func(w *world) {
		flood := &callers{w: w, patience: time.Second}
		for i := range 8 * 900 {
			flood.send("ap", descriptor("address", i/8))
		}
		time.Sleep(10 * ms)
		user := &callers{w: w, patience: time.Second}
		user.sendEvery(0, 8, "ap", descriptor("hourly", "ann"))
		user.wantNoneDenied("a page under another rule")
		flood.open.Wait()
		if flood.denied == 0 {
			w.t.Error("the whole flood was admitted, so it has tested nothing")
		}
	})
}

// openPagesAtEachAgent lets so many new addresses send 8 requests at once to each agent.
func (c *callers) openPagesAtEachAgent(wave, addresses int) {
	for _, r := range c.w.regions {
		for _, a := range r.agents {
			for i := range 8 * addresses {
				c.sendTo(a, descriptor("address", fmt.Sprint(a.name, ".", wave, ".", i/8)))
			}
		}
	}
}

// leastSessionTime watches the regions' stores for a while, and returns the least time that a session had left.
func (w *world) leastSessionTime(lasts time.Duration) time.Duration {
	least := quota.DefaultTiming().TTL
	every(20*ms, lasts, func(int) {
		for _, r := range w.regions {
			least = min(least, r.redis.left())
		}
	})
	return least
}
