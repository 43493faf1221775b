//go:build gateways

package gateways

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

const banRules = `domain: api
descriptors:
  - key: remote_address
    rate_limit:
      unit: minute
      requests_per_unit: 60
      quota: {enforcement: local_first, burst: 1, ban: {after: 3s, within: 1m, for: 1h}}
`

// banTrial is three coordinators, and three regions behind Envoy that are 240 ms away from them.
type banTrial struct {
	*harness.Cluster
	t       *testing.T
	regions []harness.Region
	envoys  []string
}

func startBanTrial(t *testing.T) *banTrial {
	names := []string{"ap", "eu", "us"}
	distant := []string{harness.Address(t), harness.Address(t), harness.Address(t)}
	b := &banTrial{t: t, Cluster: harness.StartCoordinators(t, harness.Config{
		Nodes: len(distant), Regions: names, Rules: []string{banRules},
		Flags: func(node int) []string { return []string{"--grpc-advertise", distant[node]} },
	})}
	oneWay := netproxy.Delay{Min: 120 * time.Millisecond, Max: 120 * time.Millisecond}
	for node, target := range strings.Split(b.Endpoints, ",") {
		link, err := netproxy.Listen(netproxy.Config{Listen: distant[node], Target: target, Delay: oneWay})
		harness.Must(t, err)
		t.Cleanup(link.Close)
	}
	for _, name := range names {
		redis := redistest.Run(t)
		agent := b.StartAgent(t, name+"-1", redis.URL(), strings.Join(distant, ","), harness.PatientRedis)
		b.regions = append(b.regions, harness.Region{Agent: agent, Redis: redis})
	}
	app := application(t, func(http.ResponseWriter, *http.Request) {})
	for _, r := range b.regions {
		harness.AwaitReady(t, r.URL())
		b.envoys = append(b.envoys, samples[0].start(t, r.HTTPAddr, r.GRPCAddr, app))
	}
	return b
}

// retryAfter sends a request, and returns 0 if it is admitted.
func (c client) retryAfter(url string) time.Duration {
	_, header := c.get(url)
	seconds, _ := strconv.Atoi(header.Get("Retry-After"))
	return time.Duration(seconds) * time.Second
}

// isBan tells the Retry-After of a ban from that of the rate limit.
func isBan(retryAfter time.Duration) bool { return retryAfter > 10*time.Minute }

// bannedIn sends a request to each region, and returns how many of them have a ban.
func (b *banTrial) bannedIn(c client) (regions int) {
	for _, url := range b.envoys {
		if isBan(c.retryAfter(url)) {
			regions++
		}
	}
	return regions
}

// hammerUntilBanned calls meanwhile between the requests.
func (b *banTrial) hammerUntilBanned(c client, meanwhile func()) {
	b.t.Helper()
	harness.Await(b.t, "all regions have the ban", func() error {
		meanwhile()
		if n := b.bannedIn(c); n < len(b.envoys) {
			return fmt.Errorf("%d have it", n)
		}
		return nil
	})
}

func TestGatewayEnvoyBansAnOffenderInAllRegionsThroughFailures(t *testing.T) {
	t.Parallel()
	b := startBanTrial(t)
	offender, polite, latecomer := from(t, "127.80.0.1"), from(t, "127.80.0.2"), from(t, "127.80.0.3")

	var mayRetry time.Time
	began := time.Now()
	b.hammerUntilBanned(offender, func() {
		if time.Now().After(mayRetry) {
			wait := polite.retryAfter(b.envoys[0])
			mayRetry = time.Now().Add(wait)
		}
	})
	t.Logf("with `after: 3s`, all regions have the ban %v after the first request", time.Since(began))
	firstWait := offender.retryAfter(b.envoys[0])
	listed := b.Ctl(t, "blocks")
	if !strings.Contains(listed, "127.80.0.1") || strings.Count(listed, "rule api/remote_address") != 1 {
		t.Fatalf("want only the offender, with the rule:\n%s", listed)
	}
	explained := b.Ctl(t, "explain", "--domain", "api", "remote_address=127.80.0.1")
	if !strings.Contains(explained, "is banned by the rule api/remote_address") {
		t.Errorf("want the ban and its rule:\n%s", explained)
	}

	// Without a leader and with a Redis lost, the ban and the rate limit hold, and no ban begins.
	for _, node := range b.Coordinators {
		node.Kill(t)
	}
	harness.Must(t, b.regions[0].Redis.Restart(false))
	began = time.Now()
	harness.Await(t, "another client has hammered for long enough, and is denied", func() error {
		if old, fresh := b.bannedIn(offender), b.bannedIn(latecomer); old != 3 || fresh != 0 {
			t.Fatalf("%d regions have the old ban, and %d a new one", old, fresh)
		}
		if time.Since(began) < 5*time.Second || latecomer.retryAfter(b.envoys[1]) == 0 {
			return errors.New("not yet")
		}
		return nil
	})

	// A region that has lost everything gets the same ban from the next leader, and that leader bans too.
	b.regions[2].Kill(t)
	harness.Must(t, b.regions[2].Redis.Restart(false))
	b.regions[2].Start(t)
	for _, node := range b.Coordinators {
		node.Start(t)
	}
	b.hammerUntilBanned(latecomer, func() {})
	for _, url := range b.envoys {
		if wait := offender.retryAfter(url); !isBan(wait) || wait > firstWait-4*time.Second {
			t.Errorf("Retry-After is %v, and has not counted down from %v", wait, firstWait)
		}
	}

	b.Ctl(t, "unblock", "--domain", "api", "remote_address=127.80.0.1")
	harness.Await(t, "the offender is admitted again", func() error {
		if wait := offender.retryAfter(b.envoys[2]); wait > 0 {
			return fmt.Errorf("they are to wait %v", wait)
		}
		return nil
	})
}
