package doctor

import (
	"slices"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestDoctorNamesAgentsAtTheWrongRedis(t *testing.T) {
	regions := []*quoratev1.Region{
		{Name: "ap", Agents: []string{"ap-1", "ap-2"}, RedisServers: map[string]string{"ap-1": "a", "ap-2": "b"}},
		{Name: "eu", Agents: []string{"eu-1", "eu-3"},
			RedisServers: map[string]string{"eu-1": "0123456789", "eu-2": "abcdef0123", "eu-3": "0123456789"}},
		{Name: "us", ForeignRedis: map[string]string{"us-1": "STAGING"}},
	}
	all := leaderChecks(Facts{Regions: &quoratev1.ListRegionsResponse{Regions: regions}})
	for _, want := range []string{
		"the agents of ap use 2 Redis servers (ap-1 at a; ap-2 at b), and lose usage; " +
			"the agents of eu use 2 Redis servers (eu-1, eu-3 at 01234567; eu-2 at abcdef01), " +
			"and lose the usage of eu-2, whose Redis does not have the region's session",
		"in us, the Redis used by us-1 belongs to another cluster, STAGING",
	} {
		if !slices.ContainsFunc(all, func(c check) bool { return !c.OK && c.Found == want }) {
			t.Errorf("want %q, have %+v", want, all)
		}
	}
}

func TestPersistenceIsAWarningForStrictLimitsAndBudgets(t *testing.T) {
	const warning = "persistence true Redis in ap has appendonly off, so even with a replica, a restart "
	for limit, want := range map[string]string{
		monthly:   warning + "loses the usage of budgets",
		perMinute: warning + "empties strict limits",
		perMinute + ", quota: {enforcement: strict}":      warning + "empties strict limits",
		perMinute + ", quota: {enforcement: local_first}": "",
		"unlimited: true": "",
	} {
		f := threeRegions(limit)
		wantCheck(t, f, "persistence", "")
		for _, r := range f.Regions.GetRegions() {
			r.NoPersistence = r.GetName() == "ap"
		}
		wantCheck(t, f, "persistence", want)
	}
}
