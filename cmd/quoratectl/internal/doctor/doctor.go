// Package doctor implements the checks of `quoratectl doctor`. They are functions of Facts, and perform no I/O.
//
// To add a check, write a function that builds it with result, and call it from Examine.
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

// Facts is the state that quoratectl has collected from a deployment.
type Facts struct {
	Now       time.Time
	Endpoints []string
	HasTLS    bool
	// Expiry holds the expiry times of the local certificates, by file.
	Expiry map[string]time.Time
	// CAFile is the key in Expiry that belongs to the CA.
	CAFile string
	Status health.Status
	// Regions is nil if the request to the leader failed with RegionsError.
	Regions      *quoratev1.ListRegionsResponse
	RegionsError error
	// Rules is nil if the request to the leader failed.
	Rules *quoratev1.GetRulesResponse
	// Limits are the temporary limits and resets.
	Limits []*quoratev1.TemporaryLimit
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
	Advice string `json:"advice"` // empty if no action is needed
	// Details has one line per affected limit.
	Details []string `json:"details,omitempty"`
}

// firstDetails truncates the details for the table output.
func (c check) firstDetails() []string {
	const maxDetails = 3
	if len(c.Details) <= maxDetails+1 {
		return c.Details
	}
	rest := fmt.Sprintf("and %d more, which `quoratectl doctor -o json` lists", len(c.Details)-maxDetails)
	return append(slices.Clone(c.Details[:maxDetails]), rest)
}

// result builds a check. If there are no problems, it passes and reports summary.
func result(name, summary string, problems []string, advice string) check {
	if len(problems) == 0 {
		return check{Check: name, OK: true, Found: summary}
	}
	return check{Check: name, Found: strings.Join(problems, "; "), Advice: advice}
}

// Examine runs all checks.
func Examine(f Facts) Report {
	s := f.Status
	all := []check{checkCoordinators(s), checkFailures(f), checkVersions(s.Nodes)}
	all = append(all, checkZones(s.Nodes)...)
	all = append(all, checkClocks(f)...)
	if s.ClusterVersion > 0 {
		all = append(all, result("cluster", s.Describe(), nil, ""))
	}
	all = append(all, leaderChecks(f)...)
	all = append(all, checkLeaseOverload(s.Nodes)...)
	all = append(all, checkWebhook(s.Nodes)...)
	all = append(all, checkTLS(f), checkExpiry(f))
	all = append(all, checkRevocations(s.Nodes, f.Regions)...)
	return Report{Healthy: !slices.ContainsFunc(all, func(c check) bool { return !c.OK }), Checks: all}
}

// checkFailures is checkTolerance, except for a development cluster, which cannot have a second coordinator.
func checkFailures(f Facts) check {
	if f.Regions.GetDevelopment() {
		return result("failures", "not checked, because a development cluster has only one coordinator", nil, "")
	}
	return checkTolerance(f.Status)
}

// leaderChecks runs the checks that depend on the leader's responses.
func leaderChecks(f Facts) []check {
	if f.RegionsError != nil {
		problems := []string{"not known yet: " + f.RegionsError.Error()}
		if f.Status.LeaderUnreached() {
			return []check{result("regions", "", problems, reachAdvice)}
		}
		return append(checkLostQuorum(f.Status.Nodes), result("regions", "", problems, "Fix the coordinators first"))
	}
	regions := f.Regions
	nodes := f.Status.Nodes
	// Agents that are only waiting for the first rules are not at fault.
	regions.Refused = slices.DeleteFunc(regions.GetRefused(), func(a *quoratev1.RefusedAgent) bool {
		return slices.ContainsFunc(nodes, func(n health.Node) bool { return n.RulesProblem == a.GetReason() })
	})
	all := []check{checkRegions(regions.GetRegions()), checkAgents(regions), checkRules(nodes, regions)}
	all = append(all, checkCaution(regions.GetCaution())...)
	all = append(all, checkHolds(regions.GetRegions())...)
	all = append(all, checkShadowMode(regions.GetRegions(), regions.GetShadowSwitches()...)...)
	all = append(all, checkSettings(regions.GetSettings())...)
	all = append(all, checkForeignRedis(regions.GetRegions())...)
	all = append(all, checkSplitRedis(regions.GetRegions())...)
	all = append(all, checkLeftovers(regions.GetRegions())...)
	all = append(all, checkEviction(regions.GetRegions(), rulesHaveBudgets(f.Rules))...)
	all = append(all, checkPersistence(regions.GetRegions(), f.Rules)...)
	all = append(all, checkCosts(regions.GetRegions())...)
	all = append(all, checkOverload(regions.GetRegions())...)
	all = append(all, checkUncounted(regions.GetRegions())...)
	all = append(all, checkPartialPartitions(f.Status, regions.GetRegions())...)
	all = append(all, checkLimits(f.Rules, regions.GetRegions(), nodes)...)
	all = append(all, checkUnlikelyLimits(f.Rules, f.Limits)...)
	all = append(all, checkSourceWarnings(f.Rules)...)
	all = append(all, checkCredentials(f.Rules)...)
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
