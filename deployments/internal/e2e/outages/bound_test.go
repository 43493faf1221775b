package outages

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// share returns the standing share of us in a bucket that refills within a minute, as a fraction.
func (s *site) share() float64 {
	if s.isOneRegion {
		return 1
	}
	return 0.3
}

// bound adds up the table "Strict limits while Redis is down" of Guarantees, for the longest outage of a run.
func (s *site) bound(c *greedyClient, outage time.Duration) float64 {
	burst := float64(c.limit.requests)
	rate := c.limit.perSecond()
	isBucket := c.limit.algorithm == tokenBucket

	most := float64(s.agents) // credits
	if isBucket {
		most += math.Floor(s.share() * burst) // the agents' parts
	}
	most += min(max(2*rate, 2, float64(c.largestCost)), burst) // the tally's burst
	most += rate                                               // usage that is not reported yet
	if isBucket {
		most += min(11*rate, burst) // a lease that refills meanwhile
	}
	if c.limit.algorithm == slidingWindow && outage > c.limit.per {
		most += burst
	}
	return most
}

// wantAtMost checks the excess of a client. They must have got half of a burst, or the check would prove nothing.
func (c *greedyClient) wantAtMost(t *testing.T, most float64) {
	t.Helper()
	all := c.all()
	admitted := admittedHits(all)
	excess := c.excess()
	t.Logf("%s: %d admitted, %.1f too many of at most %.1f", all[0].entry, admitted, excess, most)
	if excess > most || admitted < c.limit.requests/2 {
		t.Errorf("%s has got %d hits, %.1f too many; want at least %d, and at most %.1f too many",
			all[0].entry, admitted, excess, c.limit.requests/2, most)
	}
}

func TestTheBoundIsThatOfGuarantees(t *testing.T) {
	s := &site{layout: layout{agents: 4}}
	for l, want := range map[limit]float64{
		strict(600, time.Minute, tokenBucket): 324,
		strict(2, time.Second, tokenBucket):   10,
		strict(600, time.Minute, fixedWindow): 34,
	} {
		if have := s.bound(&greedyClient{limit: l, largestCost: 1}, time.Hour); have != want {
			t.Errorf("%s: have %v, want %v", l.key(), have, want)
		}
	}
}

// The Redis of a region hangs for longer than its session lasts, and then flaps. Meanwhile, new clients send a request
// that only another region can pay for. In the first second of each hang, the sync loop waits for Redis, and the agent
// must carry these remote charges all the same.
func TestStrictLimitsKeepTheirBoundWhileRedisFails(t *testing.T) {
	t.Parallel()
	tiny := strict(2, time.Second, tokenBucket)
	large := strict(600, time.Minute, tokenBucket)
	limits := []limit{tiny, strict(4, time.Second, tokenBucket), large}
	redis := redistest.Run(t)
	s := startSite(t, layout{descriptors: descriptorsOf(limits...), redis: redis.URL(), agents: 12})
	greedy := []*greedyClient{s.startGreedyInUS(large, "leased")}
	for _, l := range limits {
		greedy = append(greedy, s.startGreedy(l, "greedy"))
	}
	var newcomers, costly history
	s.start(&newcomers, flow{entry: tiny.of("new"), clients: everNew, agents: s.us, perSecond: 6})
	// An agent's part is at most 45, and it admits only one hit unpaid.
	s.start(&costly, flow{entry: large.of("new"), clients: everNew, agents: s.us, perSecond: 12, hits: 100})

	time.Sleep(warmUp)
	hangs := []span{timed(func() { hang(t, redis, lengthen(12*time.Second, 2*time.Minute)) })}
	for _, down := range []time.Duration{2 * time.Second, 500 * time.Millisecond, 2 * time.Second} {
		time.Sleep(2 * time.Second)
		hangs = append(hangs, timed(func() { hang(t, redis, down) }))
	}
	time.Sleep(2 * time.Second)
	s.stopClients()

	s.wantServed("new clients", newcomers.sentIn(hangs...), 1)
	s.wantServed("requests that another region must pay for", costly.sentIn(hangs...), 1)
	for _, c := range greedy {
		c.wantAtMost(t, s.bound(c, hangs[0].length()))
	}
}

// The leader stays reachable, so the excess is that of healthy regions: a burst and 3 seconds of refill for each.
func TestALocalFirstLimitKeepsItsBoundWhileRedisHangs(t *testing.T) {
	t.Parallel()
	l := limit{requests: 3, per: time.Second, algorithm: tokenBucket, isLocalFirst: true}
	redis := redistest.Run(t)
	s := startSite(t, layout{descriptors: descriptorsOf(l), redis: redis.URL(), agents: 2})
	time.Sleep(4 * time.Second) // the agents count each other
	greedy := &greedyClient{limit: l}
	s.start(&greedy.history, flow{entry: l.of("greedy"), agents: s.us, perSecond: 6})
	s.start(&greedy.history, flow{entry: l.of("greedy"), agents: s.others, perSecond: 6})
	var modest history
	s.start(&modest, flow{entry: l.of("modest"), agents: s.oneOfEachRegion(), perSecond: 2.4})

	hang(t, redis, lengthen(25*time.Second, 2*time.Minute))
	s.stopClients()

	s.wantServed("a client below the limit", modest.all(), 0)
	const bound = 3 * (3 + 3*3)
	if greedy.excess() > bound && s.probe.p99() > standstill {
		giveUp(t, "the machine was so busy that reports were too late to count")
	}
	greedy.wantAtMost(t, bound)
}

// One of three nodes hangs for longer than the region's session lasts. The limit is too small for a share, so the keys
// on all nodes need remote charges.
func TestASmallLimitServesAndHoldsWhileAClusterNodeHangs(t *testing.T) {
	t.Parallel()
	tiny := strict(2, time.Second, tokenBucket)
	redis := redistest.RunCluster(t, 3, false)
	for _, node := range redis.Nodes {
		_, err := node.Do("CONFIG", "SET", "cluster-require-full-coverage", "no")
		harness.Must(t, err)
	}
	s := startSite(t, layout{descriptors: descriptorsOf(tiny), redis: redis.URL(), agents: 4})
	var greedy []*greedyClient
	for i := range 6 { // so that some are on the node that hangs
		greedy = append(greedy, s.startGreedy(tiny, fmt.Sprint("greedy", i)))
	}
	var newcomers history
	s.start(&newcomers, flow{entry: tiny.of("new"), clients: everNew, agents: s.us, perSecond: 15})

	time.Sleep(warmUp)
	outage := timed(func() { hang(t, redis.Nodes[2], lengthen(15*time.Second, 2*time.Minute)) })
	time.Sleep(2 * time.Second)
	s.stopClients()

	s.wantServed("new clients", newcomers.sentIn(outage), 1)
	for _, c := range greedy {
		c.wantAtMost(t, s.bound(c, outage.length()))
	}
}
