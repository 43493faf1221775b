package agentbench

import (
	"fmt"
	"io"
)

// The names that the table of modes finds its figures by.
const (
	idleModesJob    = "modes when idle"
	fullModesJob    = "modes at full load"
	fullRateJob     = "rate alone at full load"
	pacedRateJob    = "rate alone at 1000 a second"
	pacedModesJob   = "latency at 1000 a second"
	addressModesJob = "modes with new addresses"
	traceFloodJob   = "flood with trace ids"

	strictMode = "strict"
)

// modes are the default enforcement, local_first and the peer, each in three regions.
var modes = []entrant{
	{strictMode, inRegions},
	{localFirst, setup{system: Quorate, regions: true, localCustomers: true, enforcement: localFirst}},
	{regionalPeers, threePeers},
}

// ModeJobs returns the names of the jobs that fill the table of enforcement modes.
func ModeJobs() []string {
	return []string{idleModesJob, fullModesJob, fullRateJob, pacedRateJob, addressModesJob, pacedModesJob, traceFloodJob}
}

// modeJobs share their processes, except for latencyJobs. The idle job is the first on them and new addresses are the
// last, because leases outlast a load.
func modeJobs() []job {
	idle := job{name: idleModesJob, limits: smallRate, entrants: modes}
	full := job{name: fullModesJob, limits: rateAndBudget, callers: 150, entrants: modes}
	fullRate := job{name: fullRateJob, limits: rateAlone, callers: 150, entrants: modes}
	pacedRate := job{name: pacedRateJob, limits: rateAlone, callers: 150, rate: 1000, entrants: modes}
	addresses := job{name: addressModesJob, limits: smallRate, repeats: 3, callers: 30, rate: 500, entrants: modes}
	return append([]job{idle, full, fullRate, pacedRate, addresses}, latencyJobs()...)
}

// modeRow is one figure of a job, for each of the modes.
type modeRow struct {
	title, job, format string
	figure             func(JobRound) float64
	// hasRatios is false for background work, of which the peer has next to none.
	hasRatios bool
}

func idleWakeUps(r JobRound) float64 { return r.IdleWakeUps }

var modeRows = []modeRow{
	{"plan at full load, CPU us", fullModesJob, "%.0f", allCPU, true},
	{"plan at 1000 a second, CPU us", pacedModesJob, "%.0f", allCPU, true},
	{"plan at 1000 a second, p99 ms", pacedModesJob, "%.2f", func(r JobRound) float64 { return r.P99MS }, true},
	{"rate limit alone at full load, CPU us", fullRateJob, "%.0f", allCPU, true},
	{"rate limit alone at 1000 a second, CPU us", pacedRateJob, "%.0f", allCPU, true},
	{"new addresses at 500 a second, CPU us", addressModesJob, "%.0f", allCPU, true},
	{"new addresses, Raft entries/s", addressModesJob, "%.1f", func(r JobRound) float64 { return r.RaftEntries }, false},
	{"idle server, wake-ups/s", idleModesJob, "%.0f", idleWakeUps, false},
}

const modesHead = "\nenforcement modes beside the peer\n\tstrict\tlocal_first\tpeer\tstrict/peer\tlocal_first/peer\t\n"

// writeModes draws the rows of the table of modes that were measured. w aligns the columns.
func writeModes(w io.Writer, jobs []JobResult, floods []TraceFloodResult) {
	head := modesHead
	for _, row := range modeRows {
		bySystem := map[string]JobResult{}
		for _, r := range jobs {
			if r.Job == row.job {
				bySystem[r.System] = r
			}
		}
		if len(bySystem) > 0 {
			fmt.Fprint(w, head)
			head = ""
			row.write(w, bySystem)
		}
	}
	if len(floods) == 0 {
		return
	}
	fmt.Fprint(w, head)
	writeFloodRow(w, floods, "overload, with trace ids / with none", func(f TraceFloodResult) string {
		return ifMeasured(f.Ratio)
	})
	// A server that has collapsed with and without ids can have a good ratio.
	writeFloodRow(w, floods, "overload with trace ids, per CPU s", func(f TraceFloodResult) string {
		return fmt.Sprintf("%.0f", f.Traced)
	})
}

func writeFloodRow(w io.Writer, floods []TraceFloodResult, title string, cell func(TraceFloodResult) string) {
	cells := map[string]string{strictMode: "-", localFirst: "-", Peer: "-"}
	for _, f := range floods {
		cells[f.System] = cell(f)
	}
	fmt.Fprintf(w, "%s\t%s\t%s\t%s\t-\t-\t\n", title, cells[strictMode], cells[localFirst], cells[Peer])
}

func (row modeRow) write(w io.Writer, bySystem map[string]JobResult) {
	fmt.Fprint(w, row.title)
	clean := true
	for _, mode := range modes {
		cell := "-"
		if r, ok := bySystem[mode.name]; ok {
			cell = fmt.Sprintf(row.format, row.figure(JobRound{JobFigures: r.JobFigures}))
			clean = clean && r.clean()
		}
		fmt.Fprint(w, "\t", cell)
	}
	peer, hasPeer := bySystem[regionalPeers]
	for _, name := range []string{strictMode, localFirst} {
		ratio := 0.0
		if r, ok := bySystem[name]; ok && hasPeer && row.hasRatios {
			ratio = ratioOf(r, peer, row.figure).Median
		}
		fmt.Fprint(w, "\t", ifMeasured(ratio))
	}
	fmt.Fprintf(w, "\t%s\n", mark(clean))
}
