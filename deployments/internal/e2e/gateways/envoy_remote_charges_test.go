//go:build gateways

package gateways

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Each of two regions holds 3 of a user's 12 requests, and the pool holds 6. It takes 5 minutes to refill one.
const (
	dividedLimit = 12
	dividedRules = `domain: api
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 12, quota: {standing_share: 0.5}}}
`
)

// A user spends their whole limit at once in one region, so the other region and the pool must pay. The region on a
// Redis Cluster first asks, and then pays.
func TestGatewayEnvoyMakesRemoteCharges(t *testing.T) {
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us", "eu"}, Rules: []string{dividedRules}})
	us := startEnvoyRegion(t, c, "us", redistest.RunCluster(t, 2, false).URL())
	eu := startEnvoyRegion(t, c, "eu", redistest.Run(t).URL())

	users := 0
	for _, pair := range [][2]envoyRegion{{us, eu}, {eu, us}} {
		home, other := pair[0], pair[1]
		// On a busy machine, a payment can expire or a lease can come first. Then the next user tries.
		harness.Await(t, "remote charges serve a page in "+home.name, func() error {
			users++
			return spendWholeLimit(t, fmt.Sprint("user-", users), home, other)
		})
	}
}

// spendWholeLimit ends the test if the limit is exceeded. It returns an error unless all of it was admitted at home,
// with remote charges of both agents, of which the other region has paid some and the pool the rest.
func spendWholeLimit(t *testing.T, user string, home, other envoyRegion) error {
	t.Helper()
	paidSince := home.watchCharges(t, "paid")
	paidByOtherSince := other.watchCharges(t, "paid_for_other")
	page, _ := home.sendAtOnce(t, user, dividedLimit)
	paid, paidByOther := paidSince(), paidByOtherSince()
	byRegion := paidByOther[0] + paidByOther[1]
	byPool := paid[0] + paid[1] - byRegion

	// A payer that has kept its tokens would admit these.
	laterThere, deniedThere := other.sendAtOnce(t, user, dividedLimit)
	laterHere, deniedHere := home.sendAtOnce(t, user, dividedLimit)
	later, denied := laterThere+laterHere, deniedThere+deniedHere

	result := fmt.Sprintf("%s in %s: %d admitted, with %v payments by agent, %d from %s and %d from the pool; "+
		"then %d admitted and %d denied", user, home.name, page, paid, byRegion, other.name, byPool, later, denied)
	t.Log(result)
	if page+later > dividedLimit {
		t.Fatalf("the limit of %d is exceeded", dividedLimit)
	}
	if page < dividedLimit || denied < 2*dividedLimit || min(paid[0], paid[1], byRegion, byPool) <= 0 {
		return fmt.Errorf("have %s", result)
	}
	return nil
}

// envoyRegion is an Envoy that asks two agents in turn.
type envoyRegion struct {
	name, url string
	agents    [2]*harness.Agent
}

func startEnvoyRegion(t *testing.T, c *harness.Cluster, name, redisURL string) envoyRegion {
	t.Helper()
	r := envoyRegion{name: name}
	link := harness.Link(t, c.Endpoints, 80*time.Millisecond)
	for i := range r.agents {
		r.agents[i] = c.StartAgent(t, fmt.Sprint(name, "-", i+1), redisURL, link.Addr(), harness.PatientRedis)
	}
	for _, a := range r.agents {
		harness.AwaitReady(t, a.URL())
	}
	envoy := samples[0]
	envoy.edit = append([]string{
		agentEndpoints, agentEndpoints + secondAgent,
		"failure_mode_deny: false", "failure_mode_deny: true", // so that only an agent admits
	}, envoy.edit...)
	app := application(t, func(http.ResponseWriter, *http.Request) {})
	r.url = envoy.start(t, r.agents[0].GRPCAddr, r.agents[1].GRPCAddr, app)
	return r
}

// sendAtOnce sends n concurrent requests of a user through Envoy.
func (r envoyRegion) sendAtOnce(t *testing.T, user string, n int) (admitted, denied int) {
	t.Helper()
	var ok, tooMany atomic.Int64
	var requests sync.WaitGroup
	for range n {
		requests.Go(func() {
			switch harness.Get(t, r.url, "X-User", user).Status {
			case http.StatusOK:
				ok.Add(1)
			case http.StatusTooManyRequests:
				tooMany.Add(1)
			}
		})
	}
	requests.Wait()
	return int(ok.Load()), int(tooMany.Load())
}

// watchCharges returns a function that counts each agent's remote charges with an outcome, from now on.
func (r envoyRegion) watchCharges(t *testing.T, outcome string) func() [2]int {
	t.Helper()
	series := regexp.MustCompile(`quorate_remote_charges_total\{outcome="` + outcome + `"\} (\d+)`)
	read := func(agent int) int {
		found := series.FindStringSubmatch(harness.Get(t, "http://"+r.agents[agent].AdminAddr+"/metrics").Body)
		if found == nil {
			t.Fatalf("the metrics of %s lack %s", r.name, series)
		}
		n, err := strconv.Atoi(found[1])
		harness.Must(t, err)
		return n
	}
	before := [2]int{read(0), read(1)}
	return func() [2]int { return [2]int{read(0) - before[0], read(1) - before[1]} }
}
