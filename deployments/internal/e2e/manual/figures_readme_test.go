package manual

import (
	"strings"
	"testing"
)

func TestThePerformanceTableIsTheRecordedOne(t *testing.T) {
	p := readPage(t, frontPage)
	p.text = strings.ReplaceAll(p.text, "**", "")
	const p50, p99 = 8, 9
	latencies := func(label string, f figures, job, peer string, column int) {
		t.Helper()
		p.says(t, "%s latency, ms | %.0f | %.0f | %.0f |",
			label, f.ofJob(job, "strict", column), f.ofJob(job, "local_first", column), f.ofJob(job, peer, column))
	}
	latencies("p99", cleanResults(t, "bench-latency.txt"), "latency at 1000 a second", regionalPeer, p99)
	latencies("p50", results(t, "bench-distance.txt"), "pages over distance", "central peer", p50)

	ratios := func(anchorEnd, file, strict, localFirst string) {
		t.Helper()
		f := cleanResults(t, file)
		p.says(t, "%s), at full load: relative CPU per check | %.2f | %.2f | 1 |",
			anchorEnd, f.cpuRatio(strict, regionalPeer), f.cpuRatio(localFirst, regionalPeer))
	}
	ratios("monthly-quota", "bench-plan.txt", "real job", "plan")
	ratios("by-ip-address", "bench-visitors.txt", "strict visitors", "visitors")
}
