package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
)

const reachAdvice = "Check the firewall, DNS and certificates, or run quoratectl on another machine"

const spaceAdvice = "Free some space, or enlarge the disk; the node then joins by itself"

func checkCoordinators(s health.Status) check {
	advice := "Start the missing nodes, or check their logs"
	switch {
	case len(s.Unreached) == len(s.Problems):
		advice = reachAdvice
	case len(s.OutOfSpace) == len(s.Problems):
		advice = spaceAdvice
	case len(s.Lagging) == len(s.Problems):
		advice = "If this persists, check the node's log and its free disk space"
	}
	summary := fmt.Sprintf("%s, %s is the leader", show.Plural(s.Voters, "voter"), s.Leader)
	return result("coordinators", summary, s.Problems, advice)
}

func checkTolerance(s health.Status) check {
	if s.FailureTolerance < 1 && s.LeaderUnreached() {
		return result("failures", "", []string{"unknown, because this machine cannot reach " + s.Leader}, reachAdvice)
	}
	var problems []string
	if s.FailureTolerance < 1 {
		problems = []string{"no coordinator can fail without losing quorum"}
	}
	advice := "Start the missing nodes, or replace them (quoratectl cluster replace), or add one (cluster add)"
	if len(s.Lagging)+len(s.OutOfSpace) > 0 {
		advice = "Do not restart a coordinator before all have caught up"
	}
	return result("failures", fmt.Sprintf("%d more may fail", s.FailureTolerance), problems, advice)
}

func checkVersions(nodes []health.Node) check {
	byVersion := map[string][]string{}
	for _, n := range nodes {
		if n.Reachable {
			byVersion[n.Version] = append(byVersion[n.Version], n.Node)
		}
	}
	var found []string
	for _, v := range slices.Sorted(maps.Keys(byVersion)) {
		found = append(found, strings.Join(byVersion[v], ", ")+": "+v)
	}
	if len(byVersion) < 2 {
		return result("versions", strings.Join(found, ""), nil, "")
	}
	return result("versions", "", found, "Finish the upgrade")
}
