package mutants

// localBudgetMutants break the budgets that regions admit by their hints.
var localBudgetMutants = []Mutant{{
	Name:   "missing-hint-is-unused",
	Breaks: "A line admits local-first budgets as soon as it has a table, before its hints are complete.",
	Edits: []Edit{{
		File: "regional/core/allowance/lines.go",
		Old:  "slices.Contains(l.mark.Classes, usage.ClassID(a.Class))",
		New:  "!v.Unready",
	}},
}, {
	Name:   "usage-stays-in-its-region",
	Breaks: "The leader tells no other region of a booking, so each admits the whole of a local-first budget.",
	Edits: []Edit{{
		File: "coordinator/core/budget/planner_hints.go",
		Old:  "if c.needsHint {",
		New:  "if c.needsHint && c.isUrgent {",
	}},
}, {
	Name:   "local-budget-needs-the-leader",
	Breaks: "A partitioned region has only its allowance of a local-first budget, and denies customers below the limit.",
	Edits: []Edit{{
		File: "regional/core/decider/budgets.go",
		Old:  "		if b.policy == bucket.Denied {\n",
		New:  "		take.Budgets[i].LocalFirst = take.Budgets[i].LocalFirst && !partitioned\n		if b.policy == bucket.Denied {\n",
	}},
}, {
	Name:   "each-agent-has-the-whole-remainder",
	Breaks: "Without the store, each agent of a region admits all that a customer has left.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_fallback.go",
		Old:  "max(remainder/agents,",
		New:  "max(remainder,",
	}},
}, {
	Name:   "new-region-decides-from-memory",
	Breaks: "A region that has never reported admits a local-first budget without knowing custom limits.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_cache.go",
		Old:  "bridgesLoss := ce.known ||",
		New:  "bridgesLoss := true ||",
	}},
	Test: Test{"coordinator/core/budget", "TestOnlyAStoreThatHasLostItsDataLeavesALocalFirstBudgetToMemory"},
}, {
	Name:   "old-data-is-trusted",
	Breaks: "A store that may have lost writes admits by its old allowances and hints.",
	Edits: []Edit{{
		File: "regional/core/allowance/lines_restart.go",
		Old:  "ls.lowerTrust(untrusted)",
		New:  "ls.lowerTrust(presumedDurable)",
	}},
}, {
	Name:   "store-admits-what-is-in-memory",
	Breaks: "The first agent back at its store spends the other agents' parts of a local-first budget again.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_recovery.go",
		Old:  "if others == 0 {",
		New:  "if others >= 0 {",
	}},
	Test: Test{"coordinator/core/budget", "TestMemoryAndTheStoreSpendARemainderOnce"},
}, {
	Name:   "store-admits-a-strict-part-again",
	Breaks: "The first agent back at its store spends the other agents' parts of a strict budget again.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_recovery.go",
		Old:  "own := usage.Add(a.Unflushed, ce.recovery.lately(now))",
		New:  "own := a.Unflushed",
	}},
	Test: Test{"coordinator/core/budget", "TestMemoryAndTheStoreSpendAStrictBudgetOnce"},
}, {
	Name:   "recall-overtakes-a-flush",
	Breaks: "Another region is granted what the agents of a recovering store have admitted from memory.",
	Edits: []Edit{{
		File: "coordinator/core/budget/planner_recovery.go",
		Old:  "return current - max(0, o.entry.Net)",
		New:  "return 0",
	}},
	Test: Test{"coordinator/core/budget", "TestNoOtherRegionGetsWhatAnAgentHasYetToFlush"},
}, {
	Name:   "snapshot-hides-a-temporary-limit",
	Breaks: "A leader that has loaded a snapshot does not send the usage that a temporary limit had made negligible.",
	Edits: []Edit{{
		File: "coordinator/core/budget/state.go",
		Old:  "opened.changedAt = b.now",
		New:  "opened.changedAt = b.edited",
	}},
	Test: Test{"coordinator/core/budget", "TestHintsConverge"},
}}
