package sim

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/plan"
)

// A player admits a whole limit at once from its first request on, also of a limit whose refill takes
// a day, and finds fixed windows by the time of the requests.
func TestPlayer(t *testing.T) {
	const midnight = 1_765_756_800 * quota.Second
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		p, err := NewPlayer(plan.Plan{
			Regions: []plan.Region{{Name: "eu", Weight: 1, Agents: 1}, {Name: "us", Weight: 1, Agents: 1}},
			Rules: []quota.Source{{Name: "a.yaml", Text: fmt.Sprintf(
				"domain: a\ndescriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 60, quota: {algorithm: %s, standing_share: 0.5}}}]", algorithm)}},
		}, midnight-100*quota.Second)
		if err != nil {
			t.Fatal(err)
		}
		admitted := 0
		ask := func(at quota.Micros) {
			req := enforce.Request{Domain: "a", Descriptors: []enforce.Descriptor{{Entries: []rules.Entry{{Key: "user", Value: "ann"}}}}}
			p.Request(at, int(at/quota.Second)%2, req, func(d enforce.Decision) {
				if !d.Over {
					admitted++
				}
			})
		}
		for i := range quota.Micros(70) {
			ask(midnight - 100*quota.Second + i*quota.Second)
		}
		if admitted < 58 || admitted > 60 {
			t.Errorf("%s: %d requests were admitted at once, want 60, or a little less", algorithm, admitted)
		}
		admitted = 0
		for i := range quota.Micros(50) {
			ask(midnight + i*quota.Second)
		}
		if err := p.Finish(); err != nil {
			t.Error(err)
		}
		if next := admitted > 40; next != (algorithm == "fixed_window") {
			t.Errorf("%s: %d of 50 requests were admitted after midnight", algorithm, admitted)
		}
	}
}
