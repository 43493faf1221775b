package world

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// client is one user of the regions us and eu, who sends one request after the other.
type client struct{ w *World }

// newClient starts a cluster that is near: "sliding 3" and "bucket 3" are limits by the minute.
func newClient(t *testing.T, limit string) *client {
	algorithm, n, _ := strings.Cut(limit, " ")
	algorithm = map[string]string{"sliding": "sliding_window_log", "bucket": "token_bucket"}[algorithm]
	p := Plan{
		Rules: []quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(`domain: shop
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: %s, quota: {algorithm: %s}}
`, n, algorithm)}},
		Keys:     []Key{{Domain: "shop", Entries: []rules.Entry{{Key: "user", Value: "ann"}}}},
		Regions:  []Region{{Name: "us", Weight: 1, Agents: 1}, {Name: "eu", Weight: 1, Agents: 1}},
		Prefetch: true, Duration: quota.Second,
	}
	p.Faults.Network.Delay, p.Faults.Log.Commit = 500, 1000
	w, err := newWorld(p, 1)
	if err != nil {
		t.Fatal(err)
	}
	c := &client{w}
	c.wait(10 * time.Second) // for sessions and rules
	return c
}

func (c *client) wait(d time.Duration) { c.w.loop.Run(c.w.loop.Now() + quota.MicrosOf(d)) }

// ask sends a request to a region and waits for the answer.
func (c *client) ask(region string) (d enforce.Decision) { return c.askFor(region, 1) }

// askFor is ask with a cost, as Envoy does it: a cost of 0 looks.
func (c *client) askFor(region string, hits uint64) (d enforce.Decision) {
	k, answered := &c.w.keys[0].Key, false
	req := enforce.Request{Domain: k.Domain, FromEnvoy: true}
	req.Descriptors = []enforce.Descriptor{{Entries: k.Entries, Hits: &hits}}
	c.w.region(region).agents[0].decide(req, func(got enforce.Decision, _ bool) { d, answered = got, true })
	for c.wait(10 * time.Millisecond); !answered; {
		c.wait(10 * time.Millisecond)
	}
	return d
}

// A client that comes back when it is told to is admitted then, in whichever region the limit was used up.
func TestRetryAfterIsTrue(t *testing.T) {
	const second = time.Second
	for _, tt := range []struct {
		limit  string
		spends string        // the regions that admit the first requests
		pause  time.Duration // between them
		asks   string        // the region that is asked then
		least  time.Duration // when one central limiter would admit it, counted from the first request
	}{
		{"sliding 3", "us us us", 0, "eu", 60 * second},
		{"sliding 3", "us us us", 10 * second, "eu", 60 * second},
		{"sliding 3", "us us eu", 0, "us", 60 * second},
		{"sliding 5", "us us us us us", 0, "eu", 60 * second},
		{"sliding 5", "us us us us us", 10 * second, "eu", 60 * second},
		{"sliding 2", "us eu", 20 * second, "us", 60 * second},
		{"bucket 3", "us us us", 0, "eu", 20 * second},
		{"bucket 3", "us us eu", 0, "us", 20 * second},
		{"bucket 5", "us us us us us", 0, "eu", 12 * second},
	} {
		name := fmt.Sprintf("%s: %s, %v apart, then %s", tt.limit, tt.spends, tt.pause, tt.asks)
		c := newClient(t, tt.limit)
		began := c.w.loop.Now()
		for i, region := range strings.Fields(tt.spends) {
			if i > 0 {
				c.wait(tt.pause)
			}
			if d := c.ask(region); d.Over {
				t.Errorf("%s: request %d is denied: %+v", name, i+1, d.Statuses)
			}
		}
		d, denials := c.ask(tt.asks), 0
		for ; d.Over && denials < 10; denials++ {
			c.wait((d.Retry + second - 1).Truncate(second)) // as in the header
			d = c.ask(tt.asks)
		}
		if at := (c.w.loop.Now() - began).Duration(); denials != 1 || at < tt.least || at > tt.least+2*second {
			t.Errorf("%s: admitted after %d denials and %v, want 1 and %v", name, denials, at, tt.least)
		}
	}
}

// A client that makes as many requests as a small limit allows is admitted each time, in every region.
func TestEachTokenOfASmallLimitAdmitsARequestAnywhere(t *testing.T) {
	for _, algorithm := range []string{"bucket", "sliding"} {
		for n := 2; n <= 5; n++ {
			for _, pause := range []time.Duration{20 * time.Millisecond, time.Second} {
				for bits := range 1 << n {
					c, path := newClient(t, fmt.Sprint(algorithm, " ", n)), ""
					for i := range n {
						region := []string{"us", "eu"}[bits>>i&1]
						path += " " + region
						if d := c.ask(region); d.Over {
							t.Errorf("%s %d,%s, %v apart: the last one is denied: %+v", algorithm, n, path, pause, d.Statuses)
						}
						c.wait(pause)
					}
				}
			}
		}
	}
}

// A region whose part of the limit went to another one, for a large cost that was known afterwards, still admits what
// looks for the rest.
func TestALookFindsWhatALargeChargeLeftElsewhere(t *testing.T) {
	for _, charge := range []uint64{300, 600, 900} {
		for _, pause := range []time.Duration{0, 20 * time.Millisecond, time.Second} {
			c := newClient(t, "bucket 1000")
			c.askFor("us", 0)
			c.askFor("us", charge)
			c.wait(pause)
			if d := c.askFor("eu", 0); d.Over {
				t.Errorf("%d of 1000 were charged, and %v later a look is denied: %+v", charge, pause, d.Statuses)
			}
		}
	}
}
