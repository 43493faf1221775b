package mutants

// yearsMutants break what only an outage at a period's end, or a long life, shows.
var yearsMutants = []Mutant{{
	Name:   "late-usage-is-covered-twice",
	Breaks: "V9: what a period had left covers late usage again and again.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_late.go",
		Old:  "			used += u.Tokens\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestLateUsageUsesWhatItsPeriodsHadLeft"},
}, {
	Name:   "settlement-makes-usage-late",
	Breaks: "V9: the settlement of an old reservation makes today's usage free.",
	Edits: []Edit{{
		File: "coordinator/core/budget/late_reports.go",
		Old:  "	return max(e.Made, earliest)\n",
		New:  "	return min(e.Made, earliest)\n",
	}},
	Test: Test{"coordinator/core/budget", "TestLateUsageUsesWhatItsPeriodsHadLeft"},
}, {
	Name:   "rename-leaves-terms",
	Breaks: "R9: a customer's balance stays in Redis under a budget's old name.",
	Edits: []Edit{{
		File: "coordinator/core/budget/rename.go",
		Old:  "	b.behaviour.retire(b, from)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestTermsLeaveARegionThatWasAway"},
}}
