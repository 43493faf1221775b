package manual

import "strings"

// modesTitle precedes the summary of bench-modes.txt.
const modesTitle = "enforcement modes beside the peer"

func modesTable(m *markdown) {
	f := results(m.t, "bench-modes.txt")
	m.header("", "`strict`", "`local_first`", "envoyproxy/ratelimit", "relative to it: `strict`", "`local_first`")
	for line := range strings.Lines(f.one(modesTitle + `\n.*\n((?:.+\n)+)`)) {
		name := cells(line)[0]
		if strings.Contains(name, "p99") { // tailTable has it
			continue
		}
		m.cells(strings.Replace(name, "CPU us", "CPU µs", 1), strings.Join(f.columns(modesTitle, name), " | "))
	}
	m.sources(f)
}

func scaleTable(m *markdown) {
	f := results(m.t, "bench-scale.txt")
	m.header("region", "agents, µs for a request", "Redis", "all processes, times envoyproxy/ratelimit (range)")
	for _, region := range growingRegions {
		job := "plan with " + region
		ratio := f.columns("", job+", to peer")
		m.line("| %s | %.0f | %.0f | %s (%s to %s) |",
			region, f.ofJob(job, "quorate", "servers us"), f.ofJob(job, "quorate", "redis us"), ratio[0], ratio[1], ratio[2])
	}
	m.sources(f)
	m.line("With two agents, a rate limit alone takes %.0f µs of one Redis, and %s times as much on three primaries.",
		f.ofJob("rate on 3 primaries", "quorate, one Redis", "redis us"), f.one(`times one server's +(\S+)`))
	m.line("Without traffic, 20 agents and their 6 primaries take %s cores.", f.columns("\n20 idle agents", "quorate")[0])
}

func floodsTable(m *markdown) {
	f := results(m.t, "bench-floods.txt")
	m.header("flood", "load", "offered a second", "decided: quorate", "envoyproxy/ratelimit",
		"peak MB: quorate", "envoyproxy/ratelimit")
	flood := func(label, job string) {
		for _, load := range []string{"0.5x", "1x", "2x"} {
			ours := func(column string) string { return rounded(f.ofJob(job, "quorate at "+load, column)) }
			peer := func(column string) string { return rounded(f.ofJob(job, "peer at "+load, column)) }
			m.cells(label, load, ours("offered/s"), ours("decided/s"), peer("decided/s"), ours("peak MB"), peer("peak MB"))
			if ours("wrong denials") != "0" || peer("wrong denials") != "0" {
				m.t.Errorf("the page says that nobody is wrongly denied, but the %s at %s has denials", job, load)
			}
		}
	}
	flood("new addresses, `local_first`", "flood of addresses")
	flood("plans, `local_first`", "flood of customers")
	flood("plans, `strict`", "flood of strict customers")
	flood("plans, `local_first`, 20 ms", "flood of customers at 20 ms")
	m.sources(f)
}
