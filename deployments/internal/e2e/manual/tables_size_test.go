package manual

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
