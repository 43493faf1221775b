//go:build budgets

package budgets

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// TestOneRequestOneStep plays what can happen to a request with a rate and a budget, and to the Redis that decides it.
// Agents have their default time-outs.
func TestOneRequestOneStep(t *testing.T) {
	t.Parallel()
	c := startCoordinators(t, nil)
	c.eu, c.ap = redistest.Run(t), redistest.RunCluster(t, 2, false)
	s := &steps{cluster: c}
	s.eu = c.startGateway(t, "eu-1", c.eu.URL())
	s.ap = c.startGateway(t, "ap-1", c.ap.URL())
	s.us = c.startGateway(t, "us-1", "embedded")
	c.apply(t, `domain: step
descriptors:
- {key: model, rate_limit: {unit: hour, requests_per_unit: 300, quota: {standing_share: 1}}}
- {key: fast, rate_limit: {unit: second, requests_per_unit: 1000000}}
- {key: team, rate_limit: {unit: month, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 1}}}
- {key: user, rate_limit: {unit: month, requests_per_unit: 100000000, quota: {algorithm: fixed_window}}}
- {key: member, rate_limit: {unit: month, requests_per_unit: 0, quota: {algorithm: fixed_window}}}
- {key: customer, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
- {key: trial, rate_limit: {unit: year, requests_per_unit: 3, quota: {algorithm: fixed_window}}}
- {key: big, rate_limit: {unit: year, requests_per_unit: 600000, quota: {algorithm: fixed_window}}}
`)
	for _, way := range []way{byHTTP, byGRPC} {
		t.Run(way.name, func(t *testing.T) {
			s.way = way
			t.Run("a spent budget denies nobody else", func(t *testing.T) { s.spentBudget(t, s.eu) })
			t.Run("nor on a Redis Cluster", func(t *testing.T) { s.spentBudget(t, s.ap) })
			t.Run("Redis pauses beyond the deadline", func(t *testing.T) { s.pauses(t, 100*time.Millisecond, hurry) })
			t.Run("Redis pauses beyond its time-out", func(t *testing.T) { s.pauses(t, 400*time.Millisecond, 0) })
			t.Run("nobody is told never", s.neverWithoutRedis)
		})
	}
	s.way = byHTTP
	t.Run("three in all", s.threeInAll)
	t.Run("large costs on the embedded Redis", s.largeCosts)
	t.Run("Redis evicts exceptions", s.eviction)
	t.Run("a record has its share, and an agent hands over", s.outage)
}

// hurry is Envoy's default deadline.
const hurry = 20 * time.Millisecond

// steps is the cluster of TestOneRequestOneStep.
type steps struct {
	*cluster
	eu, ap, us *gateway
	way        way
	names      atomic.Int64
}

// fresh returns an entry that nobody has used.
func (s *steps) fresh(key string) string { return fmt.Sprintf("%s=n%d", key, s.names.Add(1)) }

// ask makes one request, each entry as a descriptor. deadline is 0 for none.
func (s *steps) ask(t *testing.T, g *gateway, deadline time.Duration, hits int, entries ...string) verdict {
	v, err := s.way.ask(g, deadline, hits, entries)
	if err != nil {
		t.Error(err)
	}
	return v
}

// get repeats a request until it is admitted.
func (s *steps) get(t *testing.T, g *gateway, hits int, entries ...string) {
	t.Helper()
	must(t, harness.Retry(func() error {
		if v := s.ask(t, g, 0, hits, entries...); !v.admitted {
			return fmt.Errorf("%s denies %d of %v: %+v", g.name, hits, entries, v)
		}
		return nil
	}))
}

// isBilled waits until the books have from least to most of an entry.
func (s *steps) isBilled(t *testing.T, entry string, least, most int64) {
	t.Helper()
	must(t, harness.Retry(func() error {
		if used := s.used(t, entry); used < least || used > most {
			return fmt.Errorf("%s is billed %d, want from %d to %d", entry, used, least, most)
		}
		return nil
	}))
}

func (s *steps) used(t *testing.T, entry string) int64 {
	t.Helper()
	var usage struct {
		Budgets []struct{ Used float64 }
	}
	must(t, s.read(&usage, "usage", "--domain", "step", entry))
	if len(usage.Budgets) != 1 {
		t.Fatalf("%s has %d budgets", entry, len(usage.Budgets))
	}
	return int64(usage.Budgets[0].Used)
}

// repeatFrom repeats a request from several callers, until the function that it returns is called.
func repeatFrom(callers int, request func()) (stop func()) {
	var over atomic.Bool
	var wg sync.WaitGroup
	for range callers {
		wg.Go(func() {
			for !over.Load() {
				request()
			}
		})
	}
	return func() {
		over.Store(true)
		wg.Wait()
	}
}

// spentBudget: the shared rate has 100 tokens in the region, and each request costs 5.
func (s *steps) spentBudget(t *testing.T, g *gateway) {
	model, spent := s.fresh("model"), s.fresh("team")
	s.get(t, g, 150, spent)
	var retries atomic.Int64
	defer repeatFrom(40, func() {
		s.ask(t, g, 0, 40, model, spent)
		retries.Add(1)
	})()
	for asked := 0; asked < 15; {
		for before := retries.Load(); retries.Load() < before+100; {
			time.Sleep(time.Millisecond)
		}
		v := s.ask(t, g, 0, 5, model, s.fresh("team"))
		if !v.admitted && !v.degraded { // a busy machine can miss the time-out of Redis
			t.Errorf("request %d of another team is denied: %+v", asked+1, v)
		}
		asked++
	}
}

// pauses stops Redis three times under load. The invoice must have what the callers were admitted.
func (s *steps) pauses(t *testing.T, pause, deadline time.Duration) {
	user, fast := s.fresh("user"), s.fresh("fast")
	s.get(t, s.eu, 1, user, fast)
	const callers = 8
	var admitted, unheard, unheardInPause, all atomic.Int64
	var phase atomic.Int64 // odd while Redis is paused
	admitted.Add(1)
	stop := repeatFrom(callers, func() {
		began := phase.Load()
		v := s.ask(t, s.eu, deadline, 1, user, fast)
		withinPause := began%2 == 1 && phase.Load() == began
		switch {
		case v.admitted:
			admitted.Add(1)
		case v.unheard && !withinPause: // the agent may have answered in time, by its own clock
			unheard.Add(1)
		case v.unheard:
			unheardInPause.Add(1)
		}
		all.Add(1)
		time.Sleep(2 * time.Millisecond)
	})
	for range 3 {
		before := admitted.Load()
		until := time.Now().Add(harness.Patience)
		for admitted.Load() < before+16 && time.Now().Before(until) {
			time.Sleep(10 * time.Millisecond)
		}
		must(t, s.cluster.eu.Pause())
		phase.Add(1)
		time.Sleep(pause)
		phase.Add(1)
		must(t, s.cluster.eu.Resume())
	}
	stop()
	// A busy machine can stall the agent once between its decisions from memory and their answers.
	unheard.Add(min(unheardInPause.Load(), callers))
	t.Logf("of %d requests, %d were admitted, and %d may have been", all.Load(), admitted.Load(), unheard.Load())
	time.Sleep(1500 * time.Millisecond) // else the books could pass the right number on their way to a wrong one
	s.isBilled(t, user, admitted.Load(), admitted.Load()+unheard.Load())
}

func (s *steps) neverWithoutRedis(t *testing.T) {
	member := s.fresh("member")
	s.do(t, "customers", "set", "--domain", "step", member, "--limit", "1000000")
	s.get(t, s.eu, 1, member)
	must(t, s.cluster.eu.Pause())
	defer func() { must(t, s.cluster.eu.Resume()) }()
	for _, deadline := range []time.Duration{hurry, 0} {
		for _, hits := range []int{1, 900_000} {
			v := s.ask(t, s.eu, deadline, hits, member)
			if !v.admitted && !v.unheard && (!v.degraded || v.retry != time.Second) {
				t.Errorf("%d within %v: have %+v", hits, deadline, v)
			}
		}
	}
}

// threeInAll: a customer of each way stays in one region, and cannot wait.
func (s *steps) threeInAll(t *testing.T) {
	trials := map[string]way{s.fresh("trial"): byHTTP, s.fresh("trial"): byGRPC}
	for request := range int64(3) {
		if request > 0 {
			time.Sleep(5 * time.Second) // the region's claim to the next token ends
		}
		for trial, way := range trials {
			s.way = way
			s.passesInAHurry(t, trial, request)
		}
	}
	for trial := range trials {
		if v := s.ask(t, s.eu, 0, 1, trial); v.admitted {
			t.Error("a fourth request is admitted")
		}
	}
}

// passesInAHurry makes a request of a customer who has used some. It is repeated only while the machine is too busy for
// the deadline. If that undoes the charge of the last token, the region may have to ask for it again. Guarantees says
// what a caller in a hurry sees then: one denial, whose retry passes.
func (s *steps) passesInAHurry(t *testing.T, entry string, used int64) {
	lastTokenReturned := false
	for v := s.ask(t, s.eu, hurry, 1, entry); !v.admitted; v = s.ask(t, s.eu, hurry, 1, entry) {
		missedDeadline := v.degraded || v.unheard
		awaitsToken := lastTokenReturned && v.retry == time.Second
		if !missedDeadline && !awaitsToken {
			t.Fatalf("request %d by %s is denied: %+v", used+1, s.way.name, v)
		}
		lastTokenReturned = missedDeadline && used == 2
		time.Sleep(5 * time.Second) // a late charge is undone, and the token comes back
		if s.used(t, entry) > used {
			return
		}
	}
}

func (s *steps) largeCosts(t *testing.T) {
	big := s.fresh("big")
	for range 6 {
		s.get(t, s.us, 100_000, big)
	}
	s.isBilled(t, big, 600_000, 600_000)
}

func (s *steps) eviction(t *testing.T) {
	spent := s.fresh("customer")
	s.get(t, s.eu, 1000, spent)
	s.isBilled(t, spent, 1000, 1000)
	for line := range 64 {
		_, err := s.cluster.eu.Do("DEL", fmt.Sprintf("quorate:line:%d:exceptions", line))
		must(t, err)
	}
	for range 20 {
		if v := s.ask(t, s.eu, 0, 1, spent); v.admitted {
			t.Fatal("a customer whose budget is spent is admitted")
		}
	}
	s.get(t, s.eu, 1, s.fresh("customer"))
}

// outage: Redis is away. A record that nobody has used has its share all the same,
// and what it spends survives the agent.
func (s *steps) outage(t *testing.T) {
	customer := s.fresh("customer")
	s.do(t, "customers", "set", "--domain", "step", customer, "--limit", "1000000")
	time.Sleep(2 * time.Second) // without a request, nothing tells when the region has its allowance
	must(t, s.cluster.eu.Kill())
	for range 5 {
		s.get(t, s.eu, 6000, customer)
	}
	s.eu.process.Stop(t)
	s.isBilled(t, customer, 30_000, 30_000)
}
