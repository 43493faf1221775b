package manual

import "testing"

func TestThePerformanceTableIsTheRecordedOne(t *testing.T) {
	p := readPage(t, frontPage)
	const cpu, p50, p99 = 1, 8, 9
	row := func(format string, f figures, job, peer string, column int) {
		t.Helper()
		p.says(t, format, f.ofJob(job, "strict", column), f.ofJob(job, "local_first", column), f.ofJob(job, peer, column))
	}

	f := cleanResults(t, "bench-latency.txt")
	const customers = "latency at 1000 a second"
	row("1,000 a second: CPU per check | %.0f µs | %.0f µs | %.0f µs |", f, customers, regionalPeer, cpu)
	row("p50 latency | %.1f ms | %.1f ms | %.1f ms |", f, customers, regionalPeer, p50)
	row("p99 latency | %.1f ms | %.1f ms | %.1f ms |", f, customers, regionalPeer, p99)

	f = results(t, "bench-distance.txt")
	row("p50 latency | %.0f ms | %.0f ms | %.0f ms", f, "pages over distance", "central peer", p50)

	ratios := func(label, file, strict, localFirst string) {
		t.Helper()
		f := cleanResults(t, file)
		p.says(t, "%s: CPU per check | %.2f× | %.2f× |",
			label, f.cpuRatio(strict, regionalPeer), f.cpuRatio(localFirst, regionalPeer))
	}
	ratios("a budget, at full load", "bench-plan.txt", "real job", "plan")
	ratios("at full load", "bench-visitors.txt", "strict visitors", "visitors")
	ratios("500 a second", "bench-visitors.txt", "strict visitors at 500 a second", "visitors at 500 a second")

	f = results(t, "bench-floods.txt")
	decided := func(flood, system string) string {
		c := f.columns(flood+":", system+" at 2x")
		return grouped(c[1]) + " of " + grouped(c[0])
	}
	const strict, localFirst = "flood of strict customers", "flood of customers"
	p.says(t, "decided a second | %s | %s | %s, and %s",
		decided(strict, "quorate"), decided(localFirst, "quorate"), decided(strict, "peer"), decided(localFirst, "peer"))
}
