package mutants

// overflowMutants break how the ledger keeps the tokens of a raised limit for which a pool has no room.
var overflowMutants = []Mutant{
	{
		Name:   "overflow-stays",
		Breaks: "An overflow does not shrink, although the regions refill their larger shares.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/frozen_overflow.go",
			Old:  "	return o.Tokens - refilled\n",
			New:  "	return o.Tokens\n",
		}},
	}, {
		Name:   "overflow-outlives-its-term",
		Breaks: "An overflow goes on under the next leader, although the regions have refilled their shares while there was none.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/frozen_overflow.go",
			Old:  "o.Tokens == 0 || o.Term != now.term",
			New:  "o.Tokens == 0",
		}},
		Test: Test{"coordinator/core/ledger", "TestAnOverflowShrinksAsFastAsTheSharesRefill"},
	}, {
		Name:   "overflow-comes-again",
		Breaks: "An account that has spent its overflow is deleted, and the next one has it again.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/frozen_unseen.go",
			Old:  "u == nil || a.overflowAt(now) >= u.overflowAt(now)",
			New:  "u == nil || a.overflowAt(now) >= 0",
		}},
		Test: Test{"coordinator/core/ledger", "TestAnOverflowIsSpentOnce"},
	}, {
		Name:   "overflow-for-a-full-share",
		Breaks: "A key whose own rule is removed gets the overflow of the general rule, although its shares are full.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/frozen_unseen.go",
			Old:  "		doubtJoined(u, e)\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestAKeyFromAnotherRuleGetsNoOverflow"},
	}, {
		Name:   "overflow-beside-a-higher-limit",
		Breaks: "An overflow begins while a region that is away refills its share of a higher limit.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/frozen_overflow.go",
			Old:  " || !e.next.counts.lowered(limit).IsZero()",
		}},
		Test: Test{"coordinator/core/ledger", "TestNoOverflowWhileARegionHasAHigherLimit"},
	}, {
		Name:   "old-shares-count-as-unused",
		Breaks: "When a limit is lowered, unseen keys get the tokens of shares that regions which are away still use.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool.go",
			Old:  "-max(0, e.next.Excess-e.was.Excess))",
			New:  ")",
		}},
		Test: Test{"coordinator/core/ledger", "TestALowerLimitFreesNoShareOfARegionThatIsAway"},
	},
}
