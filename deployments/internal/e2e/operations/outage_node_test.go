package operations

import (
	"fmt"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/check"
)

// One of three nodes hangs for longer than the region's session lasts. The limit is too small for a share, so the keys
// on all nodes need remote charges. With QUORATE_LONG, the node hangs for two minutes.
func TestASmallLimitServesAndHoldsWhileAClusterNodeHangs(t *testing.T) {
	const agents, greedyClients, newClients = 4, 6, 60
	const rules = `{domain: shop, descriptors: [{key: tiny, rate_limit: {unit: second, requests_per_unit: 2}}]}`
	redis := redistest.RunCluster(t, 3, false)
	for _, node := range redis.Nodes {
		_, err := node.Do("CONFIG", "SET", "cluster-require-full-coverage", "no")
		harness.Must(t, err)
	}
	us, others := startThreeRegions(t, rules, redis.URL(), agents)

	began, stop := time.Now(), make(chan struct{})
	var load sync.WaitGroup
	var clients []*greedyClient
	for i := range greedyClients {
		client := &greedyClient{query: fmt.Sprint("tiny=greedy", i), hits: 1, limit: bucketOf(2, time.Second)}
		clients = append(clients, client)
		load.Go(func() { client.askInTurn(append(others, us...), began, stop) })
	}
	endLoad := sync.OnceFunc(func() {
		close(stop)
		load.Wait()
	})
	defer endLoad()

	hangs := 12 * time.Second
	if os.Getenv("QUORATE_LONG") != "" {
		hangs = 2 * time.Minute
	}
	time.Sleep(3 * time.Second)
	harness.Must(t, redis.Nodes[2].Pause())
	time.Sleep(hangs)
	var served atomic.Int64
	var visits sync.WaitGroup
	for i := range newClients {
		visits.Go(func() {
			if us[i%agents].Check(t, fmt.Sprint("domain=shop&tiny=new", i)).Status == http.StatusOK {
				served.Add(1)
			}
		})
		time.Sleep(50 * time.Millisecond)
	}
	visits.Wait()
	harness.Must(t, redis.Nodes[2].Resume())
	time.Sleep(2 * time.Second)
	endLoad()

	// A third of the keys are on the node that hangs, and get unpaid hits. A busy machine can make a payment late.
	t.Logf("%d of %d new clients were served", served.Load(), newClients)
	if served.Load() < newClients/2 {
		t.Error("want at least half")
	}
	for _, client := range clients {
		r := check.Audit(client.limit, 0, client.admitted)
		t.Logf("%s: %v admitted, %v too many", client.query, r.Admitted, r.Certain)
		if most := quota.Whole(agents); r.Certain > most {
			t.Errorf("%s has got %v too many, want at most %v", client.query, r.Certain, most)
		}
	}
}
