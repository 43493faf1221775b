package manual

func performanceTable(m *markdown) {
	m.header("", "`strict`", "`local_first`", "envoyproxy/ratelimit")

	far := results(m.t, "bench-distance.txt")
	latency := func(label, job string) {
		p50 := func(system string) string { return far.latency(job, system, "p50") }
		m.cells("p50 latency, "+label, p50("strict"), p50("local_first"), p50(centralPeer))
	}
	latency("steady clients", steadyJob)
	latency("a burst of 8 under 10 a minute", pagesJob)

	near := results(m.t, "bench-modes.txt")
	relativeCPU := func(label, recorded string) {
		const strictRatio, localFirstRatio = 3, 4
		c := near.columns(modesTitle, recorded)
		m.cells("relative CPU, "+label, c[strictRatio], c[localFirstRatio], "1")
	}
	relativeCPU("a rate limit at full load", "rate limit alone at full load, CPU us")
	relativeCPU("with a monthly quota at full load", "plan at full load, CPU us")
}
