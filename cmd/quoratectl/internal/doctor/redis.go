package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkSplitRedis reports regions whose agents use more than one Redis server (split brain). It never reports success.
func checkSplitRedis(regions []*quoratev1.Region) []check {
	var problems []string
	for _, r := range regions {
		if servers := describeAgents(r.GetRedisServers(), "%s at %.8s"); len(servers) > 0 {
			problems = append(problems, fmt.Sprintf("the agents of %s use %d Redis servers, and lose usage (%s)",
				r.GetName(), len(servers), strings.Join(servers, "; ")))
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return []check{result("split", "", problems,
		"Stop or demote the old primary, and check that the `redis` setting points all these agents to one server")}
}

// checkForeignRedis finds agents whose Redis another cluster has claimed.
func checkForeignRedis(regions []*quoratev1.Region) []check {
	var problems []string
	for _, r := range regions {
		for _, claim := range describeAgents(r.GetForeignRedis(), "the Redis used by %s belongs to another cluster, %s") {
			problems = append(problems, "in "+r.GetName()+", "+claim)
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return []check{result("claim", "", problems,
		"These agents are using their in-memory fallback. Give each cluster its own Redis or redis_prefix. "+
			"A claim lapses 30 seconds after the other cluster's agents have stopped")}
}

// describeAgents groups agents by value, and formats each group's names and value.
func describeAgents(values map[string]string, format string) (groups []string) {
	agents := map[string][]string{}
	for _, agent := range slices.Sorted(maps.Keys(values)) {
		agents[values[agent]] = append(agents[values[agent]], agent)
	}
	for _, value := range slices.Sorted(maps.Keys(agents)) {
		groups = append(groups, fmt.Sprintf(format, strings.Join(agents[value], ", "), value))
	}
	return groups
}

// checkPersistence warns of regions that count budgets in a Redis without appendonly. It never reports success, because
// a server can hide the setting.
func checkPersistence(regions []*quoratev1.Region, hasBudgets bool) []check {
	var names []string
	for _, r := range regions {
		if r.GetNoPersistence() {
			names = append(names, r.GetName())
		}
	}
	if !hasBudgets || len(names) == 0 {
		return nil
	}
	return []check{{
		Check: "persistence", OK: true,
		Found: "Redis in " + strings.Join(names, ", ") + " has appendonly off, so a restart loses the usage of budgets " +
			"that the region has not reported yet",
		Advice: "Run CONFIG SET appendonly yes on all its servers, and add that setting to their configuration files",
	}}
}

// checkSoleCopy warns of regions that enforce strict limits on a single Redis server with neither a replica nor
// appendonly. It never reports success, because a server can hide both.
func checkSoleCopy(regions []*quoratev1.Region, limits []strictLimit) []check {
	var names []string
	for _, r := range regions {
		if r.GetSoleCopy() && !r.GetRemoved() {
			names = append(names, r.GetName())
		}
	}
	if len(limits) == 0 || len(names) == 0 {
		return nil
	}
	return []check{{
		Check: "replica", OK: true,
		Found: "Redis in " + strings.Join(names, ", ") + " has neither a replica nor appendonly, so after a restart " +
			"strict limits start empty, and deny clients who are within their limits",
		Advice: "Add a replica, or run CONFIG SET appendonly yes and add that setting to its configuration file",
	}}
}
