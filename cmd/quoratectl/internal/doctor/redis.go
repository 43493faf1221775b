package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkSplitRedis reports regions whose agents use more than one Redis server (split brain). It never reports success.
func checkSplitRedis(regions []*quoratev1.Region) []check {
	var problems []string
	for _, r := range regions {
		if servers := describeAgents(r.GetRedisServers(), "%s at %.8s"); len(servers) > 0 {
			problems = append(problems, fmt.Sprintf("the agents of %s use %d Redis servers (%s), %s",
				r.GetName(), len(servers), strings.Join(servers, "; "), lossOfSplit(r)))
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return []check{result("split", "", problems,
		"Stop any agent that runs on a copy of Redis. After a failover, stop or demote the old primary, "+
			"and check that the `redis` setting points all these agents to one server")}
}

// lossOfSplit says whose usage a split region loses: that of the stray agents, whose Redis does not have the session.
func lossOfSplit(r *quoratev1.Region) string {
	strays := slices.DeleteFunc(slices.Sorted(maps.Keys(r.GetRedisServers())), func(agent string) bool {
		return slices.Contains(r.GetAgents(), agent)
	})
	if len(strays) == 0 {
		return "and lose usage" // both servers hold the same session
	}
	return "and lose the usage of " + strings.Join(strays, ", ") + ", whose Redis does not have the region's session"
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

// checkPersistence warns of regions that keep strict limits or budgets in a Redis without appendonly, with or without
// replicas. It never reports success, because a server can hide the setting.
func checkPersistence(regions []*quoratev1.Region, inEffect *quoratev1.GetRulesResponse) []check {
	var names []string
	for _, r := range regions {
		if r.GetNoPersistence() && !r.GetRemoved() {
			names = append(names, r.GetName())
		}
	}
	var effects []string
	if rulesHaveStrictRates(inEffect, regions) {
		effects = append(effects, "empties strict limits, which then deny clients who are within them")
	}
	if rulesHaveBudgets(inEffect) {
		effects = append(effects, "loses the usage of budgets that the region has not reported yet")
	}
	if len(names) == 0 || len(effects) == 0 {
		return nil
	}
	return []check{{
		Check: "persistence", OK: true,
		Found: "Redis in " + strings.Join(names, ", ") + " has appendonly off, so even with a replica, a restart " +
			strings.Join(effects, ", and "),
		Advice: "Run CONFIG SET appendonly yes on all its servers, and add that setting to their configuration files",
	}}
}

// rulesHaveStrictRates reports whether any rate limit is strict. It is false for rules that do not parse.
func rulesHaveStrictRates(inEffect *quoratev1.GetRulesResponse, regions []*quoratev1.Region) bool {
	set, err := rules.Accepted(protoconv.ToSources(inEffect.GetSources()))
	isRateLimit := func(l strictLimit) bool { return !l.IsBudget() }
	return err == nil && slices.ContainsFunc(strictLimits(set, weightsOf(regions)), isRateLimit)
}
