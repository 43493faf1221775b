package mutants

// settlementMutants let a settlement with an id be lost, or count twice.
var settlementMutants = []Mutant{{
	Name:   "mark-is-written-before-its-amounts",
	Breaks: "An agent writes the mark of a settlement in a call of its own. If it dies then, no retry is billed.",
	Edits: []Edit{{
		File: "regional/core/settle/apply.go",
		Old:  "\tif s.cfg.Marks.Partitions() == 1 {\n",
		New: "first := mark{Name: a.mark.Name + \"'\", Value: a.mark.Value}\n" +
			"if outcome, err := s.claim(ctx, first, first.Value); outcome != settled {\nreturn outcome, err\n}\n" +
			"if s.cfg.Marks.Partitions() == 1 {\n",
	}},
	Test: Test{"regional/core/settle", "TestARetryCompletesWhatAKilledAgentHasBegun"},
}, {
	Name:   "retry-stops-at-the-first-mark",
	Breaks: "In a Redis Cluster, a retry that finds one partition marked leaves the others uncharged.",
	Edits: []Edit{{
		File: "regional/core/settle/apply.go",
		Old:  "last == deferred || last == different",
		New:  "last != settled",
	}},
	Test: Test{"regional/core/settle", "TestARetryCompletesWhatAKilledAgentHasBegun"},
}, {
	Name:   "marks-are-not-restored",
	Breaks: "An agent does not write its marks to a new Redis, so a repeat after a failover is billed again.",
	Edits: []Edit{{
		File: "regional/core/settle/restore.go",
		Old:  "s.kept.toRestore(now, enforce.MarksPerPartition/s.cfg.Agents())",
		New:  "nil",
	}},
}, {
	Name:   "repeat-overtakes-the-restore",
	Breaks: "An agent settles on a new Redis before the others have restored their marks.",
	Edits: []Edit{{
		File: "regional/core/settle/restore.go",
		Old:  "\ts.kept.awaitUntil = now + AwaitMarksFor\n",
		New:  "",
	}},
	Test: Test{"regional/core/settle", "TestARepeatAfterAFailoverCountsOnce"},
}, {
	Name:   "unanswered-take-leaves-no-mark",
	Breaks: "An agent does not keep the mark of a take that Redis has run without an answer.",
	Edits: []Edit{{
		File: "regional/core/settle/apply.go",
		Old:  "\t\tif hasRun {\n",
		New:  "if hasRun && false {\n",
	}},
	Test: Test{"regional/core/settle", "TestARepeatAfterAFailoverCountsOnce"},
}, {
	Name:   "unanswered-settlement-is-refunded",
	Breaks: "A take of a settlement without an answer is refunded, although its mark stops every retry.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_marked.go",
		Old:  "\tc.copyCharges(s.Checks, net)\n",
		New:  "c.copyCharges(s.Checks, net)\nc.reverseCharges(now, s.Checks, net, true)\n",
	}},
}, {
	Name:   "settlement-races-its-copy",
	Breaks: "The adopter of a deferred settlement uses another mark than the agent that has it, so both apply it.",
	Edits: []Edit{{
		File: "regional/core/settle/attempt.go",
		Old:  "\ta.mark = last\n",
		New:  "",
	}},
	Test: Test{"regional/core/settle", "TestASettlementAndItsCopiesRefundOnce"},
}}
