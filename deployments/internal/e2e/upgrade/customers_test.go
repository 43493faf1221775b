//go:build upgrade

package upgrade

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/workload"
)

const (
	perSecond = 50
	perMonth  = 4000
	// One request of a monthly customer costs this.
	monthlyCost = 10
)

// customerRules returns the rules of the customers. Their calendar month does not end during the test. The bucket
// names no algorithm, so it is a fixed window from release 0.13.0 on.
func customerRules(t *testing.T) string {
	t.Helper()
	zone := "UTC"
	if now := time.Now().UTC(); now.Month() != now.Add(2*time.Hour).Month() {
		zone = "Asia/Tokyo" // the next month has begun there
	}
	return fmt.Sprintf(`domain: shop
descriptors:
  - {key: greedy, rate_limit: {unit: second, requests_per_unit: %d}}
  - {key: modest, rate_limit: {unit: second, requests_per_unit: 10000}}
  - {key: bucket, rate_limit: {unit: month, requests_per_unit: %d}}
  - {key: window, rate_limit: {unit: month, requests_per_unit: %[2]d, quota: {algorithm: fixed_window, align: calendar, time_zone: %s}}}
`, perSecond, perMonth, zone)
}

// customers are the load of a rollout, each with an auditor.
type customers struct {
	world *live.World
	// greedy asks for more than the limit, by turns in each region, so leases change all the time.
	greedy *live.Track
	// modest stays far below the limit, and is never denied.
	modest *live.Track
	// monthly are in the middle of their limits while the processes are replaced, and when the cluster gets budgets.
	monthly []*live.Track
}

func newCustomers(w *live.World) *customers {
	c := &customers{world: w}
	c.greedy = c.track("greedy", "ann", perSecond, time.Second)
	c.modest = c.track("modest", "ann", 10000, time.Second)
	for _, customer := range []string{"large", "small"} {
		c.monthly = append(c.monthly, c.trackMonthly("bucket", customer), c.trackMonthly("window", customer))
	}
	return c
}

// startLoad lets the greedy and the modest customer ask until the test ends.
func (c *customers) startLoad(t *testing.T) {
	t.Helper()
	for i, r := range c.world.Regions() {
		c.load(t, live.LoadSpec{Region: r.Name, Track: c.modest, Demand: workload.Steady(20)})
		c.load(t, live.LoadSpec{Region: r.Name, Requests: byTurns(c.greedy, i)})
	}
}

func (c *customers) track(key, value string, requests uint64, per time.Duration) *live.Track {
	tokens := quota.Whole(requests)
	limit := quota.Capacity{Rate: quota.Rate{Tokens: tokens, Per: quota.MicrosOf(per)}, Burst: tokens}
	return c.world.Track(live.Identity{Domain: "shop", Entries: []rules.Entry{{Key: key, Value: value}}}, limit)
}

func (c *customers) trackMonthly(key, value string) *live.Track {
	return c.track(key, value, perMonth, 30*24*time.Hour)
}

// byTurns returns requests at twice the limit in every second period of three seconds, and at a fifth
// of it in the others.
func byTurns(track *live.Track, turn int) func() (live.Request, bool) {
	var at time.Duration
	return func() (live.Request, bool) {
		if int(at/(3*time.Second))%2 == turn {
			at += time.Second / (2 * perSecond)
		} else {
			at += 5 * time.Second / perSecond
		}
		return live.Request{At: at, Track: track, Cost: 1}, true
	}
}

func (c *customers) load(t *testing.T, spec live.LoadSpec) *live.Load {
	t.Helper()
	spec.Timeout, spec.Waiting = harness.Patience, 100_000 // a busy machine makes answers late, and fails none
	spec.ClientToken = clientToken
	l, err := c.world.Load(spec)
	must(t, err)
	return l
}

// ask lets all monthly customers make requests in all regions until enough is true of the counts of each.
func (c *customers) ask(t *testing.T, enough func(*live.Track, live.Counts) bool) {
	t.Helper()
	for _, track := range c.monthly {
		for _, r := range c.world.Regions() {
			spec := live.LoadSpec{Region: r.Name, Track: track, Demand: workload.Steady(25), Cost: monthlyCost}
			defer c.load(t, spec).Stop()
		}
	}
	for _, track := range c.monthly {
		harness.Await(t, name(track)+" has made enough requests", func() error {
			if counts := track.Tally().Counts; !enough(track, counts) {
				return fmt.Errorf("in micro-tokens: %+v", counts)
			}
			return nil
		})
	}
}

// parts are what the monthly customers ask of each region before the upgrade. A large part is more than
// a standing share, so it is in the ledger and in Redis. The ledger has never heard of a small one.
var parts = map[string]map[string]uint64{"large": {"eu": perMonth / 2, "us": 100}, "small": {"eu": 30, "us": 50}}

// spendAPart lets the monthly customers ask for their parts. An old release denies them until it has spread a new
// balance, so those who get less than half ask again.
func (c *customers) spendAPart(t *testing.T) {
	const rounds = 10
	wanting := slices.Clone(c.monthly)
	for round := uint64(1); len(wanting) > 0; round++ {
		if round > rounds {
			t.Fatalf("%s has spent only %v", name(wanting[0]), wanting[0].Tally().Counts.Admitted)
		}
		for _, track := range wanting {
			c.askForPart(t, track)
		}
		for _, track := range wanting {
			harness.Await(t, name(track)+" has all answers", func() error {
				if n := track.Tally().Counts; n.Admitted+n.Denied+n.Failed < quota.Whole(round*partOf(track)) {
					return fmt.Errorf("in micro-tokens: %+v", n)
				}
				return nil
			})
		}
		wanting = slices.DeleteFunc(wanting, func(track *live.Track) bool {
			return track.Tally().Counts.Admitted >= quota.Whole(partOf(track))/2
		})
	}
}

func partOf(track *live.Track) (tokens uint64) {
	part := parts[track.Identity.Entries[0].Value]
	return part["eu"] + part["us"]
}

func (c *customers) askForPart(t *testing.T, track *live.Track) {
	for region, tokens := range parts[track.Identity.Entries[0].Value] {
		var n uint64
		c.load(t, live.LoadSpec{Region: region, Requests: func() (live.Request, bool) {
			n++
			at := time.Duration(n) * 10 * time.Millisecond
			return live.Request{At: at, Track: track, Cost: monthlyCost}, n <= tokens/monthlyCost
		}})
	}
}

// spendTheRest lets the monthly customers spend all that they can get. The tokens for one request can
// stay divided among the regions.
func (c *customers) spendTheRest(t *testing.T) {
	c.ask(t, func(_ *live.Track, n live.Counts) bool { return n.Admitted >= quota.Whole(perMonth-monthlyCost) })
	denied := map[*live.Track]quota.Tokens{}
	for _, track := range c.monthly {
		denied[track] = track.Tally().Counts.Denied
	}
	c.ask(t, func(track *live.Track, n live.Counts) bool {
		return n.Denied >= denied[track]+quota.Whole(100*monthlyCost) || n.Admitted > quota.Whole(perMonth)
	})
	for _, track := range c.monthly {
		if have := track.Tally().Counts.Admitted; have > quota.Whole(perMonth) {
			t.Errorf("%s has got %v of %d", name(track), have, perMonth)
		}
	}
}

func (c *customers) all() []*live.Track {
	return append([]*live.Track{c.greedy, c.modest}, c.monthly...)
}

func name(track *live.Track) string {
	e := track.Identity.Entries[0]
	return e.Key + "=" + e.Value
}

// areServed waits until every region has admitted more requests. Then it checks that no request has
// failed so far, and that all limits have held.
func (c *customers) areServed(t *testing.T) {
	t.Helper()
	greedy, modest := c.greedy.Tally(), c.modest.Tally()
	harness.Await(t, "all regions admit requests", func() error {
		for _, r := range c.world.Regions() {
			g := c.greedy.Tally().Regions[r.Name].Admitted - greedy.Regions[r.Name].Admitted
			m := c.modest.Tally().Regions[r.Name].Admitted - modest.Regions[r.Name].Admitted
			if min(g, m) < quota.Whole(15) {
				return fmt.Errorf("%s has admitted %v of greedy and %v of modest", r.Name, g, m)
			}
		}
		return nil
	})
	for _, track := range c.all() {
		if n := track.Tally().Counts; n.Failed+n.Dropped > 0 || track == c.modest && n.Denied > 0 {
			t.Errorf("%s: of %v requests %v have failed, %v were dropped and %v denied", name(track), n.Offered, n.Failed, n.Dropped, n.Denied)
		}
		if report := track.Audit(); report.Broken() {
			t.Errorf("%s has got %v more than the limit allows", name(track), report.Certain)
		}
	}
}

// report logs what the customers have got. The audit says little unless a limit was reached.
func (c *customers) report(t *testing.T) {
	t.Helper()
	for _, track := range c.all() {
		tally := track.Tally()
		t.Logf("%s: %v admitted, %v denied; one central bucket admits %v", name(track), tally.Counts.Admitted, tally.Counts.Denied, tally.Ideal)
	}
	if tally := c.greedy.Tally(); tally.Counts.Denied == 0 || tally.Utilization() < 0.5 {
		t.Errorf("greedy was not held at the limit: %+v", tally)
	}
}
