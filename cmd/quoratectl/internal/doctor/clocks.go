package doctor

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

// maxClockSkew is the minute by which the books may differ from a clock, plus the time that nodes take to answer.
const maxClockSkew = 90 * time.Second

const clocksRunbook = "coordinator/runbook.md#quoratebookstimewrong"

// checkClocks compares the time by which billing periods end with the clocks of the nodes and of this machine. It
// reports only problems.
func checkClocks(f Facts) []check {
	nodes := f.Status.Nodes
	leader := slices.IndexFunc(nodes, func(n health.Node) bool { return n.Role == "leader" && !n.BooksTime.IsZero() })
	if leader < 0 {
		return nil
	}
	books := nodes[leader].BooksTime
	var problems []string
	areAllAhead := true
	compare := func(name string, clock time.Time) {
		if clock.IsZero() {
			return
		}
		agreesWithLeader := clock.Sub(nodes[leader].Clock).Abs() <= maxClockSkew
		areAllAhead = areAllAhead && agreesWithLeader && clock.After(books)
		if clock.Sub(books).Abs() > maxClockSkew {
			problems = append(problems, fmt.Sprintf("%s has %s", name, clock.UTC().Format(time.RFC3339)))
		}
	}
	for _, n := range nodes {
		compare(n.Node, n.Clock)
	}
	compare("this machine", f.Now)
	if len(problems) == 0 {
		return nil
	}
	problems[0] = fmt.Sprintf("billing periods go by the time %s, but %s", books.UTC().Format(time.RFC3339), problems[0])
	advice := "Correct the wrong clocks. If the periods' time is the wrong one, see " + clocksRunbook
	if areAllAhead {
		advice = "These clocks agree. If the leader's was just corrected, the periods follow within five minutes. " +
			"Otherwise check the agents' clocks: see " + clocksRunbook
	}
	return []check{result("clocks", "", problems, advice)}
}
