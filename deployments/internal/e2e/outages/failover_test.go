package outages

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

var algorithms = []string{tokenBucket, fixedWindow, slidingWindow}

// loginLimit is a bucket, because a window of 5 has no standing share in three regions.
var loginLimit = strict(5, time.Hour, tokenBucket)

// customers use the hourly limits of one algorithm, before a failover and after it.
type customers struct {
	small, large limit
	// heavy has used 400 of the large limit before the failover, and then asks for 500 more.
	heavy history
	// early and late spend all of the small limit before the failover, and then try again. A server that lacks the
	// last writes knows the usage of early, and not that of late.
	early, late history
}

// failover is a run in which nobody asks while Redis is down, so that the bound of an outage adds nothing.
type failover struct {
	*site
	customers []*customers
	// newcomers has the first requests of 40 clients who cannot wait, after the failover.
	newcomers history
	// lost is the time of the last writes before the failover, and after the time of the requests that follow it.
	lost, after span
}

// playFailover lets Redis fail when lag has passed since its dropWrites.
func playFailover(t *testing.T, redis failingRedis, lag time.Duration) *failover {
	t.Helper()
	f := &failover{}
	limits := []limit{loginLimit}
	for _, algorithm := range algorithms {
		c := &customers{small: strict(100, time.Hour, algorithm), large: strict(1000, time.Hour, algorithm)}
		f.customers = append(f.customers, c)
		limits = append(limits, c.small, c.large)
	}
	f.site = startSite(t, layout{
		descriptors: descriptorsOf(limits...), redis: redis.url, agents: 2,
		flags: []string{harness.PatientRedis},
	})

	for _, c := range f.customers {
		f.start(&c.heavy, flow{entry: c.large.of("heavy"), agents: f.us, perSecond: 8, requests: 40, hits: 10})
		f.start(&c.early, flow{entry: c.small.of("early"), agents: f.us, perSecond: 6, requests: 30, hits: 5})
	}
	f.clients.Wait()
	time.Sleep(time.Second)

	f.lost = timed(func() {
		end := time.Now().Add(lag)
		if lag > 0 {
			redis.dropWrites()
		}
		for _, c := range f.customers {
			f.start(&c.late, flow{entry: c.small.of("late"), agents: f.us, perSecond: 7, requests: 28, hits: 5})
		}
		f.clients.Wait()
		time.Sleep(max(time.Second, time.Until(end)))
	})
	redis.fail()
	f.awaitRecovery()
	f.after = timed(f.askAgain)
	return f
}

// awaitRecovery gives the agents three seconds, and more if they have not found the new primary by then.
func (s *site) awaitRecovery() {
	time.Sleep(3 * time.Second)
	for _, a := range s.us {
		harness.Await(s.t, "the agent uses Redis", func() error {
			if !strings.Contains(harness.Get(s.t, "http://"+a.AdminAddr+"/metrics").Body, "\nquorate_store_breaker_open 0") {
				return errors.New("its breaker is open")
			}
			return nil
		})
	}
}

func (f *failover) askAgain() {
	visit := func(l limit) {
		f.start(&f.newcomers, flow{
			entry: l.of("new"), clients: everNew, agents: f.us, perSecond: 1.5, requests: 10, timeout: hasty,
		})
	}
	visit(loginLimit)
	for _, c := range f.customers {
		visit(c.small)
		f.start(&c.heavy, flow{entry: c.large.of("heavy"), agents: f.us, perSecond: 5, requests: 50, hits: 10})
		f.start(&c.early, flow{entry: c.small.of("early"), agents: f.us, perSecond: 2.5, requests: 24, hits: 5})
		f.start(&c.late, flow{entry: c.small.of("late"), agents: f.us, perSecond: 2.5, requests: 24, hits: 5})
	}
	f.clients.Wait()
}

func (f *failover) wantCountersKept() {
	f.wantServed("new clients", f.newcomers.all(), 7.5) // 3 of 40
	for _, c := range f.customers {
		f.wantServed("heavy customer of a "+c.large.algorithm, c.heavy.sentIn(f.after), 20) // 10 of 50
	}
}

// wantCountersEmpty checks that most new clients are denied, as they are when the region has no tokens.
func (f *failover) wantCountersEmpty() {
	f.t.Run("empty counters", func(t *testing.T) {
		all := f.newcomers.all()
		certain := slices.DeleteFunc(slices.Clone(all), f.probe.hasTimedOut)
		switch {
		case admittedHits(certain) > 20:
			t.Errorf("%d of 40 new clients were admitted, so the counters were kept\n%s",
				admittedHits(all), listOf(certain, all[0].sent))
		case admittedHits(all) > 20:
			giveUp(t, "the machine was so busy that new clients were admitted without Redis")
		}
	})
}

// wantExcess checks that a customer has got at most so many hits beyond the small limit. If the machine has caused an
// outage for this customer, the bound of an outage is added.
func (f *failover) wantExcess(c *customers, h *history, hits int) {
	all := h.all()
	most := float64(hits)
	if slices.ContainsFunc(all, f.probe.hasTimedOut) {
		most += f.bound(&greedyClient{limit: c.small, largestCost: all[0].hits}, f.after.length())
	}
	have := c.small.excess(all)
	f.t.Logf("%s: %d admitted, %.1f too many of at most %.1f", all[0].entry, admittedHits(all), have, most)
	if have > most {
		f.t.Errorf("%s has got %.1f too many, want at most %.1f", all[0].entry, have, most)
	}
}

func (f *failover) wantNoExcess() {
	for _, c := range f.customers {
		f.wantExcess(c, &c.early, 0)
		f.wantExcess(c, &c.late, 0)
	}
}

func TestCompleteDataKeepsTheCounters(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) failingRedis{
		"planned Sentinel failover": plannedSentinelFailover,
		"clean restart":             func(t *testing.T) failingRedis { return restartingServer(t, true) },
		"crash of a Cluster node":   crashInCluster,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := playFailover(t, start(t), 0)
			f.wantCountersKept()
			f.wantNoExcess()
		})
	}
}

func TestALaggingReplicaReturnsOnlyWhatItHasMissed(t *testing.T) {
	t.Parallel()
	f := playFailover(t, crashUnderSentinel(t, detection), 5*time.Second)
	for _, c := range f.customers {
		f.wantExcess(c, &c.early, 0)
		f.wantExcess(c, &c.late, admittedHits(c.late.sentIn(f.lost)))
	}
	if f.lost.length() > 8*time.Second {
		giveUp(t, fmt.Sprintf("the machine was so busy that the replica was %v behind", f.lost.length()))
	}
	f.wantCountersKept()
}

func TestOldDataKeepsNoCounters(t *testing.T) {
	t.Parallel()
	f := playFailover(t, serverWithSnapshot(t), 13*time.Second)
	f.wantCountersEmpty()
	f.wantNoExcess()
}

// Redis and all its agents restart together, as with `docker compose restart`. No agent remembers the old session.
func TestStrictBudgetsServeAfterARegionRestarts(t *testing.T) {
	t.Parallel()
	const budget = `{key: customer,
  rate_limit: {unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}}`
	redis := redistest.Run(t, "--appendonly", "yes")
	s := startSite(t, layout{descriptors: []string{budget}, redis: redis.URL(), agents: 2})
	checks := flow{entry: "customer=", clients: 5, agents: s.us, perSecond: 5, requests: 20}
	s.start(&history{}, checks)
	s.clients.Wait()

	for _, a := range s.us {
		a.Stop(t)
	}
	_, _ = redis.Do("SHUTDOWN") // it closes the connection without a reply
	harness.Must(t, redis.Restart(true))
	for _, a := range s.us {
		a.Start(t)
	}
	for _, a := range s.us {
		harness.AwaitReady(t, a.URL())
	}
	var after history
	checks.requests = 70
	s.start(&after, checks)
	s.clients.Wait()
	s.wantServed("checks", after.all(), 7.2) // 5 of 70
}
