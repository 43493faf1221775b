package mutants

// statementMutants divide a period's costs wrongly, or mistake an estimate for a cost.
var statementMutants = []Mutant{{
	Name:   "balance-pays-at-booking",
	Breaks: "The balance pays only when a charge is booked, so a top-up leaves earlier overage on the invoice.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_statement.go",
		Old:  "	return max(-p.Paid, min(a.sums.of(excess), balance))\n",
		New:  "	return min(0, max(-p.Paid, excess.Tokens))\n",
	}},
	Test: Test{"coordinator/core/budget", "TestEveryLineEqualsTheBookKeepers"},
}, {
	Name:   "last-plan-covers-the-period",
	Breaks: "After a downgrade, the period has the smaller plan.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_statement_plan.go",
		Old:  "return isExceeded || use.Last >= a.period.Start+firstHour",
		New:  "return isExceeded",
	}},
}, {
	Name:   "lowered-limit-is-invoiced",
	Breaks: "What a higher limit has included becomes overage when that limit ends.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "	a.noteUsage(t, e, e.Net-covered)\n",
		New:  "",
	}},
}, {
	Name:   "command-forgets-the-replaced-plan",
	Breaks: "A downgrade drops the plan that was paid for, unless the product was used under it.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_plan_change.go",
		Old:  "if change.isUnconfirmed() && change.At > a.period.Start+firstHour {",
		New:  "if false {",
	}},
	Test: Test{"coordinator/core/budget", "TestEveryShopperGetsTheBookKeepersLines"},
}, {
	Name:   "stale-request-restores-the-plan",
	Breaks: "One request from a stale cache undoes a cancellation.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "if a.statement.Change.overrules(e.Plan, e.Latest) {",
		New:  "if false {",
	}},
}, {
	Name:   "job-gets-its-plan-again",
	Breaks: "A job that outlasts a cancellation is included up to the old plan's whole size.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "if t.version.outlastsPlan(a, e) {",
		New:  "if false {",
	}},
}, {
	Name:   "highest-limit-covers-the-period",
	Breaks: "A limit that was too high for a moment makes the whole period free.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_statement.go",
		Old:  "min(tier.Limit-s.Taken, a.sums.add(amount, tier.Used))",
		New:  "tier.Limit-s.Taken",
	}},
	Test: Test{"coordinator/core/budget", "TestEveryLineEqualsTheBookKeepers"},
}, {
	Name:   "merge-forgets-a-higher-limit",
	Breaks: "After a merge, what was used under a higher limit uses up a lower one.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_merge.go",
		Old:  "if tier.Limit-taken < displaced {",
		New:  "if tier.Limit-taken < displaced || true {",
	}},
	Test: Test{"coordinator/core/budget", "TestWhatAPeriodIncludesAfterAMerge"},
}, {
	Name:   "estimate-is-charged",
	Breaks: "The books charge a hold, so a crashed call reaches the invoice.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "	if e.IsHold() {\n",
		New:  "	if false {\n",
	}},
}, {
	Name:   "hold-leaves-its-room",
	Breaks: "Allowances ignore the holds, so running calls can exceed a strict limit.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_hold.go",
		Old:  "	if held == 0 {\n",
		New:  "	if true {\n",
	}},
}, {
	Name:   "hold-expires-by-the-clock",
	Breaks: "A hold expires while a partitioned region has its cost, so the others spend that again.",
	Edits: []Edit{{
		File: "coordinator/core/budget/holds.go",
		Old:  "		if p.mayOweSettlements(now, b, r) {\n",
		New:  "		if r == nil {\n",
	}},
	Test: Test{"coordinator/core/budget", "TestNoHoldExpiresWhileARegionMayHaveItsCost"},
}, {
	Name:   "hold-never-expires",
	Breaks: "The estimate of a crashed call stays held for good.",
	Edits: []Edit{{
		File: "coordinator/core/budget/holds.go",
		Old:  "a.dropHolds(isOver)",
		New:  "",
	}},
}, {
	Name:   "hold-waits-for-every-region",
	Breaks: "One silent region keeps the strict holds of all others from expiring.",
	Edits: []Edit{{
		File: "coordinator/core/budget/holds.go",
		Old:  "return h.mayBeOf(region) && !a.limit",
		New:  "return !a.limit",
	}},
}, {
	Name:   "local-first-hold-waits",
	Breaks: "The hold of a local-first budget does not expire while its region is silent.",
	Edits: []Edit{{
		File: "coordinator/core/budget/holds.go",
		Old:  " && !a.limit.IsLocalFirstBudget()",
		New:  "",
	}},
}, {
	Name:   "holds-cause-a-refusal",
	Breaks: "customer.refused comes while running calls hold the budget, and nothing is charged.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_hold.go",
		Old:  "a.ifCharged(t, a.chosen, a.doubtfulAt(t))",
		New:  "a.ifCharged(t, a.chosen, a.heldAt(t))",
	}},
}, {
	Name:   "hint-hides-its-holds",
	Breaks: "A denial that only booked holds cause says to retry when the period ends.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_hint.go",
		Old:  "if len(a.holds) > 0 && t.version.tellsHoldsApart() {",
		New:  "if false {",
	}},
	Test: Test{"regional/core/decider", "TestADenialThatOnlyHoldsCauseIsBrief"},
}, {
	Name:   "unbooked-holds-look-spent",
	Breaks: "A denial that only the region's latest holds cause says to retry when the period ends.",
	Edits: []Edit{{
		File: "regional/core/allowance/lines_holds.go",
		Old:  "sum = usage.Add(sum, holds.net)",
		New:  "sum = min(sum, holds.net)",
	}},
	Test: Test{"regional/core/decider", "TestADenialThatOnlyHoldsCauseIsBrief"},
}, {
	Name:   "request-ignores-a-release",
	Breaks: "A strict budget denies a call that fits, until the last settlement is booked.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter.go",
		Old:  ", !v.Fits && needsRefunds(a, v):",
		New:  ":",
	}},
	Test: Test{"regional/core/decider", "TestAStrictBudgetAdmitsTheCallRightAfterASettlement"},
}, {
	Name:   "refusal-outlasts-a-release",
	Breaks: "A refusal that has missed a release denies the request once that is booked.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_refusal.go",
		Old:  "if !needsRefunds(a, v) {",
		New:  "if true {",
	}},
	Test: Test{"regional/core/decider", "TestARefusalDoesNotOutlastTheReleaseThatItHasMissed"},
}, {
	Name:   "top-up-is-confirmed-early",
	Breaks: "The API confirms a top-up before the regions know it, so the next call is denied.",
	Edits: []Edit{{
		File: "coordinator/internal/billing/customer_change.go",
		Old:  "} else if givesMore(c, before, after) {",
		New:  "} else if givesMore(c, before, after) && false {",
	}},
	Test: Test{"deployments/quoratetest", "TestTheCallAfterAConfirmedTopUpOrRaiseIsAdmitted"},
}}
