package remotecharge

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

var everywhere = []string{"ap", "eu", "us"}

// client sends requests under a limit per second, of which each of three regions has 30 %.
type client struct {
	*Traffic
	now   quota.Micros
	share quota.Capacity
	cost  quota.Tokens
	level quota.Tokens // of one central bucket, which decides the requests
	hasty bool
	// weights are those of the regions. A missing one is 0, which is as good as any equal weight.
	weights map[string]int64
}

func newClient(limit, cost uint64) *client {
	return &client{
		Traffic: NewTraffic(capacity(limit, quota.Second), 10*quota.Second), now: minute,
		share: shareOf(limit), cost: quota.Whole(cost), level: quota.Whole(limit),
	}
}

func shareOf(limit uint64) quota.Capacity {
	share := quota.Whole(limit) / 10 * 3
	return quota.Capacity{Rate: quota.Rate{Tokens: share, Per: quota.Second}, Burst: share}
}

// send sends requests to some regions in turn. Each patient one makes a remote charge.
func (c *client) send(requests int, perSecond quota.Micros, regions ...string) {
	for i := range requests {
		c.now += quota.Second / perSecond
		c.level, _ = c.limit.Refill(c.level, quota.Second/perSecond)
		u := quota.Usage{Largest: c.cost, Patient: !c.hasty}
		if c.level >= c.cost {
			c.level -= c.cost
			u.Admitted = c.cost
		} else {
			u.Denied = c.cost
		}
		if !c.hasty {
			c.Charged(c.now, true)
		}
		region := regions[i%len(regions)]
		c.Observe(c.now, Report{
			Region: region, Usage: u, Share: c.share, LargestBucket: c.share.Burst, Weight: c.weights[region],
		})
	}
}

// sendHasty sends requests that can make no remote charge.
func (c *client) sendHasty(requests int) {
	c.hasty = true
	c.send(requests, 4, everywhere...)
	c.hasty = false
}

func (c *client) wantMode(t *testing.T, reason string, want Mode) {
	t.Helper()
	if have := c.Mode(c.now); have != want {
		t.Errorf("%s: have mode %d, want %d", reason, have, want)
	}
}

func TestModes(t *testing.T) {
	for _, tt := range []struct {
		reason      string
		limit, cost uint64
		requests    int
		perSecond   quota.Micros
		regions     []string
		want        Mode
	}{
		{"a page", 10, 1, 5, 1000, []string{"ap"}, Burst},
		{"a client who keeps sending", 10, 1, 5, 8, []string{"ap"}, Leases},
		{"a small limit everywhere", 5, 1, 100, 4, everywhere, Shares},
		{"a large limit everywhere", 1000, 1, 1000, 800, everywhere, Leases},
		{"large costs everywhere", 100, 60, 100, 1, everywhere, Gathered},
		{"the largest costs", 9e9, 9e9, 100, 1, everywhere, Gathered},
	} {
		c := newClient(tt.limit, tt.cost)
		c.send(tt.requests, tt.perSecond, tt.regions...)
		c.wantMode(t, tt.reason, tt.want)
		if next := c.NextChange(c.now); next <= c.now {
			t.Errorf("%s: the planner would spin, because %d has passed", tt.reason, next)
		}
		c.now += minute
		c.wantMode(t, tt.reason+", when idle", Leases)
	}
}

func TestASharedKeyReturnsToLeases(t *testing.T) {
	c := newClient(5, 1)
	for _, tt := range []struct {
		reason string
		event  func()
		want   Mode
	}{
		{"the client stays in one region", func() { c.send(100, 4, "ap") }, Leases},
		{"a request needs a lease", func() { c.MoveLeases(c.now) }, Leases},
		{"one caller cannot wait", func() { c.sendHasty(1) }, Shares},
		{"many callers cannot wait", func() { c.sendHasty(5) }, LeasesOnly},
	} {
		c.send(100, 4, everywhere...)
		c.wantMode(t, "before "+tt.reason, Shares)
		tt.event()
		c.wantMode(t, tt.reason, tt.want)
	}
	c.send(20, 4, everywhere...)
	c.wantMode(t, "five seconds later", Shares)
}

// Remote charges are first come, first served, so only leases give a region its fair share.
func TestALimitThatIsSteadilyExceededIsDividedByUnequalWeights(t *testing.T) {
	regions := []string{"af", "ap", "au", "br", "ca", "eu", "sa", "us"}
	for _, tt := range []struct {
		reason     string
		limit      uint64
		perSecond  quota.Micros
		weightOfUS int64
		want       Mode
	}{
		{"at the limit", 40, 40, 3, Shares},
		{"a quarter over it", 40, 50, 3, Leases},
		{"half over it", 40, 60, 3, Leases},
		{"half over it, with equal weights", 40, 60, 0, Shares},
		{"half over a slow limit", 10, 15, 3, Shares},
	} {
		c := newClient(tt.limit, 1)
		c.weights = map[string]int64{"us": tt.weightOfUS}
		c.send(int(20*tt.perSecond), tt.perSecond, regions...)
		c.wantMode(t, tt.reason, tt.want)
		if advice, _ := c.Advice(c.now, "ap", 0); advice == quota.AdviseDeny {
			t.Errorf("%s: requests do not wait for other regions", tt.reason)
		}
		below := quota.Micros(tt.limit * 3 / 4)
		c.send(int(7*below), below, regions...)
		c.wantMode(t, tt.reason+", then below it", Shares)
	}
}

func TestOneCallerWhoCannotWaitGetsLeasesIfNoShareHoldsTheirRequest(t *testing.T) {
	c := newClient(100, 60)
	c.send(100, 1, everywhere...)
	c.sendHasty(1)
	c.wantMode(t, "after the request", LeasesOnly)
}

func TestAGatheredLimitGoesWhereMostRequestsAre(t *testing.T) {
	c := newClient(100, 60)
	c.send(200, 1, "ap", "eu", "eu", "eu", "eu", "eu")
	if c.Home() != "eu" {
		t.Errorf("have %q, want eu", c.Home())
	}
	c.send(200, 1, "ap", "eu", "us", "sa")
	if c.Home() != Pool {
		t.Errorf("have %q, want the pool", c.Home())
	}
}

func TestOnlyRegionsThatOverloadAKeyDenyLocally(t *testing.T) {
	c := newClient(10, 1)
	want := func(reason, region string, denies bool) {
		t.Helper()
		advice, duration := c.Advice(c.now, region, 0)
		if (advice == quota.AdviseDeny && duration > 0) != denies {
			t.Errorf("%s: have advice %d for %v", reason, advice, duration.Duration())
		}
	}
	c.send(300, 9, "ap", "eu")
	want("just below the limit", "ap", false)
	c.send(50, 500, "ap", "eu")
	want("a short spike", "ap", false)
	for range 10 {
		c.send(1, 30, "us")
		c.send(29, 30, "ap", "eu")
	}
	want("three times the limit", "ap", true)
	want("a modest region", "us", false)
	c.send(100, 5, "ap", "eu")
	want("below the limit again", "ap", false)

	c = newClient(2, 1)
	c.send(100, 6, everywhere...)
	want("no share holds a request", "ap", false)
}

func TestTheAdviceToDenyLastsUntilTheNextReport(t *testing.T) {
	for _, limit := range []quota.Micros{10, 100, 1000} {
		c := newClient(uint64(limit), 1)
		c.send(int(5*3*limit), 3*limit, everywhere...)
		advice, duration := c.Advice(c.now, "ap", 0)
		if advice != quota.AdviseDeny || duration < quota.Second {
			t.Errorf("at %d a second: have advice %d for %v", limit, advice, duration.Duration())
		}
	}
}

func TestARegionBeyondItsFairShareIsLeftToLeases(t *testing.T) {
	for _, tt := range []struct {
		reason string
		limit  uint64
		region string
		after  quota.Micros
		want   quota.Advice
	}{
		{"it wants more than its fair share", 40, "ap", 0, quota.AdviseLease},
		{"another region does", 40, "eu", 0, quota.NoAdvice},
		{"it did a while ago", 40, "ap", 3 * quota.Second, quota.NoAdvice},
		{"the limit is too small to divide", 10, "ap", 0, quota.AdviseCharge},
	} {
		c := newClient(tt.limit, 1)
		c.send(300, quota.Micros(tt.limit*6/5), "ap", "eu")
		c.Ration(c.now, "ap")
		if have, _ := c.Advice(c.now+tt.after, tt.region, 0); have != tt.want {
			t.Errorf("%s: have advice %d, want %d", tt.reason, have, tt.want)
		}
	}
}

func TestChargesAreRationedOnlyFarOverALimitThatCanBeDivided(t *testing.T) {
	for _, tt := range []struct {
		reason           string
		limit, perSecond uint64
		after            quota.Micros
		want             bool
	}{
		{"far over the limit", 40, 120, 0, true},
		{"a while ago", 40, 120, 3 * quota.Second, false},
		{"a little over it", 40, 48, 0, false},
		{"the limit is too small to divide", 2, 20, 0, false},
	} {
		c := newClient(tt.limit, 1)
		c.send(600, quota.Micros(tt.perSecond), "ap", "eu")
		c.Ration(c.now, "ap")
		have := c.Rationed(c.now + tt.after)
		if slices.Contains(have, "ap") != tt.want || slices.Contains(have, "eu") {
			t.Errorf("%s: have %v", tt.reason, have)
		}
	}
}
