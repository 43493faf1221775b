package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkLostRegions reports how unreachable regions affect customers in the healthy ones, and how to recover.
func checkLostRegions(regions []*quoratev1.Region, limits []strictLimit, nodes []health.Node) []check {
	var lost, healthy, commands []string
	for _, r := range regions {
		switch stateOf(r) {
		case connected:
			healthy = append(healthy, r.GetName())
		case unreachable:
			if len(followersReachedBy(r, nodes)) > 0 {
				continue // reported by checkPartialPartitions instead
			}
			lost = append(lost, r.GetName())
			commands = append(commands, "quoratectl regions rm "+shell.Quote(r.GetName())+" --force")
		default:
		}
	}
	if len(lost) == 0 || len(healthy) == 0 || len(limits) == 0 {
		return nil
	}
	names := strings.Join(lost, ", ")
	found := fmt.Sprintf("customers in healthy regions (%s) are being denied when they need the quota held by %s, "+
		"under %s", strings.Join(healthy, ", "), names, show.Plural(len(limits), "strict limit"))
	return []check{result("denials", "", []string{found},
		"To fix this, restore "+names+", or move the traffic away, stop all agents there, and only then run: "+
			strings.Join(commands, "; "))}
}

// checkLostQuorum reports how the lack of a leader affects customers, and how to recover.
func checkLostQuorum(nodes []health.Node) []check {
	const impact = "customers in healthy regions are being denied beyond their region's standing share of strict limits"
	reachable := slices.DeleteFunc(slices.Clone(nodes), func(n health.Node) bool { return !n.Reachable })
	if len(reachable) == 0 {
		return []check{result("denials", "", []string{"if the agents cannot reach a coordinator either, " + impact},
			"Restart the coordinators. If all their data is lost, start new ones with --restore BACKUP")}
	}
	survivor := reachable[0]
	for _, n := range reachable {
		if n.Leader != "" {
			return nil
		}
		if n.AppliedIndex > survivor.AppliedIndex {
			survivor = n
		}
	}
	if len(survivor.Members) == 0 { // the cluster has not started yet
		return nil
	}
	return []check{result("denials", "", []string{"without a leader, " + impact}, quorumAdvice(survivor, reachable))}
}

// quorumAdvice recommends a forced recovery only if the reachable nodes do not form a quorum.
func quorumAdvice(survivor health.Node, reachable []health.Node) string {
	var lost []string
	voters := 0
	for _, m := range survivor.Members {
		if !m.Voter {
			continue
		}
		voters++
		hasData := func(n health.Node) bool { return n.Node == m.Node && len(n.Members) > 0 }
		if !slices.ContainsFunc(reachable, hasData) {
			lost = append(lost, m.Node)
		}
	}
	if voters-len(lost) > voters/2 {
		return "A quorum is running. If it does not elect a leader within seconds, check the network between the nodes"
	}
	return fmt.Sprintf("To fix this, restart %s. If they are lost for good, stop %s and run this on it: "+
		"quorate-coordinator recover --config FILE --lost %s (see docs/failover.md#quorum-is-lost). "+
		"On Kubernetes, follow docs/kubernetes.md#quorum-is-lost instead",
		strings.Join(lost, ", "), survivor.Node, shell.Quote(strings.Join(lost, ",")))
}
