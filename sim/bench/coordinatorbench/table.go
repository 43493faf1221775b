package coordinatorbench

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/quorate/quorate/sim/report"
)

// Report is the result of one run.
type Report struct {
	report.Origin
	Command string `json:"command"`
	Result
}

// WriteTable draws the report.
func (r Report) WriteTable(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "commit %s, %s, %s, %s\n%s\n", r.Commit, r.Go, r.CPU, r.Date, r.Command)
	if r.Keys > 0 {
		r.writeRates(w)
	}
	if r.Budgets != nil {
		r.Budgets.write(w)
	}
	if r.Customers != nil {
		r.Customers.write(w)
	}
	return w.Flush()
}

func (r Result) writeRates(w io.Writer) {
	fmt.Fprintf(w, "\n%d busy keys. An account takes %.0f bytes at the leader and %.0f at a follower.\n\n", r.Keys, r.LeaderBytes, r.FollowerBytes)
	fmt.Fprint(w, "\tseconds\tleased\tkey reports/s\tlease changes/s\tCPU s of the leader\tcommit ms\toperations per commit\t\n")
	for _, p := range r.Phases {
		fmt.Fprintf(w, "%s\t%.1f\t%.0f %%\t%.0f\t%.0f\t%.2f\t%.1f\t%.0f\t\n", p.Name, p.Seconds, 100*p.Leased, p.Reports, p.Changes, p.LeaderCPU, p.CommitMS, p.PerCommit)
	}
}

func (r *BudgetResult) write(w io.Writer) {
	fmt.Fprintf(w, "\n%d accounts of a budget, with keys of %d bytes and %d exceptions. One takes %.0f bytes at the leader and %.0f at a follower.\n",
		r.Accounts, r.KeyBytes, r.Exceptions, r.LeaderBytes, r.FollowerBytes)
	writePhases(w, r.Phases)
}

func (r *CustomerResult) write(w io.Writer) {
	fmt.Fprintf(w, "\n%d records of customers. "+
		"With its account, one takes %.0f bytes at the leader and %.0f at a follower; "+
		"with three closed periods and an event %.0f and %.0f.\n",
		r.Records, r.LeaderBytes, r.FollowerBytes, r.LeaderBytesClosed, r.FollowerBytesClosed)
	fmt.Fprintf(w, "An import of %d takes %.1f s, with its dry run. %d callers make %.0f single changes a second.\n", r.Imported, r.ImportSeconds, callers, r.Changes)
	fmt.Fprintf(w, "A change is in all regions after %.2f s in the median, and %.2f s at most.\n", r.ReachMedian, r.ReachLongest)
	fmt.Fprintf(w, "The export of all takes %.1f s. Halfway, the leader's live heap has changed by %+.1f MB.\n", r.ExportSeconds, r.ExportBytes/1e6)
	if r.Refusal != "" {
		fmt.Fprintf(w, "One record too many is refused with: %s\n", r.Refusal)
	}
	writePhases(w, r.Phases)
}

func writePhases(w io.Writer, phases []BudgetPhase) {
	fmt.Fprint(w, "A pause is the longest time for which a region had nothing booked, or its session not renewed. "+
		"It tries every 0.1 s.\n")
	fmt.Fprint(w, "The log is counted as a follower receives it, compressed.\n\n")
	fmt.Fprint(w, "\tseconds\tkeys booked/s\thints/s\tcores of the leader\tlog MB/s\tbooking pause s\trenewal pause s\t"+
		"sessions ended\telections\t\n")
	for _, p := range phases {
		fmt.Fprintf(w, "%s\t%.1f\t%.0f\t%.0f\t%.2f\t%.2f\t%.2f\t%.2f\t%d\t%d\t\n",
			p.Name, p.Seconds, p.Booked, p.Hints, p.LeaderCores, p.LogBytes/1e6, p.BookingPause, p.RenewalPause,
			p.SessionsEnded, p.Elections)
	}
}
