package fasttime

import (
	"context"
	"testing"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// doctor fails if a region reports more than a quarter as uncounted. Here all traffic is around the election.
func TestAnElectionUnderLightTrafficLeavesNothingUncounted(t *testing.T) {
	t.Parallel()
	for _, gap := range []time.Duration{50 * time.Millisecond, 700 * time.Millisecond} {
		runVisitors(t, 3, visitorRules("local_first", tenPerMinute), func(w *world, names []string) {
			visitor := 0
			visit := func(int) {
				visitor++
				w.wantVisits("around the election", 1, 1, names[visitor%len(names)], visitor)
			}
			every(gap, 3*time.Second, visit)
			crashed := w.leader()
			crashedAt := time.Now()
			w.kill(crashed)
			every(gap, 4*time.Second, visit)
			w.start(crashed)
			time.Sleep(time.Until(crashedAt.Add(30 * time.Second)))

			list := func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.ListRegionsResponse, error) {
				return c.ListRegions(ctx, &quoratev1.ListRegionsRequest{})
			}
			for _, r := range askLeader(w, list).GetRegions() {
				if r.GetUncountedPpm() > 0 || len(r.GetAgents()) == 0 {
					t.Errorf("with a request every %s: have %v", gap, r)
				}
			}
		})
	}
}
