package report

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/scenario"
)

// Customers who stay below their limits are served, whatever their limits are, and however they use
// them over the regions. The scenarios in testdata/customers are such customers, and these are random ones. No
// request may be denied, except with sliding windows: 0.1 % for an average customer.
func TestRandomCustomersAreServed(t *testing.T) {
	many := uint64(50)
	if os.Getenv("QUORATE_LONG") != "" {
		many = 1000
	}
	for algorithm, most := range map[string]float64{"token_bucket": 0, "fixed_window": 0, "sliding_window_log": 0.001} {
		t.Run(algorithm, func(t *testing.T) {
			t.Parallel()
			sum, served := 0.0, 0
			worst, text := 0.0, ""
			for seed := range many {
				c := customer{rand.New(rand.NewPCG(seed, 0))}
				doc := c.scenario(algorithm)
				s, err := scenario.Parse("customer.yaml", doc)
				if err != nil {
					t.Fatalf("%v\n%s", err, doc)
				}
				result, err := sim.Run(s.Plan, seed)
				if err != nil {
					t.Fatal(err)
				}
				for _, v := range result.Violations {
					t.Errorf("seed %d: %s is broken: %s\n%s", seed, v.Promise, v.What, doc)
				}
				if rate := float64(result.Entries) / result.SimSeconds; rate > 6 {
					t.Errorf("seed %d: %.3g log entries a second for one customer, so leases may change for ever\n%s", seed, rate, doc)
				}
				k := result.Keys[0]
				if k.Denied > k.WrongDenials || k.Offered == 0 {
					continue // some are denied rightly
				}
				part := float64(k.WrongDenials) / float64(k.Offered)
				served, sum = served+1, sum+part
				if part > worst {
					worst, text = part, doc
				}
			}
			if served < int(many)/2 {
				t.Errorf("only %d of %d stay below their limits", served, many)
			}
			mean := sum / float64(served)
			t.Logf("%s: of the requests of %d customers %.2g %% are denied, and %.2g %% of the unluckiest one's", algorithm, served, 100*mean, 100*worst)
			if mean > most {
				file := filepath.Join(t.ArtifactDir(), "customer.yaml")
				t.Errorf("that is too much; the worst is %s: %v", file, os.WriteFile(file, []byte(text), 0o600))
			}
		})
	}
}

// When a customer has stopped, his leases come to rest. Each log entry costs three disks a write.
func TestLeasesComeToRest(t *testing.T) {
	for name, doc := range map[string]string{
		"after minutes, when the leases end": `
limit: {rate: 100, unit: hour, burst: 50}
regions: [ap, eu, us]
load: [{region: eu, burst: {requests: 80, at: 2s, for: 10s}}]
duration: 20m
`,
		"in one region, while another one is used": `
limit: {rate: 30, unit: minute}
regions: [ap, eu, sa, us, za]
load:
  - {region: sa, burst: {requests: 15, at: 3s, for: 500ms}}
  - {region: sa, burst: {requests: 15, at: 1m3s, for: 500ms}}
  - {region: us, burst: {requests: 15, at: 2m3s, for: 500ms}}
duration: 3m
`,
	} {
		s, err := scenario.Parse("rest.yaml", doc+"network: {delay: 20ms}\nlog: {commit: 10ms}\n")
		if err != nil {
			t.Fatal(err)
		}
		result, err := sim.Run(s.Plan, 1)
		if err != nil {
			t.Fatal(err)
		}
		if rate := float64(result.Entries) / result.SimSeconds; rate > 1.5 { // one a second is for the clock
			t.Errorf("%s: have %.3g log entries a second", name, rate)
		}
	}
}

// customer draws what a customer does.
type customer struct{ *rand.Rand }

// scenario describes a customer who uses 30 to 85 % of his limit: steadily in some regions, or in one region after
// another, or in bursts, each in any region.
func (c customer) scenario(algorithm string) string {
	limit := pick(c, []struct {
		rate int
		unit string
		per  time.Duration
	}{
		{5, "minute", time.Minute}, {10, "minute", time.Minute}, {60, "minute", time.Minute}, {100, "minute", time.Minute},
		{1000, "minute", time.Minute}, {100, "hour", time.Hour}, {5000, "hour", time.Hour}, {100, "day", 24 * time.Hour},
		{10_000, "day", 24 * time.Hour},
	})
	regions := []string{"ap", "eu", "sa", "us", "za"}[:pick(c, []int{2, 3, 5})]
	length := min(3*limit.per, 20*time.Minute)
	used := pick(c, []float64{0.3, 0.5, 0.7, 0.85}) * float64(limit.rate)

	var load []string
	add := func(format string, args ...any) { load = append(load, fmt.Sprintf("  - {"+format+"}\n", args...)) }
	switch c.IntN(3) {
	case 0:
		for _, i := range c.Perm(len(regions))[:1+c.IntN(len(regions))] {
			add("region: %s, steady: %d/%s", regions[i], max(1, int(used)/len(regions)), limit.unit)
		}
	case 1:
		stays := 2 + c.IntN(3)
		each := length / time.Duration(stays)
		for i := range stays {
			n := int(used * each.Seconds() / limit.per.Seconds())
			add("region: %s, burst: {requests: %d, at: %v, for: %v}", pick(c, regions), max(1, n), time.Duration(i)*each, each-time.Second)
		}
	default:
		n := max(1, int(used*pick(c, []float64{0.1, 0.4, 0.8})))
		pause := time.Duration(float64(limit.per) * float64(n) / used)
		lasts := min(pause/2, max(pick(c, []time.Duration{100 * time.Millisecond, time.Second, 10 * time.Second}), time.Duration(n)*time.Millisecond))
		for at := time.Duration(c.Int64N(int64(pause))); at+lasts < length && len(load) < 40; at += pause {
			add("region: %s, burst: {requests: %d, at: %v, for: %v}", pick(c, regions), n, at.Round(time.Millisecond), lasts.Round(time.Millisecond))
		}
	}
	if len(load) == 0 {
		add("region: %s, steady: 1/%s", regions[0], limit.unit)
	}
	return fmt.Sprintf("name: a customer below his limit\nlimit: {rate: %d, unit: %s, algorithm: %s}\nregions: [%s]\nnetwork: {delay: %dms}\nlog: {commit: 10ms}\nprefetch: true\nload:\n%sduration: %v\n",
		limit.rate, limit.unit, algorithm, strings.Join(regions, ", "), pick(c, []int{5, 20, 75}), strings.Join(load, ""), length+5*time.Second)
}

func pick[T any](c customer, from []T) T { return from[c.IntN(len(from))] }
