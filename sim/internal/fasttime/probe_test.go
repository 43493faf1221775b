package fasttime

import (
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// This is a cost of local_first that docs/reference/rule-keys.md names.
func TestAProbeOfALocalFirstRateLimitKnowsOnlyItsRegion(t *testing.T) {
	t.Parallel()
	runVisitors(t, 3, visitorRules("local_first", tenPerHour), func(w *world, _ []string) {
		w.wantVisits("at first", 6, 6, "eu", "a")
		probe := descriptor("ip", "a")
		probe.Hits = new(uint64)
		req := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{probe}}
		every(3*time.Second, 9*time.Second, func(int) {
			for region, want := range map[string]int{"eu": 4, "us": 10} {
				d, err := w.regions[region].agents[0].Decide(w.t.Context(), req)
				if err != nil || int(d.Statuses[0].Remaining) != want {
					t.Errorf("%s: have %+v, %v, want %d remaining", region, d, err, want)
				}
			}
		})
	})
}
