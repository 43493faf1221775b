package outages

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// usualLimits has small and large limits of every algorithm.
var usualLimits = []limit{
	strict(10, time.Second, tokenBucket),
	strict(2, time.Second, tokenBucket),
	strict(240, time.Minute, tokenBucket),
	strict(60, time.Minute, fixedWindow),
	strict(240, time.Minute, fixedWindow),
	strict(4, time.Second, slidingWindow),
	strict(240, time.Minute, slidingWindow),
}

// outage is a run in which steady and greedy clients use the usualLimits before, during and after an event.
type outage struct {
	*site
	// during is the time of the event.
	during span
	// patient and hasty have the answers of the clients at half of their limits.
	patient, hasty history
	greedy         []*greedyClient
}

func playOutage(t *testing.T, l layout, event func()) *outage {
	t.Helper()
	l.descriptors = descriptorsOf(usualLimits...)
	o := &outage{site: startSite(t, l)}
	for _, l := range usualLimits {
		o.startSteady(&o.patient, l, patient)
		if l.perSecond()/2 <= 2 { // faster callers who cannot wait have no promise
			o.startSteady(&o.hasty, l, hasty)
		}
		o.greedy = append(o.greedy, o.startGreedy(l, "greedy"))
	}
	time.Sleep(warmUp)
	o.during = timed(event)
	time.Sleep(3 * time.Second) // what Redis has refilled meanwhile can be spent now
	o.stopClients()
	return o
}

func (o *outage) wantSteadyClientsServed() {
	o.wantServed("callers with a second", o.patient.sentIn(o.during), 1)
	o.wantServed("callers who cannot wait", o.hasty.sentIn(o.during), 5)
}

func (o *outage) wantBoundKept(longestOutage time.Duration) {
	for _, c := range o.greedy {
		c.wantAtMost(o.t, o.bound(c, longestOutage))
	}
}

func TestSteadyClientsAreServedWhileRedisHangs(t *testing.T) {
	t.Parallel()
	redis := hangingServer(t, 15*time.Second)
	o := playOutage(t, layout{redis: redis.url, agents: 4}, redis.fail)
	o.wantSteadyClientsServed()
	o.wantBoundKept(o.during.length())
}

// No other region can pay, and most parts of the twelve agents are below one request.
func TestSteadyClientsAreServedWhileTheOnlyRegionFailsOver(t *testing.T) {
	t.Parallel()
	redis := crashUnderSentinel(t, 14*time.Second)
	o := playOutage(t, layout{redis: redis.url, agents: 12, isOneRegion: true}, redis.fail)
	o.wantSteadyClientsServed()
	o.wantBoundKept(o.during.length())
}

// The session outlasts the hang, and Redis has had room for only one second of the refill that the agents have spent.
func TestSteadyClientsAreServedAfterABriefHang(t *testing.T) {
	t.Parallel()
	redis := hangingServer(t, 6*time.Second)
	o := playOutage(t, layout{redis: redis.url, agents: 2, isOneRegion: true}, redis.fail)
	withRecovery := span{o.during.from, time.Now()}
	o.wantServed("callers with a second", o.patient.sentIn(withRecovery), 1)
	o.wantServed("callers who cannot wait", o.hasty.sentIn(withRecovery), 5)
	o.wantBoundKept(o.during.length())
}

func TestSteadyClientsAreServedWhileRedisFlaps(t *testing.T) {
	t.Parallel()
	const phase = 3 * time.Second
	redis := hangingServer(t, phase)
	o := playOutage(t, layout{redis: redis.url, agents: 4}, func() {
		redis.fail()
		for range lengthen(5, 15) - 1 {
			time.Sleep(phase)
			redis.fail()
		}
	})
	o.wantSteadyClientsServed()
	o.wantBoundKept(phase)
}

// The clients who stay with one agent stay with the one that loses Redis.
func TestSteadyClientsAreServedWhileOneAgentLosesRedis(t *testing.T) {
	t.Parallel()
	redis := redistest.Run(t)
	link := harness.Link(t, redis.Addr(), 0)
	o := playOutage(t, layout{redis: redis.URL(), firstRedis: "redis://" + link.Addr(), agents: 4}, func() {
		link.Cut()
		time.Sleep(lengthen(15*time.Second, 45*time.Second))
		link.Heal()
	})
	o.wantSteadyClientsServed()
	for _, c := range o.greedy {
		// The other agents spend all that the region holds.
		onTop := float64(c.limit.requests)
		if c.limit.algorithm == tokenBucket {
			seconds := min(o.during.length().Seconds(), 40)
			onTop = (onTop + seconds*c.limit.perSecond()) * o.share() / float64(o.agents)
		}
		c.wantAtMost(t, o.bound(c, 0)+onTop)
	}
}

// These clients do not keep to one key, one region and one limit.
func TestClientsWhoShareMoveOrAreRaisedAreServedWhileRedisHangs(t *testing.T) {
	t.Parallel()
	const tenant = "{key: tenant, rate_limit: {unit: second, requests_per_unit: 60}}"
	ofUser := strict(2, time.Second, tokenBucket)
	ofVIP := strict(10, time.Second, tokenBucket)
	raised := func(times int) (descriptors []string) {
		for _, algorithm := range algorithms {
			const rule = "{key: raised_%s, rate_limit: {unit: minute, requests_per_unit: %d, quota: {algorithm: %[1]s}}}"
			descriptors = append(descriptors, fmt.Sprintf(rule, algorithm, 240*times))
		}
		return append(append(descriptors, tenant), descriptorsOf(usualLimits...)...)
	}
	redis := redistest.Run(t)
	s := startSite(t, layout{descriptors: raised(1), redis: redis.URL(), agents: 2})

	var sharing, besideBots, moving, ofRaised history
	users := flow{entry: ofUser.of("user"), shared: "tenant=acme", clients: 30, agents: s.us, perSecond: 30}
	s.start(&sharing, users)
	users.entry = ofUser.of("neighbour")
	users.shared = "tenant=globex"
	s.start(&besideBots, users)
	s.start(&history{}, flow{entry: ofUser.of("bot"), shared: users.shared, clients: 3, agents: s.us, perSecond: 60})
	for _, l := range usualLimits {
		s.start(&moving, flow{
			entry: l.of("moving"), agents: s.us, perSecond: l.perSecond() / 2,
			movesTo: s.others[:1], movesAt: time.Now().Add(warmUp + time.Second),
		})
	}
	s.start(&ofRaised, flow{entry: ofVIP.of("vip"), agents: s.us, perSecond: 5})
	for _, algorithm := range algorithms {
		s.start(&ofRaised, flow{entry: "raised_" + algorithm + "=ann", agents: s.us, perSecond: 2})
	}

	time.Sleep(warmUp)
	during := timed(func() {
		end := time.Now().Add(lengthen(16*time.Second, 45*time.Second))
		harness.Must(t, redis.Pause())
		time.Sleep(2 * time.Second)
		harness.Write(t, s.cluster.Dir, "rules/0.yaml", documentOf(raised(2)))
		s.cluster.Ctl(t, "limits", "set", "--domain", "shop", ofVIP.of("vip"), "20/second", "--for", "1h")
		time.Sleep(time.Until(end))
		if rules := s.cluster.Ctl(t, "rules", "get"); !strings.Contains(rules, "requests_per_unit: 480") {
			t.Errorf("the rules were not raised in the outage:\n%s", rules)
		}
	})
	harness.Must(t, redis.Resume())
	s.stopClients()

	s.wantServed("users who share a limit", sharing.sentIn(during), 1)
	s.wantServed("the same beside bots", besideBots.sentIn(during), 1)
	s.wantServed("clients who move", moving.sentIn(during), 3)
	s.wantServed("clients whose limits are raised", ofRaised.sentIn(during), 1)
}

func TestSteadyClientsAreServedWhileRedisHangsInAllRegions(t *testing.T) {
	t.Parallel()
	redis := redistest.Run(t)
	s := startSite(t, layout{descriptors: descriptorsOf(usualLimits...), redis: redis.URL(), agents: 2, othersFail: true})
	var steady history
	for _, l := range usualLimits {
		s.startSteady(&steady, l, patient)
	}
	time.Sleep(warmUp)
	during := timed(func() {
		for _, other := range s.othersRedis {
			harness.Must(t, other.Pause())
		}
		hang(t, redis, lengthen(18*time.Second, 45*time.Second))
	})
	for _, other := range s.othersRedis {
		harness.Must(t, other.Resume())
	}
	s.stopClients()
	s.wantServed("callers with a second", steady.sentIn(during), 1)
}

// An agent's part of the rate limit is below one request, and the quota has room. When Redis is back, the two limits
// must not wait for each other.
func TestPlansAreServedRightAfterRedisIsBack(t *testing.T) {
	t.Parallel()
	const plan = `{key: customer, rate_limits: [
  {name: rate, unit: second, requests_per_unit: 5},
  {name: quota, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}]}`
	redis := hangingServer(t, 4*time.Second)
	s := startSite(t, layout{descriptors: []string{plan}, redis: redis.url, agents: 4})
	var newcomers, steady history
	s.start(&newcomers, flow{entry: "customer=new", clients: everNew, agents: s.us, perSecond: 10})
	for i := range s.us {
		s.start(&steady, flow{entry: fmt.Sprint("customer=steady", i), agents: s.us[i:], perSecond: 2.5})
	}

	var during, after []span
	time.Sleep(warmUp / 2)
	for range 3 {
		time.Sleep(3 * time.Second)
		during = append(during, timed(redis.fail))
		after = append(after, timed(func() { time.Sleep(2 * time.Second) }))
	}
	s.stopClients()

	s.wantServed("steady customers without Redis", steady.sentIn(during...), 1)
	s.wantServed("new customers without Redis", newcomers.sentIn(during...), 5)
	s.wantServed("new customers afterwards", newcomers.sentIn(after...), 5)
	s.wantServed("steady customers afterwards", steady.sentIn(after...), 5)
}
