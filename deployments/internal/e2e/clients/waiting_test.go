//go:build clients

package clients

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/client"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// waitingLimits are by their keys.
var waitingLimits = map[string]string{
	"bucket":            "unit: second, requests_per_unit: 1",
	"leaky":             "unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket}",
	"window":            "unit: second, requests_per_unit: 1, quota: {algorithm: sliding_window_log}",
	"bucket_local":      "unit: second, requests_per_unit: 1, quota: {enforcement: local_first}",
	"window_per_region": "unit: second, requests_per_unit: 1, quota: {" + slidingPerRegion + "}",
	"by_the_minute":     "unit: minute, requests_per_unit: 60, quota: {burst: 1}",
	"tokens":            "unit: minute, requests_per_unit: 6000",
	"tokens_local":      "unit: minute, requests_per_unit: 6000, quota: {enforcement: local_first}",
	"tokens_per_region": "unit: minute, requests_per_unit: 6000, quota: {enforcement: per_region}",
	"slow":              "unit: minute, requests_per_unit: 15, quota: {burst: 1}",
	"shaped":            "unit: minute, requests_per_unit: 15, quota: {algorithm: leaky_bucket, shape: true, burst: 40}",
}

const slidingPerRegion = "algorithm: sliding_window_log, enforcement: per_region"

// isKnown reports whether the binaries know the limit of a key.
func isKnown(key string) bool {
	return *harness.Release == "" || !strings.Contains(waitingLimits[key], "enforcement")
}

// TestWaiting has two agents in each region. us has one Redis, and eu a Redis Cluster.
func TestWaiting(t *testing.T) {
	t.Parallel()
	rules := "domain: tests\ndescriptors:\n"
	for key, limit := range waitingLimits {
		if isKnown(key) {
			rules += fmt.Sprintf("- {key: %s, rate_limit: {%s}}\n", key, limit)
		}
	}
	cluster := startFarCluster(t, rules)
	stores := map[string]string{"us": redistest.Run(t).URL(), "eu": redistest.RunCluster(t, 2, false).URL()}
	agents := map[string][]string{}
	for region, redis := range stores {
		for range 2 {
			agent, _ := cluster.startAgent(t, region, redis)
			agents[region] = append(agents[region], agent)
		}
	}
	us, eu := agents["us"], agents["eu"]
	for _, agent := range slices.Concat(us, eu) {
		harness.AwaitReady(t, agent)
	}

	// These mostly wait, so more of them run at once than t.Parallel would allow.
	var tests sync.WaitGroup
	defer tests.Wait()
	beside := func(name, key string, test func(t *testing.T, key string)) {
		if isKnown(key) {
			tests.Go(func() { t.Run(name+"/"+key, func(t *testing.T) { test(t, key) }) })
		}
	}
	for region, both := range agents {
		for _, key := range []string{"bucket", "leaky", "window", "bucket_local", "window_per_region"} {
			beside("eight/"+region, key, func(t *testing.T, key string) { testEightCallers(t, key, both[0]) })
		}
		for _, key := range []string{"tokens", "tokens_local", "tokens_per_region"} {
			beside("costly/"+region, key, func(t *testing.T, key string) { testCostlyCall(t, key, both[0], both[1]) })
		}
	}
	for _, key := range []string{"bucket", "by_the_minute"} {
		beside("regions", key, func(t *testing.T, key string) { testRegionsTakeTurns(t, key, us[0], eu[0]) })
	}
	beside("leaving", "slow", func(t *testing.T, key string) { testLeavingFreesPlaces(t, key, us[0]) })
	beside("leaving", "shaped", func(t *testing.T, key string) { testLeavingKeepsShapedTurns(t, key, us[0]) })
	beside("library", "window", func(t *testing.T, key string) {
		testEightInTheLibrary(t, key, regional.Config{
			Region: "us", Coordinators: []string{cluster.link.Addr()}, Redis: stores["us"], RedisTimeout: 10 * time.Second,
		})
	})
}

// worker asks one agent for a key of its test.
type worker struct {
	t       *testing.T
	client  *client.Client
	request client.Request
}

func newWorker(t *testing.T, agent, key string, hits uint64) worker {
	t.Helper()
	c, err := client.New(client.Config{
		URL: agent, Domain: "tests", OnFailure: client.Deny, Token: token, Timeout: time.Minute,
	})
	must(t, err)
	return worker{t, c, client.Request{Descriptors: []client.Descriptor{{key: t.Name()}}, Hits: &hits}}
}

// wait reports whether the worker has got a turn.
func (w worker) wait(ctx context.Context, most time.Duration) bool {
	d, err := w.client.Wait(ctx, w.request, most)
	if err != nil && ctx.Err() == nil {
		w.t.Error(err)
	}
	return d.Allowed
}

// work lets two such workers wait for turn after turn until the test ends, and returns their count.
func (w worker) work() *atomic.Int64 {
	var turns atomic.Int64
	var workers sync.WaitGroup
	w.t.Cleanup(workers.Wait)
	for range 2 {
		workers.Go(func() {
			for w.wait(w.t.Context(), time.Hour) {
				turns.Add(1)
			}
		})
	}
	return &turns
}

// askOnce sends one request, where a client would ask again.
func askOnce(t *testing.T, agent, key, more string) harness.Response {
	t.Helper()
	return harness.Get(t, agent+"/v1/check?domain=tests&"+key+"="+t.Name()+more)
}

func testEightCallers(t *testing.T, key, agent string) {
	began := time.Now()
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			if r := askOnce(t, agent, key, "&wait=20s"); r.Status != http.StatusOK {
				t.Errorf("after %v: have %+v", time.Since(began), r)
			}
		})
	}
	callers.Wait()
	if took := time.Since(began); took < 6*time.Second {
		t.Errorf("eight turns at 1 a second took %v", took)
	}
}

func testEightInTheLibrary(t *testing.T, key string, config regional.Config) {
	if *harness.Release != "" {
		t.Skip("the library is that of this checkout")
	}
	agent, err := regional.Open(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { must(t, agent.Close()) })
	limiter, err := agent.Limiter("tests", regional.Entry{Key: key, Value: t.Name()})
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			if err := limiter.Wait(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()
}

func testRegionsTakeTurns(t *testing.T, key, us, eu string) {
	began := time.Now()
	inUS := newWorker(t, us, key, 1).work()
	inEU := newWorker(t, eu, key, 1).work()
	must(t, harness.Retry(func() error {
		if inUS.Load()+inEU.Load() < 40 {
			return fmt.Errorf("us has %d turns, and eu %d", inUS.Load(), inEU.Load())
		}
		return nil
	}))
	t.Logf("after %v, us has %d turns, and eu %d", time.Since(began), inUS.Load(), inEU.Load())
	if min(inUS.Load(), inEU.Load()) < 10 {
		t.Fatal("want at least 10 for each")
	}
	harness.Await(t, "the limit is used", func() error { // if the machine has stalled, the use needs longer to show
		if turns := inUS.Load() + inEU.Load(); float64(turns) <= 0.9*time.Since(began).Seconds() {
			return fmt.Errorf("%d turns in %v", turns, time.Since(began))
		}
		return nil
	})
}

// In one queue, a call of 1,000 waits behind two of 100, and so until the limit has given 1,200. In twice that time, it
// gives enough for 14 cheap calls besides.
func testCostlyCall(t *testing.T, key, agent, other string) {
	cheap := newWorker(t, agent, key, 100).work()
	must(t, harness.Retry(func() error {
		if cheap.Load() < 62 {
			return fmt.Errorf("%d calls have not spent the burst", cheap.Load())
		}
		return nil
	}))
	costly := newWorker(t, other, key, 1000)
	for range 2 {
		began, before := time.Now(), cheap.Load()
		allowed := costly.wait(t.Context(), time.Minute)
		meanwhile := cheap.Load() - before
		t.Logf("the costly call has waited for %v and %d cheap ones", time.Since(began), meanwhile)
		if !allowed || meanwhile > 14 {
			t.Fatalf("want a turn after at most 14; allowed: %v", allowed)
		}
	}
	if cheap.Load() == 62 {
		t.Error("the cheap calls have got no turn")
	}
}

// waitAndLeave lets eight callers wait. Those who have no turn after 3 seconds leave.
func waitAndLeave(t *testing.T, key, agent string) {
	t.Helper()
	ctx, leave := context.WithCancel(t.Context())
	time.AfterFunc(3*time.Second, leave)
	w := newWorker(t, agent, key, 1)
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() { w.wait(ctx, time.Minute) })
	}
	callers.Wait()
}

// The limit gives a turn every 4 seconds, so the places of seven callers are worth 28.
func testLeavingFreesPlaces(t *testing.T, key, agent string) {
	waitAndLeave(t, key, agent)
	if !newWorker(t, agent, key, 1).wait(t.Context(), 15*time.Second) {
		t.Error("the next caller waits for those who have left")
	}
}

// docs/reference/rule-keys.md says why a shaped limit is different.
func testLeavingKeepsShapedTurns(t *testing.T, key, agent string) {
	began := time.Now()
	waitAndLeave(t, key, agent)
	r := askOnce(t, agent, key, "")
	delay, _ := strconv.Atoi(r.Header.Get("X-RateLimit-Delay-Ms"))
	if turn := time.Since(began) + time.Duration(delay)*time.Millisecond; turn < 15*time.Second {
		t.Errorf("the next turn is %v after the first, and so that of another caller: %+v", turn, r)
	}
}
