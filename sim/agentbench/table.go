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
	Results     []Result           `json:"results"`
	InProcess   []Process          `json:"in_process"`
}

const legend = `
CPU is the CPU time of one decision, of the server and of its Redis; its ratio is to the empty handler.
To peer is decisions per CPU second divided by the peer's, as the median of the rounds' ratios.
At half and at a tenth of a system's own best rate, each request is timed from when it was due.
`

// WriteTable draws the report.
func (r Report) WriteTable(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "commit %s, %s, %s, %s\n", r.Commit, r.Go, r.CPU, r.Date)
	if len(r.Jobs)+len(r.TraceFloods)+len(r.Results)+len(r.InProcess) > 0 { // other floods have no rounds
		fmt.Fprintf(w, "medians of %d interleaved rounds: ", r.Rounds)
	}
	fmt.Fprintln(w, r.Command)
	writeJobs(w, r.Jobs)
	writeFloods(w, r.Floods)
	writeTraceFloods(w, r.TraceFloods)
	writeModes(w, r.Jobs, r.TraceFloods)
	if len(r.Results) > 0 {
		fmt.Fprint(w, legend)
	}
	what := ""
	for _, x := range r.Results {
		if head := title(x); head != what {
			what = head
			fmt.Fprintf(w, "\n%s\n\tdecisions/s\tper CPU s\tserver us\tredis us\tCPU ratio\tp50 ms\tp99 ms\tcalls\tcommands\tping p99\tto peer\t\n", head)
		}
		fmt.Fprintf(w, "%s\t%.0f\t%.0f\t%.1f\t%.1f\t%s\t%.2f\t%.2f\t%.3f\t%.2f\t%s\t%s\t\n", x.System, x.PerSecond, x.PerCPUSecond(),
			x.ServerUS, x.RedisUS, ifMeasured(r.ratio(x)), x.P50MS, x.P99MS, x.Calls, x.Commands, ifMeasured(x.RoundTripP99MS), ifMeasured(x.ToPeer))
	}
	if len(r.InProcess) > 0 {
		fmt.Fprint(w, "\nin this process, one caller\n\tns\tallocations\t\n")
	}
	for _, p := range r.InProcess {
		fmt.Fprintf(w, "%s\t%.0f\t%.2f\t\n", p.Name, p.NS, p.Allocations)
	}
	return w.Flush()
}

func ifMeasured(figure float64) string {
	if figure == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", figure)
}

// title names the load of a result.
func title(x Result) string {
	switch {
	case x.Pace == half || x.HalfLoad:
		return x.Workload + ", at half of the best rate"
	case x.Pace == tenth:
		return x.Workload + ", at a tenth of the best rate"
	default:
		return fmt.Sprintf("%s, %d callers", x.Workload, x.Concurrency)
	}
}

// ratio returns the CPU time of a decision divided by that of the empty handler under the same
// load, 0 if that was not measured.
func (r Report) ratio(x Result) float64 {
	for _, e := range r.Results {
		if e.System == Empty && title(e) == title(x) {
			return e.PerCPUSecond() / x.PerCPUSecond()
		}
	}
	return 0
}
