package fasttime

import (
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"
)

// centralCounterRules returns the recipe of docs/partner.md#a-central-counter-for-small-limits as a rule document.
func centralCounterRules(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/partner.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## A central counter for small limits\n")
	_, block, found := strings.Cut(section, "```yaml\n")
	if !found {
		t.Fatal("the page has no recipe for a central counter")
	}
	block, _, _ = strings.Cut(block, "```")
	return "domain: api\ndescriptors:\n" + block
}

// The region with all the weight decides every request as one token bucket would, and never waits for the leader.
func TestTheCentralCounterRecipeDecidesLikeOneBucket(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromEU, centralCounterRules(t), func(w *world) {
		w.wantCentralDecisions("with coordinators")
		for _, n := range w.nodes {
			w.kill(n)
		}
		time.Sleep(20 * time.Second) // any lease has expired, and the bucket is full
		w.wantCentralDecisions("without coordinators")
	})
}

// wantCentralDecisions sends about 5 requests a second to us, and compares each decision with that of a full bucket.
func (w *world) wantCentralDecisions(when string) {
	w.t.Helper()
	const token, burst = 200 * ms, time.Second // as refill time, at 5 a second
	random := rand.New(rand.NewPCG(1, 2))
	c := &callers{w: w, patience: time.Second}
	level := burst
	wantDenied := 0
	for i := range 200 {
		if level >= token {
			level -= token
		} else {
			wantDenied++
		}
		c.send("us", descriptor("geocoder", "acme"))
		c.open.Wait()
		if c.denied != wantDenied || c.longest > 0 {
			w.t.Fatalf("%s, request %d: %d are denied, want %d; longest wait %v", when, i, c.denied, wantDenied, c.longest)
		}
		gap := time.Duration(random.ExpFloat64() * float64(token)).Truncate(ms)
		time.Sleep(gap)
		level = min(level+gap, burst)
	}
	if wantDenied == 0 {
		w.t.Errorf("%s: the load never reached the limit", when)
	}
}
