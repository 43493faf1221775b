package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

// checkRevocations reports coordinators whose revocation lists differ or cannot be loaded. It returns nil if no node
// has a revoked_file.
func checkRevocations(nodes []health.Node) []check {
	if !slices.ContainsFunc(nodes, func(n health.Node) bool { return n.Revocations != nil }) {
		return nil
	}
	byList := map[string][]string{}
	var problems []string
	for _, n := range nodes {
		if !n.Reachable {
			continue
		}
		list := "no revoked_file"
		if r := n.Revocations; r != nil {
			list = fmt.Sprintf("%d revoked (digest %s)", r.GetEntries(), r.GetDigest())
		}
		byList[list] = append(byList[list], n.Node)
		if problem := n.Revocations.GetProblem(); problem != "" {
			problems = append(problems, n.Node+" cannot load its revoked_file: "+problem)
		}
	}
	var lists []string
	for _, list := range slices.Sorted(maps.Keys(byList)) {
		lists = append(lists, strings.Join(byList[list], ", ")+": "+list)
	}
	found := strings.Join(lists, "; ")
	if len(lists) > 1 {
		problems = append(problems, "the nodes' lists differ: "+found)
	}
	return []check{result("revocations", found, problems,
		"Give all nodes the same revoked_file: see docs/security.md#revoke-a-certificate")}
}
