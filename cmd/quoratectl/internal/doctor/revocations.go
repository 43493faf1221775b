package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	sameListAdvice = "Give all coordinators and agents the same revoked_file: see docs/security.md#revoke-a-certificate"
	suspectAdvice  = `Correct the line, or add "# verified" to an entry that is right: ` +
		"see docs/security.md#revoke-a-certificate"
)

// processList is the revocation list of a coordinator or an agent.
type processList struct {
	process string
	*quoratev1.AccessReport
}

func (l processList) exists() bool { return l.GetDigest() != "" }

func (l processList) summary() string {
	if !l.exists() {
		return "no revoked_file"
	}
	return fmt.Sprintf("%d revoked (digest %s)", l.GetEntries(), l.GetDigest())
}

// findings holds the processes by what was found about them, because most have the same file.
type findings map[string][]string

func (f findings) add(process, found string) { f[found] = append(f[found], process) }

func (f findings) lines() (all []string) {
	for _, found := range slices.Sorted(maps.Keys(f)) {
		all = append(all, strings.Join(f[found], ", ")+": "+found)
	}
	return all
}

// checkRevocations reports the processes whose revocation lists differ, cannot be loaded, or have suspect lines. It
// returns nil if no process has a revoked_file.
func checkRevocations(nodes []health.Node, regions *quoratev1.ListRegionsResponse) []check {
	lists := listsOfNodes(nodes)
	for _, a := range regions.GetAccess() {
		lists = append(lists, processList{agentName(a.GetRegion(), a.GetAgent()), a.GetReport()})
	}
	if !slices.ContainsFunc(lists, processList.exists) {
		return nil
	}
	advice := sameListAdvice
	summaries := findings{}
	mistakes := findings{}
	warnings := unknownLists(regions)
	for _, l := range lists {
		summaries.add(l.process, l.summary())
		if problem := l.GetProblem(); problem != "" {
			mistakes.add(l.process, "cannot load its revoked_file: "+problem)
		}
		for _, s := range l.GetSuspects() {
			advice = suspectAdvice
			found := fmt.Sprintf("line %d looks like a mistake: %s", s.GetLine(), s.GetReason())
			if s.GetMinor() {
				warnings.add(l.process, found)
			} else {
				mistakes.add(l.process, found)
			}
		}
	}
	summary := strings.Join(summaries.lines(), "; ")
	problems := mistakes.lines()
	if len(summaries) > 1 {
		advice = sameListAdvice
		problems = append(problems, "the lists differ: "+summary)
	}
	c := result("revocations", summary, problems, advice)
	if len(warnings) > 0 {
		c.Found += "; " + strings.Join(warnings.lines(), "; ")
		c.Advice = advice
	}
	return []check{c}
}

// listsOfNodes returns nil if the coordinators do not identify their callers, and so cannot have a list.
func listsOfNodes(nodes []health.Node) (lists []processList) {
	if !slices.ContainsFunc(nodes, func(n health.Node) bool { return n.Access != nil }) {
		return nil
	}
	for _, n := range nodes {
		if n.Reachable {
			lists = append(lists, processList{n.Node, n.Access})
		}
	}
	return lists
}

// unknownLists finds the agents whose lists cannot be compared.
func unknownLists(regions *quoratev1.ListRegionsResponse) findings {
	unknown := findings{}
	if regions == nil {
		unknown.add("agents", "unknown without a leader")
	}
	reported := map[string]bool{}
	for _, a := range regions.GetAccess() {
		reported[agentName(a.GetRegion(), a.GetAgent())] = true
	}
	for _, a := range regions.GetCertificates() {
		if name := agentName(a.GetRegion(), a.GetAgent()); !reported[name] {
			unknown.add(name, "unknown (a Go library without Config.Revoked)")
		}
	}
	return unknown
}

func agentName(region, agent string) string { return region + "/" + agent }
