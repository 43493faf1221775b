package agentbench

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/quorate/quorate/sim/report"
)

// Report is the result of one run.
type Report struct {
	report.Origin
	Command     string             `json:"command"`
	Rounds      int                `json:"rounds"`
	Jobs        []JobResult        `json:"jobs,omitempty"`
	Floods      []FloodResult      `json:"floods,omitempty"`
	TraceFloods []TraceFloodResult `json:"trace_floods,omitempty"`
}

// WriteTable draws the report.
func (r Report) WriteTable(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "commit %s, %s, %s, %s\n", r.Commit, r.Go, r.CPU, r.Date)
	if len(r.Jobs)+len(r.TraceFloods) > 0 { // other floods have no rounds
		fmt.Fprintf(w, "medians of %d interleaved rounds: ", r.Rounds)
	}
	fmt.Fprintln(w, r.Command)
	writeJobs(w, r.Jobs)
	writeFloods(w, r.Floods)
	writeTraceFloods(w, r.TraceFloods)
	writeModes(w, r.Jobs, r.TraceFloods)
	return w.Flush()
}

func ifMeasured(figure float64) string {
	if figure == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", figure)
}
