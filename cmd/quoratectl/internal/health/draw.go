package health

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
)

// Draw prints the table of `cluster status`.
func (s Status) Draw(w io.Writer) error {
	var rows [][]string
	for _, n := range s.Nodes {
		if !n.Reachable {
			rows = append(rows, []string{n.Endpoint, "", "unreachable", "", "", "", "", "", "", ""})
			continue
		}
		ready := "no"
		headroom := ""
		if n.Ready {
			ready = "yes"
		}
		if n.WorstHeadroom != nil {
			headroom = n.WorstHeadroom.String()
		}
		hash := n.StateHash
		if len(hash) > 12 { // enough to compare by eye; JSON has the full hash
			hash = hash[:12]
		}
		rows = append(rows, []string{
			n.Endpoint, n.Node, n.Role, ready, strconv.FormatUint(n.Term, 10), strconv.FormatUint(n.AppliedIndex, 10), hash,
			strconv.FormatInt(n.Accounts, 10), headroom, n.Version,
		})
	}
	header := []string{"ENDPOINT", "NODE", "ROLE", "READY", "TERM", "APPLIED", "HASH", "KEYS", "HEADROOM", "VERSION"}
	if err := output.Columns(w, header, rows); err != nil {
		return err
	}
	if s.ClusterVersion > 0 {
		fmt.Fprintf(w, "\ncluster %s", s.Describe())
	}
	voters := show.Plural(s.Voters, "voter")
	if s.Healthy {
		_, err := fmt.Fprintf(w, "\nhealthy: leader %s, %s, %d more may fail\n", s.Leader, voters, s.FailureTolerance)
		return err
	}
	state := "not healthy"
	if s.Leader != "" && s.FailureTolerance >= 0 && !s.LeaderUnreached() {
		state += fmt.Sprintf(": leader %s, %s, %d more may fail", s.Leader, voters, s.FailureTolerance)
	}
	_, err := fmt.Fprintf(w, "\n%s\n  %s\n", state, strings.Join(s.Problems, "\n  "))
	return err
}
