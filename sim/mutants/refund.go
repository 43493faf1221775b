package mutants

// refundMutants let the books guess again when and under which terms an entry was made (V7 and V8 of package budget),
// or lose it on its way. The reconciler of the runs with a company finds them.
var refundMutants = []Mutant{{
	Name:   "refund-without-its-time",
	Breaks: "V8: a refund does not name its charge, so it is lost if the period has ended meanwhile.",
	Edits: []Edit{{
		File: "regional/core/decider/budgets_accounts.go",
		Old:  "		bs.made = t.req.Reserved\n",
		New:  "		bs.made = t.plan.plannedAt\n",
	}},
}, {
	Name:   "last-entry-chooses-the-plan",
	Breaks: "V8: an old settlement or a late report puts a customer back on their former plan.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "	if e.NamesPlan() && e.Form().Replaces(e, a.hasPlan(), a.chosenAt) {\n",
		New:  "	if e.NamesPlan() {\n",
	}},
}, {
	Name:   "erasure-ends-with-two-batches",
	Breaks: "V7: what an agent delivers after its region has confirmed an erasure brings the customer back.",
	Edits: []Edit{{
		File: "coordinator/core/budget/erasure.go",
		Old:  "	if !e.Form().IsMadeBy(e, es.latest) {\n",
		New:  "	if true {\n",
	}},
}, {
	Name:   "settlement-by-the-present-rules",
	Breaks: "V8: a settlement does not find its account after the plan was renamed.",
	Edits: []Edit{{
		File: "regional/core/decider/decide.go",
		Old:  "	t.followAccounts()\n",
		New:  "",
	}},
}, {
	Name:   "balance-leaves-twice-its-room",
	Breaks: "R7: regions may spend a customer's balance twice.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_usage.go",
		Old:  "	return leftOf(a.capacity().Burst, used, balance)\n",
		New:  "	return leftOf(a.capacity().Burst, used, 2*balance)\n",
	}, {
		File: "coordinator/core/budget/account.go",
		Old:  "Burst, used, balance)",
		New:  "Burst, used, 2*balance)",
	}},
	Test: Test{"coordinator/core/budget", "TestStories"},
}, {
	Name:   "restore-drops-what-regions-hold",
	Breaks: "V2: restored books answer a store that is ahead of them with a break, which drops its usage.",
	Edits: []Edit{{
		File: "coordinator/core/budget/numbering.go",
		Old:  "return booked.number != 0 && prevNumber > booked.number",
		New:  "return false",
	}},
	Test: Test{"coordinator/core/budget", "TestARestoreBooksWhatTheRegionsHoldOnce"},
}, {
	Name:   "late-usage-frees-a-strict-budget",
	Breaks: "R7: an earlier period covers what was served in this one, so a strict budget admits it again.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_late.go",
		Old:  "		c.Doubtful = a.sums.add(c.Doubtful, covered)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestLateUsageOfAStrictBudgetCostsNothingAndIsNotSpentTwice"},
}}

// stallMutants are those that need a store which is away for a moment.
var stallMutants = []Mutant{{
	Name:   "refund-waits-for-no-charge",
	Breaks: "V8: a refund that overtakes its charge, which is in an agent's memory, is never taken off.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "	a.retryRefunds(t, e.Made)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestARefundCancelsNoLaterChargeInAnyOrder"},
}, {
	Name:   "undo-without-its-time",
	Breaks: "V8: the undo of a denied request does not name its charge, so it is lost if the period has ended meanwhile.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_undo.go",
		Old:  "			change := open.Add(now, a.Entry(-tokens), a.Expires)\n",
		New:  "			change := open.Add(now, usage.Entry{Key: a.Key, Net: -tokens}, a.Expires)\n",
	}},
}, {
	Name:   "stop-drops-deferred-settlements",
	Breaks: "V2: an agent that stops without its store leaves its settlements with nobody.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_deferred.go",
		Old:  "	c.outbox.unacked = append(c.outbox.unacked, all...)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestTheBooksKeepADeferredSettlementUntilAnAgentHasMadeIt"},
}}
