package doctor

import "testing"

func TestEvictionConcernsBillingOnlyWithBudgets(t *testing.T) {
	for limit, want := range map[string]string{perMinute: "admit too much. Set", monthly: "before they are billed"} {
		f := threeRegions(limit)
		f.Regions.GetRegions()[0].Eviction = "allkeys-lru"
		wantCheck(t, f, "eviction", want)
	}
}
