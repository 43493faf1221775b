package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// regionState is a region's state as seen by the leader.
type regionState int

const (
	connected regionState = iota
	drained
	unbooked // removed, but may have unreported usage
	withoutRedis
	unheard // has not synced with a newly elected leader yet
	unreachable
)

func stateOf(r *quoratev1.Region) regionState {
	switch {
	case r.GetDraining() && r.GetNotDrained() == "":
		return drained
	case health.AwaitsBooking(r):
		return unbooked
	case r.GetWithoutRedis():
		return withoutRedis
	case r.GetSession() != 0 && r.GetHeardUs() < 0:
		return unheard
	case r.GetSession() == 0 || r.GetSilent() || len(r.GetAgents()) == 0:
		return unreachable
	}
	return connected
}

func checkRegions(regions []*quoratev1.Region) check {
	if len(regions) == 0 {
		return result("regions", "", []string{"there are no regions"}, "Add them: quoratectl regions add NAME")
	}
	var unavailable, unknown []string
	for _, r := range regions {
		switch stateOf(r) {
		case connected, drained:
		case unbooked:
			unavailable = append(unavailable, r.GetName()+" was removed, and may have unreported usage")
		case withoutRedis:
			unavailable = append(unavailable, whyWithoutRedis(r))
		case unheard:
			unknown = append(unknown, r.GetName()+" has not reported yet, because the leader is new")
		case unreachable:
			unavailable = append(unavailable, r.GetName()+" has no connected agent")
		}
	}
	if len(unavailable) == 0 {
		return result("regions", show.Plural(len(regions), "region"), unknown, "Retry in 15 seconds")
	}
	advice := "Check the logs of its agents, and its Redis"
	if slices.ContainsFunc(regions, neverConnected) {
		advice = "Start quorate-agent there. If it is running, check its log and its Redis"
	}
	return result("regions", "", append(unavailable, unknown...), advice)
}

func whyWithoutRedis(r *quoratev1.Region) string {
	if len(r.GetFencedAgents()) == 0 {
		return "agents of " + r.GetName() + " cannot reach its Redis"
	}
	return fmt.Sprintf("agents of %s are fenced (%s), because its other agents use another Redis: "+
		"stop them, or point all at one primary", r.GetName(), strings.Join(r.GetFencedAgents(), ", "))
}

// neverConnected reports whether no agent has ever served a region, as in a new cluster.
func neverConnected(r *quoratev1.Region) bool {
	return r.GetConfigConfirmed() == 0 && stateOf(r) == unreachable
}

// checkAgents reports agents that connect but are rejected, grouped by region and reason, and a cluster without agents.
func checkAgents(a *quoratev1.ListRegionsResponse) check {
	agents := 0
	var byRegion []string
	for _, r := range a.GetRegions() {
		agents += len(r.GetAgents())
		if !r.GetRemoved() || len(r.GetAgents()) > 0 {
			byRegion = append(byRegion, fmt.Sprint(r.GetName(), " ", len(r.GetAgents())))
		}
	}
	var problems []string
	all := a.GetRefused()
	for len(all) > 0 {
		first := all[0]
		var names []string
		all = slices.DeleteFunc(all, func(r *quoratev1.RefusedAgent) bool {
			same := r.GetRegion() == first.GetRegion() && r.GetReason() == first.GetReason()
			if same {
				names = append(names, r.GetAgent())
			}
			return same
		})
		problems = append(problems, fmt.Sprintf("the coordinators refuse %s of region %s: %s",
			strings.Join(names, ", "), first.GetRegion(), first.GetReason()))
	}
	if agents == 0 && len(problems) == 0 {
		return checkNoAgents(a.GetRegions())
	}
	found := fmt.Sprintf("%s (%s)", show.Plural(agents, "agent"), strings.Join(byRegion, ", "))
	return result("agents", found, problems, "Stop any agents that are no longer needed")
}

// checkNoAgents is checkAgents if the leader lists none. Some may be running all the same.
func checkNoAgents(regions []*quoratev1.Region) check {
	for _, r := range regions {
		switch stateOf(r) {
		case unheard:
			return result("agents", "", []string{"none has reported yet, because the leader is new"}, "Retry in 15 seconds")
		case withoutRedis:
			return result("agents", "", []string{"no connected agent can reach its Redis"}, "Check the agents' logs")
		default:
		}
	}
	return result("agents", "", []string{"no agent is connected"},
		"Agents enforce the limits, so each region needs at least one")
}
