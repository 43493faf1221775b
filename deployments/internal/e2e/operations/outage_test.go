package operations

import (
	"fmt"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/check"
)

// greedyClient asks for more than their limit, and keeps the times of what they get.
type greedyClient struct {
	query string
	hits  uint64
	limit quota.Capacity
	// share is the standing burst of a region.
	share quota.Tokens

	mu       sync.Mutex
	admitted []check.Admission
}

func (c *greedyClient) ask(agent *harness.Agent, began time.Time) {
	sent := time.Since(began)
	resp, err := http.Get(fmt.Sprint(agent.URL(), "/v1/check?domain=shop&", c.query, "&hits=", c.hits))
	if err != nil {
		return
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.admitted = append(c.admitted, check.Admission{
		Cost: quota.Whole(c.hits), Sent: quota.MicrosOf(sent), Answered: quota.MicrosOf(time.Since(began)),
	})
}

// askInTurn sends ten requests a second to some agents, until stop is closed.
func (c *greedyClient) askInTurn(agents []*harness.Agent, began time.Time, stop <-chan struct{}) {
	var open sync.WaitGroup
	defer open.Wait()
	for i := 0; ; i++ {
		select {
		case <-stop:
			return
		case <-time.After(100 * time.Millisecond):
			open.Go(func() { c.ask(agents[i%len(agents)], began) })
		}
	}
}

func bucketOf(requests uint64, per time.Duration) quota.Capacity {
	tokens := quota.Whole(requests)
	return quota.Capacity{Rate: quota.Rate{Tokens: tokens, Per: quota.MicrosOf(per)}, Burst: tokens}
}

// startThreeRegions returns the agents of us, which share a Redis, and one each of eu and ap. The leader is far.
func startThreeRegions(t *testing.T, rules, redisURL string, agents int) (us, others []*harness.Agent) {
	t.Helper()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"ap", "eu", "us"}, Rules: []string{rules}})
	leader := harness.Link(t, c.Endpoints, 80*time.Millisecond).Addr()
	for i := range agents {
		us = append(us, c.StartAgent(t, fmt.Sprint("us-", i), redisURL, leader, "--trust-query"))
	}
	for _, name := range []string{"eu-1", "ap-1"} {
		others = append(others, c.StartAgent(t, name, redistest.Run(t).URL(), leader, "--trust-query", harness.PatientRedis))
	}
	for _, a := range append(others, us...) {
		harness.AwaitReady(t, a.URL())
	}
	return us, others
}

// The Redis of a region with twelve agents hangs, and then flaps. With QUORATE_LONG, it hangs for two minutes.
func TestStrictLimitsKeepTheirBoundWhileRedisFails(t *testing.T) {
	const agents = 12
	const rules = `{domain: shop, descriptors: [
  {key: tiny, rate_limit: {unit: second, requests_per_unit: 2}},
  {key: small, rate_limit: {unit: second, requests_per_unit: 4}},
  {key: large, rate_limit: {unit: minute, requests_per_unit: 600}}]}`
	redis := redistest.Run(t)
	us, others := startThreeRegions(t, rules, redis.URL(), agents)

	clients := []*greedyClient{
		{query: "tiny=ann", hits: 1, limit: bucketOf(2, time.Second)},
		{query: "small=ann", hits: 1, limit: bucketOf(4, time.Second), share: quota.Whole(1)},
		{query: "large=ann", hits: 15, limit: bucketOf(600, time.Minute), share: quota.Whole(180)},
	}
	began, stop := time.Now(), make(chan struct{})
	var load sync.WaitGroup
	for _, client := range clients {
		load.Go(func() { client.askInTurn(us, began, stop) })
		load.Go(func() { client.askInTurn(others, began, stop) })
	}
	endLoad := sync.OnceFunc(func() {
		close(stop)
		load.Wait()
	})
	defer endLoad()

	hangs := 12 * time.Second // the region's session ends meanwhile
	if os.Getenv("QUORATE_LONG") != "" {
		hangs = 2 * time.Minute
	}
	time.Sleep(3 * time.Second)
	harness.Must(t, redis.Pause())
	time.Sleep(hangs)
	for i := range 3 { // each is beyond the one unpaid hit of its agent
		harness.Await(t, "a new client is served without Redis", func() error {
			if have := us[0].Check(t, "domain=shop&tiny=bob"); have.Status != http.StatusOK {
				return fmt.Errorf("request %d has status %d", i, have.Status)
			}
			return nil
		})
	}
	for _, down := range []time.Duration{2 * time.Second, 500 * time.Millisecond, 2 * time.Second} {
		harness.Must(t, redis.Resume())
		time.Sleep(2 * time.Second)
		harness.Must(t, redis.Pause())
		time.Sleep(down)
	}
	harness.Must(t, redis.Resume())
	time.Sleep(2 * time.Second)
	endLoad()

	for _, client := range clients {
		r := check.Audit(client.limit, 0, client.admitted)
		t.Logf("%s: %v admitted, %v too many", client.query, r.Admitted, r.Certain)
		if most := client.share + quota.Whole(agents); r.Certain > most || r.Admitted <= client.limit.Burst {
			t.Errorf("%s has got %v, %v too many; want more than one burst, and at most %v too many",
				client.query, r.Admitted, r.Certain, most)
		}
	}
}
