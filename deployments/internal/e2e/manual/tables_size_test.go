package manual

// The columns of a phase in bench-budgets.txt and bench-customers.txt.
const phaseSeconds, phaseKeys, phaseCores, phasePause, phaseSessionsEnded = 0, 1, 3, 5, 7

func busyKeysTable(m *markdown) {
	f := results(m.t, "bench-coordinator.txt")
	const seconds, changes = 0, 3
	m.header(grouped(f.one(`^(\d+) busy keys`))+" keys", "duration, s", "lease changes a second")
	for _, phase := range []string{"keys become busy", "requests move to another region"} {
		c := f.columns("", phase)
		m.cells(phase, rounded(f.number(c[seconds])), grouped(c[changes]))
	}
	m.sources(f)
	m.line("A busy key takes %s.", f.one(`takes (\d+ bytes at the leader and \d+ at a follower)`))
}

func rulesTable(m *markdown) {
	f := results(m.t, "bench-cost.txt")
	m.header("what", "result")
	for _, row := range [][2]string{
		{"rollout in 3 regions, CPU ms", "regions=3/rates=2000"},
		{"rollout in 30 regions, CPU ms", "regions=30/rates=2000"},
		{"rollout among ten times the rules, CPU ms", "regions=30/rates=20000"},
		{"cross-region bytes for a check, one budget", "unused=0"},
		{"cross-region bytes for a check, 1,000 unused budgets", "unused=1000"},
	} {
		m.cells(row[0], rounded(f.number(f.one(row[1]+`(?:-\d+)?\s+\d+\s+(\S+)`))))
	}
	m.sources(f)
}

func millionTable(m *markdown) {
	f := results(m.t, "bench-customers.txt")
	accounts := results(m.t, "bench-budgets.txt")
	active := accounts.columns("", "keys are active")
	m.header("what", "takes")
	m.line("| a record, at the leader | %s bytes; %s with three closed periods |",
		grouped(f.one(`one takes (\d+) bytes`)), grouped(f.one(`an event (\d+)`)))
	m.line("| an import of %s | %s s |", grouped(f.one(`import of (\d+)`)), f.one(`import of \d+ takes (\S+) s`))
	m.line("| single changes by 64 callers | %s a second |", grouped(f.one(`(\d+) single changes a second`)))
	m.line("| a change, until all regions have it | %s s at most |", f.one(`(\S+) s at most`))
	m.line("| the export of all | %s s, in flat memory |", f.one(`export of all takes (\S+) s`))
	m.line("| without records: booking %s keys a second | %s cores of the leader |",
		grouped(active[phaseKeys]), active[phaseCores])
	m.sources(f, accounts)
}

func eventsTable(m *markdown) {
	f := results(m.t, "bench-customers.txt")
	m.header("event", "duration, s", "longest pause of bookings, s", "times that a region lost its leases")
	phase := func(label string, c []string) { m.cells(label, c[phaseSeconds], c[phasePause], c[phaseSessionsEnded]) }
	for _, event := range []string{"all periods end", "two periods end early"} {
		phase(event, f.columns("", event))
	}
	for _, edit := range []string{"the limit is raised", "the limit is lowered", "the budget is renamed"} {
		phase(edit, f.columns("", edit))
		phase("… and allowances follow", f.columns(edit, "and allowances follow"))
	}
	accounts := results(m.t, "bench-budgets.txt")
	for _, event := range []string{"all nodes take a snapshot", "the leader is killed"} {
		phase("without records: "+event, accounts.columns("", event))
	}
}
