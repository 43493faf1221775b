package regional

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/memory"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestSettledReservationsDoNotExhaustAPlanWithoutRedis(t *testing.T) {
	t.Parallel()
	const plan = `{domain: api, descriptors: [{key: user, rate_limit: {
  unit: year, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: local_first}}}]}`
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: plan}}})
	redis := redistest.Run(t)
	a := startAgent(t, redis.URL(), func(c *Config) { c.ClientToken = settlersToken }, l.addr)
	a.ready(t)
	reserve := func(hits int) reply {
		const check = `{"domain": "api", "descriptors": [{"user": "ann"}], "hits": %d, "reserve": true}`
		return postJSON(t, a.Agent, "/v1/check", fmt.Sprintf(check, hits))
	}
	if err := redis.Kill(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the agent knows the plan", func() bool { return reserve(30_000).Status == http.StatusOK })

	for i := range 40 {
		r := reserve(4000)
		if r.Status != http.StatusOK {
			t.Fatalf("call %d: have %+v", i, r)
		}
		for range 2 { // a retry refunds no more
			postJSON(t, a.Agent, "/v1/settle", settleBody(r.Reservation, 100))
		}
	}
	if r := reserve(66_001); r.Status != http.StatusTooManyRequests {
		t.Errorf("more than is left: have %+v", r)
	}
	if err := redis.Restart(false); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the actual costs are booked", func() bool {
		return a.settler.Waiting() == 0 && l.used(t) == 4000 && l.held(t) == 30_000
	})
}

// outageScene has two agents whose store is down. Each has all ten tokens of the key `rate` in memory.
type outageScene struct {
	*testing.T
	store          *memory.Store
	charger, other *Agent
}

// duringOutages plays a scene under each kind of rate.
func duringOutages(t *testing.T, play func(outageScene)) {
	const doc = `{domain: ai, descriptors: [{key: rate, rate_limit: {unit: hour, requests_per_unit: 10, quota: {%s}}}]}`
	for _, kind := range []string{
		"standing_share: 1, on_store_failure: local_full",
		"enforcement: local_first",
		"enforcement: per_region, algorithm: fixed_window",
		"enforcement: per_region, algorithm: sliding_window_log",
	} {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store, err := storeWithRules("here", fmt.Sprintf(doc, kind))
				if err != nil {
					t.Fatal(err)
				}
				s := outageScene{t, store, settlingAgent(t, store), settlingAgent(t, store)}
				store.Stop(true)
				play(s)
			})
		})
	}
}

// reserve returns the body that refunds the reservation.
func (s outageScene) reserve(a *Agent, hits int) string {
	s.Helper()
	r := postJSON(s.T, a, "/v1/check", checkBody("rate", hits))
	if r.Status != http.StatusOK {
		s.Fatalf("have %+v", r)
	}
	return settleBody(r.Reservation, 0)
}

func (s outageScene) settle(a *Agent, body string, header ...string) {
	s.Helper()
	if r := postJSON(s.T, a, "/v1/settle", body, header...); r.Status != http.StatusAccepted {
		s.Fatalf("have %+v", r)
	}
}

func (s outageScene) wantDenied(a *Agent, hits int) {
	s.Helper()
	if r := postJSON(s.T, a, "/v1/check", checkBody("rate", hits)); r.Status != http.StatusTooManyRequests {
		s.Errorf("%d hits: have %+v", hits, r)
	}
}

func (s outageScene) recoverWith(want int) {
	s.Helper()
	s.store.Stop(false)
	time.Sleep(5 * time.Second)
	if have := left(s.T, s.charger, "rate"); have != want {
		s.Errorf("the store has %d left, want %d", have, want)
	}
}

func TestARefundActsAtOnceWithoutTheStore(t *testing.T) {
	duringOutages(t, func(s outageScene) {
		s.reserve(s.charger, 4)
		for i := range 20 {
			refund := s.reserve(s.charger, 2)
			var header []string
			if i%2 == 1 {
				refund = `{"domain":"ai","descriptors":[{"rate":"x"}],"estimate":2,"actual":0}`
				header = []string{"Idempotency-Key", fmt.Sprint(i)}
			}
			s.settle(s.charger, refund, header...)
			s.settle(s.charger, refund, header...)
		}
		s.wantDenied(s.charger, 7)
		s.recoverWith(6)
	})
}

func TestAnEarlyRefundCountsOnceWhoeverGetsTheMark(t *testing.T) {
	for _, chargerFirst := range []bool{true, false} {
		duringOutages(t, func(s outageScene) {
			s.reserve(s.other, 2)
			refund := s.reserve(s.charger, 2)
			agents := []*Agent{s.other, s.charger}
			if chargerFirst {
				agents = []*Agent{s.charger, s.other}
			}
			for _, a := range agents {
				s.settle(a, refund)
				time.Sleep(10 * time.Millisecond) // they retry in this order
			}
			s.wantDenied(s.other, 9)
			s.recoverWith(8)
		})
	}
}

func TestARefundAtAnotherAgentComesAfterItsCharge(t *testing.T) {
	duringOutages(t, func(s outageScene) {
		refund := s.reserve(s.charger, 3)
		s.settle(s.other, refund)
		time.Sleep(10 * time.Millisecond)
		s.settle(s.charger, refund) // it loses the mark, and charges the store 10 ms after the other agent has it
		s.recoverWith(10)
	})
}
