package agentbench

import "slices"

// extent is how much of a workload an abridged run measures.
type extent int

const (
	allRows        extent = iota
	costAndLatency        // one number of callers, and neither Each nor onBudgets
	costOnly              // the same, at full load only
)

// rows are the measurements of a workload in one round: each system with each number of callers, and
// then at each pace.
type rows struct {
	Workload
	systems []string
	callers []int
	paces   []float64 // fractions of the best rate that the system has reached in this round
}

// rows returns what is measured of w. Its systems are in the order of the table.
func (cfg Config) rows(w Workload) rows {
	r := rows{Workload: w, callers: cfg.Concurrency, paces: []float64{half, tenth}}
	extent := allRows
	if cfg.Abridged {
		extent = w.extent
	}
	if extent != allRows {
		r.callers = []int{slices.Sorted(slices.Values(r.callers))[len(r.callers)/2]}
	}
	if extent == costOnly || cfg.FullLoadOnly {
		r.paces = nil
	}
	for _, name := range append(slices.Clone(Systems), Peer) {
		switch {
		case len(cfg.Systems) > 0 && !slices.Contains(cfg.Systems, name):
		case name == Peer && cfg.Peer == "":
		case name == Each && w.layout == onCluster: // its script has keys of several slots
		case (name == Each || name == onBudgets) && extent != allRows:
		default:
			r.systems = append(r.systems, name)
		}
	}
	return r
}

// The paces at which latencies are measured.
const (
	half  = 0.5
	tenth = 0.1
)

func (r rows) count() int { return len(r.systems) * (len(r.callers) + len(r.paces)) }
