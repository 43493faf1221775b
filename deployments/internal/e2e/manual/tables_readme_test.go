package manual

func performanceTable(m *markdown) {
	m.header("", "`strict`", "`local_first`", "envoyproxy/ratelimit")
	row := func(label, peer string, figure func(system string) string) {
		m.cells(label, figure("strict"), figure("local_first"), figure(peer))
	}

	far := results(m.t, "bench-distance.txt")
	overDistance := func(label, job string) {
		row(label+": p50 latency", centralPeer, func(s string) string { return far.latency(job, s, "p50") })
		row("… requests that wait for another region", centralPeer, func(s string) string {
			return far.share(job, s, waitedColumn)
		})
	}
	m.cells("**[160 ms from the leader or central server](docs/measurements.md#cross-region-latency)**", "", "", "")
	overDistance("steady clients at 80 % of their limits", steadyJob)
	overDistance("a burst of 8 under 10 a minute", pagesJob)

	near := results(m.t, "bench-modes.txt")
	relativeCPU := func(label, recorded string) {
		const strictRatio, localFirstRatio = 3, 4
		c := near.columns(modesTitle, recorded)
		m.cells(label+": relative CPU per check", c[strictRatio], c[localFirstRatio], "1")
	}
	m.cells("**[Against a separate limiter in each region](docs/measurements.md#cpu)**", "", "", "")
	row("a rate limit and a quota, 1,000 checks a second: p99 latency", regionalPeer, func(s string) string {
		return near.latency(tailJob, s, "p99")
	})
	relativeCPU("the same at full load", "plan at full load, CPU us")
	relativeCPU("new IP addresses, 500 checks a second", "new addresses at 500 a second, CPU us")
}

func evidenceSentence(m *markdown) {
	s := sweepOf(results(m.t, "sweep.txt"))
	bugs := mutantsOf(results(m.t, "mutants.txt"))
	m.line("In [%s simulations](docs/measurements.md#fault-injection) with partitions, crashes and edits, "+
		"strict limits overshot by %g tokens beyond the documented exceptions, and %.0f failed a check of any kind. "+
		"The tests find %d of %d injected bugs.", rounded(s.runs), s.overshoot, s.failed, bugs.found, bugs.all)
}
