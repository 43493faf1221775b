// Package doctor has the checks of `quoratectl doctor`. They only look at Facts, and ask nobody.
//
// A new check is a function that returns a check through result, and a line in Examine.
package doctor

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Facts are what quoratectl has found out about a deployment.
type Facts struct {
	Now       time.Time
	Endpoints []string
	HasTLS    bool
	// Expiry has the ends of the certificates on this machine, by file.
	Expiry map[string]time.Time
	// CAFile is the one of those files that has the CA.
	CAFile string
	Status health.Status
	// Regions is nil if the leader has not answered, and RegionsError says why.
	Regions      *quoratev1.ListRegionsResponse
	RegionsError error
	// Rules is nil if the leader has not answered.
	Rules *quoratev1.GetRulesResponse
}

// Report is the result of all checks. Scripts depend on the JSON names.
type Report struct {
	Healthy bool    `json:"healthy"`
	Checks  []check `json:"checks"`
}

// check is one line of `doctor`. Scripts depend on the JSON names.
type check struct {
	Check  string `json:"check"`
	OK     bool   `json:"ok"`
	Found  string `json:"found"`
	Advice string `json:"advice"` // empty if all is well
	// Details has a line for each limit that the check is about.
	Details []string `json:"details,omitempty"`
}

// firstDetails returns as many details as a table has room for.
func (c check) firstDetails() []string {
	const most = 3
	if len(c.Details) <= most+1 {
		return c.Details
	}
	rest := fmt.Sprintf("and %d more, which `quoratectl doctor -o json` lists", len(c.Details)-most)
	return append(slices.Clone(c.Details[:most]), rest)
}

// result returns a check that is OK if there are no problems. Then good says what was found.
func result(name, good string, problems []string, advice string) check {
	if len(problems) == 0 {
		return check{Check: name, OK: true, Found: good}
	}
	return check{Check: name, Found: strings.Join(problems, "; "), Advice: advice}
}

// Examine makes all checks.
func Examine(f Facts) Report {
	s := f.Status
	all := []check{checkCoordinators(s), checkTolerance(s), checkVersions(s.Nodes)}
	all = append(all, checkZones(s.Nodes)...)
	if s.ClusterVersion > 0 {
		all = append(all, result("cluster", s.Describe(), nil, ""))
	}
	all = append(all, askedOfLeader(f)...)
	all = append(all, checkCrowds(s.Nodes)...)
	all = append(all, checkWebhook(s.Nodes)...)
	all = append(all, checkTLS(f), checkExpiry(f))
	all = append(all, checkRevocations(s.Nodes)...)
	return Report{Healthy: !slices.ContainsFunc(all, func(c check) bool { return !c.OK }), Checks: all}
}

// askedOfLeader makes the checks that need an answer of the leader.
func askedOfLeader(f Facts) []check {
	if f.RegionsError != nil {
		problems := []string{"not known yet: " + f.RegionsError.Error()}
		if f.Status.LeaderUnreached() {
			return []check{result("regions", "", problems, reachAdvice)}
		}
		return append(checkLostQuorum(f.Status.Nodes), result("regions", "", problems, "Fix the coordinators first"))
	}
	regions, nodes := f.Regions, f.Status.Nodes
	// Nothing is wrong with agents that wait for the first rules.
	regions.Refused = slices.DeleteFunc(regions.GetRefused(), func(a *quoratev1.RefusedAgent) bool {
		return slices.ContainsFunc(nodes, func(n health.Node) bool { return n.RulesProblem == a.GetReason() })
	})
	all := []check{checkRegions(regions.GetRegions()), checkAgents(regions), checkRules(nodes, regions)}
	all = append(all, checkForeignRedis(regions.GetRegions())...)
	all = append(all, checkSplitRedis(regions.GetRegions())...)
	all = append(all, checkEviction(regions.GetRegions())...)
	all = append(all, checkOverload(regions.GetRegions())...)
	all = append(all, checkUncounted(regions.GetRegions())...)
	all = append(all, checkPartialPartitions(f.Status, regions.GetRegions())...)
	all = append(all, checkLimits(f.Rules, regions.GetRegions(), nodes)...)
	all = append(all, checkStranded(f.Rules)...)
	return all
}

// Draw prints a line for each check.
func (r Report) Draw(w io.Writer) error {
	var rows [][]string
	for _, c := range r.Checks {
		switch {
		case !c.OK:
			rows = append(rows, []string{c.Check, "WRONG", c.Found + ". " + c.Advice})
		case c.Advice != "":
			rows = append(rows, []string{c.Check, "warning", c.Found + ". " + c.Advice})
		default:
			rows = append(rows, []string{c.Check, "ok", c.Found})
		}
		for _, detail := range c.firstDetails() {
			rows = append(rows, []string{" ", " ", "- " + detail}) // an empty cell would be drawn as a dash
		}
	}
	return output.Columns(w, []string{"CHECK", "STATE", "FOUND"}, rows)
}
