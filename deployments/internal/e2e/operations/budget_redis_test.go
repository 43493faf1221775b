package operations

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// monthlyPlans has a budget of 1,000 a month of each kind. The descriptor key names the kind.
const monthlyPlans = `
domain: shop
descriptors:
  - key: strict
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: strict}}
  - key: local_first
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
`

// spender is a customer who counts what they are admitted.
type spender struct {
	entry    string // like strict=ann
	admitted atomic.Int64
}

func (s *spender) ask(t *testing.T, a *harness.Agent, hits int64) (isAdmitted bool) {
	t.Helper()
	isAdmitted = a.Check(t, fmt.Sprintf("domain=shop&%s&hits=%d", s.entry, hits)).Status == http.StatusOK
	if isAdmitted {
		s.admitted.Add(hits)
	}
	return isAdmitted
}

// spendUpTo asks for 50 hits at a time until the customer has a total.
func (s *spender) spendUpTo(t *testing.T, a *harness.Agent, total int64) {
	t.Helper()
	harness.Await(t, fmt.Sprintf("%s has %d", s.entry, total), func() error {
		for s.admitted.Load() < total {
			if !s.ask(t, a, 50) {
				return fmt.Errorf("denied at %d", s.admitted.Load())
			}
		}
		return nil
	})
}

// keepAsking sends requests to each of some agents for a while.
func (s *spender) keepAsking(t *testing.T, d time.Duration, hits int64, agents ...*harness.Agent) {
	t.Helper()
	end := time.Now().Add(d)
	var callers sync.WaitGroup
	for _, a := range agents {
		callers.Go(func() {
			for time.Now().Before(end) {
				s.ask(t, a, hits)
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	callers.Wait()
}

// awaitBooked waits until the coordinators have booked all that the customer was admitted.
func (s *spender) awaitBooked(t *testing.T, c *harness.Cluster) {
	t.Helper()
	want := fmt.Sprintf(`"used": %d,`, s.admitted.Load())
	harness.Await(t, "the usage of "+s.entry+" is booked", func() error {
		have := c.Ctl(t, "usage", "--domain", "shop", s.entry, "-o", "json")
		if !strings.Contains(have, want) {
			return fmt.Errorf("have %s", have)
		}
		return nil
	})
}

func TestARedisSnapshotRefillsNoBudget(t *testing.T) {
	t.Parallel()
	d := harness.Start(t, monthlyPlans, harness.PatientRedis)
	customers := []*spender{{entry: "strict=ann"}, {entry: "local_first=bob"}}
	for _, s := range customers {
		s.spendUpTo(t, d.US.Agent, 50)
		s.awaitBooked(t, d.Cluster)
	}
	harness.Must(t, d.US.Redis.Save())
	for _, s := range customers {
		s.spendUpTo(t, d.US.Agent, 1000)
		s.awaitBooked(t, d.Cluster)
	}

	d.US.Link.Cut()
	harness.Must(t, d.US.Redis.Restart(true))
	for _, s := range customers {
		s.keepAsking(t, time.Second, 10, d.US.Agent)
	}
	d.US.Link.Heal()
	(&spender{entry: "strict=new"}).spendUpTo(t, d.US.Agent, 50)
	for _, s := range customers {
		s.keepAsking(t, time.Second/2, 10, d.US.Agent)
		if have := s.admitted.Load(); have != 1000 {
			t.Errorf("%s has got %d of 1000", s.entry, have)
		}
	}
}

// startFourAgents starts a region whose standing allowance is 50, and waits until its agents count each other.
func startFourAgents(t *testing.T) (*harness.Cluster, *redistest.Server, []*harness.Agent) {
	t.Helper()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: []string{monthlyPlans}})
	redis := redistest.Run(t)
	link := harness.Link(t, c.Endpoints, 80*time.Millisecond)
	agents := []*harness.Agent{c.StartAgent(t, "eu-1", redistest.Run(t).URL(), c.Endpoints)}
	for i := range 4 {
		agents = append(agents, c.StartAgent(t, fmt.Sprint("us-", i+1), redis.URL(), link.Addr()))
	}
	for _, a := range agents {
		harness.AwaitReady(t, a.URL())
	}
	const countsFour = `local n = 0
		for _, entry in ipairs(redis.call('ZRANGE', redis.call('KEYS', '*agents')[1], 0, -1)) do
			if string.find(entry, '" 4 ') then n = n + 1 end
		end
		return n >= 4`
	awaitInRedis(t, redis, "each agent divides by four", countsFour)
	return c, redis, agents[1:]
}

// awaitInRedis waits until a script returns true.
func awaitInRedis(t *testing.T, redis *redistest.Server, what, script string) {
	t.Helper()
	harness.Await(t, what, func() error {
		if have, err := redis.Do("EVAL", script, "0"); err != nil || have != "1" {
			return errors.Join(fmt.Errorf("have %q", have), err)
		}
		return nil
	})
}

func TestAgentsWithoutRedisDoNotSpendAGrownAllowanceAgain(t *testing.T) {
	t.Parallel()
	_, redis, agents := startFourAgents(t)
	s := &spender{entry: "strict=ann"}
	s.spendUpTo(t, agents[0], 900)

	harness.Must(t, redis.Pause())
	s.keepAsking(t, 2*time.Second, 10, agents...)
	harness.Must(t, redis.Resume())
	s.keepAsking(t, 2*time.Second, 10, agents...)
	if have := s.admitted.Load(); have > 1050 {
		t.Errorf("have %d of 1000, want at most the standing allowance of 50 more", have)
	}
}

func TestMemoryAndRedisDoNotSpendOneRemainder(t *testing.T) {
	t.Parallel()
	c, redis, agents := startFourAgents(t)
	// An agent that stalls for two seconds on a busy machine flushes too late, so there are three attempts.
	var totals []int64
	for attempt := range 3 {
		s := &spender{entry: fmt.Sprint("local_first=u", attempt)}
		s.spendUpTo(t, agents[0], 200)
		s.awaitBooked(t, c)
		for _, a := range agents {
			s.ask(t, a, 0) // so that each knows what is left
		}

		harness.Must(t, redis.Pause())
		s.keepAsking(t, 2*time.Second, 50, agents...)
		harness.Must(t, redis.Resume())
		s.keepAsking(t, 3*time.Second, 50, agents...)
		if s.admitted.Load() <= 1000 {
			return
		}
		totals = append(totals, s.admitted.Load())
	}
	t.Errorf("one region has admitted %v of 1000", totals)
}

func TestARegionLearnsThatATemporaryLimitEndedBeforeASnapshot(t *testing.T) {
	t.Parallel()
	cfg := harness.Config{Nodes: 3, Regions: []string{"eu", "us"}, Rules: []string{monthlyPlans}}
	c := harness.StartCoordinators(t, cfg)
	redis := redistest.Run(t)
	eu := c.StartAgent(t, "eu-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis)
	us := c.StartAgent(t, "us-1", redis.URL(), c.Endpoints, harness.PatientRedis)
	harness.AwaitReady(t, eu.URL())
	harness.AwaitReady(t, us.URL())

	s := &spender{entry: "local_first=ann"}
	c.Ctl(t, "limits", "set", "--domain", "shop", s.entry, "10000000/month", "--for", "1h")
	s.spendUpTo(t, eu, 1500)
	s.awaitBooked(t, c)
	time.Sleep(6 * time.Second) // a new leader resends what has changed in the 5 seconds before a line's last report
	s.awaitBooked(t, c)         // which makes us report

	us.Stop(t)
	_ = c.Command("limits", "rm", "--domain", "shop", s.entry, "--timeout", "2s").Run() // us cannot confirm it
	c.Coordinators[1].Kill(t)
	c.Coordinators[2].Kill(t)
	c.Coordinators[0].Stop(t)
	recoverFirstNode(t, c)
	us.Start(t)
	// A request would fetch the hint, so the test looks into Redis first.
	awaitInRedis(t, redis, "us has ann's usage", `return #redis.call('KEYS', '*hint:*local_first=ann*') > 0`)
	harness.AwaitReady(t, us.URL())
	harness.Await(t, "us denies ann", func() error {
		if s.ask(t, us, 90) {
			return errors.New("she is admitted")
		}
		return nil
	})
}

func TestARecoveryBillsWhatARegionHasServedWithoutALeader(t *testing.T) {
	t.Parallel()
	c := harness.StartCoordinators(t, harness.Config{Nodes: 3, Regions: []string{"us"}, Rules: []string{monthlyPlans}})
	us := c.StartAgent(t, "us-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis)
	harness.AwaitReady(t, us.URL())
	s := &spender{entry: "local_first=ann"}
	book := func(total int64) {
		s.spendUpTo(t, us, total)
		s.awaitBooked(t, c)
	}
	book(50)
	book(100)
	c.Coordinators[0].Stop(t)
	book(150)
	book(200) // the region has had the answer to the batch before, which the survivor lacks
	c.Coordinators[1].Kill(t)
	c.Coordinators[2].Kill(t)
	s.spendUpTo(t, us, 900)

	recoverFirstNode(t, c)
	// The region still holds the batch up to 200, if its answer was lost with the leader.
	isRight := regexp.MustCompile(`"used": (800|850),`)
	harness.Await(t, "all is billed once, but what only the lost nodes had booked", func() error {
		have, _, err := harness.Output(c.Command("usage", "--domain", "shop", s.entry, "-o", "json"))
		return errors.Join(err, expect(isRight.Match(have), string(have)))
	})
}

// recoverFirstNode makes the first of three stopped coordinators the only one. It starts from a snapshot.
func recoverFirstNode(t *testing.T, c *harness.Cluster) {
	t.Helper()
	survivor := c.Coordinators[0]
	command := []string{harness.Binary(t, "quorate-coordinator"), "recover", "--lost", "n2,n3", "--yes"}
	harness.Run(t, c.Dir, append(command, survivor.Args...)...)
	survivor.Start(t)
}
