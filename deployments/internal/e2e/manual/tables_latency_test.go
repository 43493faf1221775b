package manual

const (
	steadyJob = "steady clients over distance"
	pagesJob  = "pages over distance"
	tailJob   = "latency at 1000 a second"
)

// latency returns a percentile of a system in a job.
func (f figures) latency(job, system, percentile string) string {
	return rounded(f.ofJob(job, system, percentile+" ms")) + " ms"
}

// The columns of the table of waits in bench-distance.txt.
const waitedColumn, deniedColumn = 1, 2

// share returns a percentage from the table of waits.
func (f figures) share(job, system string, column int) string {
	return f.columns("", job+", "+system)[column] + " %"
}

func distanceTable(m *markdown) {
	f := results(m.t, "bench-distance.txt")
	m.header("workload", "decided by", "p50", "p99", "waited", "denied")
	workload := func(label, job string, systems ...string) {
		for _, s := range systems {
			m.cells(label, systemName(s), f.latency(job, s, "p50"), f.latency(job, s, "p99"),
				f.share(job, s, waitedColumn), f.share(job, s, deniedColumn))
		}
	}
	workload("steady clients", steadyJob, "strict", "local_first", centralPeer)
	workload("plans", "real job over distance", "quorate", centralPeer)
	workload("pages", pagesJob, "strict", "local_first", "per_region", centralPeer)
	workload("pages under two limits", "pages under two limits", "strict", farLeader)
	m.sources(f)
}

func tailTable(m *markdown) {
	f := results(m.t, "bench-modes.txt")
	m.header("decided by", "p50, ms", "p99, ms", "p99.9, ms")
	for _, system := range []string{"strict", "local_first", regionalPeer} {
		of := func(column string) float64 { return f.ofJob(tailJob, system, column) }
		m.line("| %s | %.1f | %.1f | %.1f |", systemName(system), of("p50 ms"), of("p99 ms"), of("p99.9 ms"))
	}
	m.sources(f)
}
