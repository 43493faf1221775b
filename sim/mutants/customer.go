package mutants

// customerMutants let a change of a record or a plan, or an erasure, miss its customer.
var customerMutants = []Mutant{{
	Name:   "low-limit-counts-as-idle",
	Breaks: "A custom limit below the default allowances is not divided among the regions.",
	Edits: []Edit{{
		File: "coordinator/core/budget/planner_allowance.go",
		Old:  " || !defaultsFit(b, o) {",
		New:  " {",
	}},
	Test: Test{"coordinator/core/budget", "TestALowCustomLimitIsDividedAmongTheRegions"},
}, {
	Name:   "amendment-leaves-allowances",
	Breaks: "R8: only the planner caps the allowances of a changed record.",
	Edits: []Edit{{
		File: "coordinator/core/budget/amend.go",
		Old:  "\tb.behaviour.requireFit(b, a)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestTheNextRoundCapsAnOvergrantedKeyWithoutThePlanner"},
}, {
	Name:   "late-cost-leaves-allowances",
	Breaks: "R8: only the planner caps the other regions' allowances after a late cost.",
	Edits: []Edit{{
		File: "coordinator/core/budget/booking.go",
		Old:  "\tb.behaviour.requireFit(b, a)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestTheNextRoundCapsAnOvergrantedKeyWithoutThePlanner"},
}, {
	Name:   "recheck-postponed-for-ever",
	Breaks: "R8: the planner can keep a line stale.",
	Edits: []Edit{{
		File: "coordinator/core/budget/booking.go",
		Old:  "\tp.Bookings = b.behaviour.limitPostponing(b, r, p.Bookings)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestMoreOvergrantedKeysThanALineListsAreCappedToo"},
}, {
	Name:   "plan-keeps-its-old-limit",
	Breaks: "V8: an edit of a plan does not reach its accounts.",
	Edits: []Edit{{
		File: "coordinator/core/budget/catch_up.go",
		Old:  "b.followPlans(a, plans)",
		New:  "_ = plans",
	}},
	Test: Test{"coordinator/core/budget", "TestAnEditOfAPlanReachesItsCustomers"},
}, {
	Name:   "late-entry-restores-a-plan",
	Breaks: "V8: a late entry puts an account back on its plan's old limit.",
	Edits: []Edit{{
		File: "coordinator/core/budget/booking.go",
		Old:  "\tbk.Entries = b.mapPlans(r, bk.Entries)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestALateEntryNeitherRestoresAnOldLimitNorCostsBalance"},
}, {
	Name:   "lowered-plan-costs-balance",
	Breaks: "V4: a balance pays for usage that was included when it was served.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "max(a.chosen, e.Chosen, e.Mapped.Highest)",
		New:  "max(a.chosen, e.PlanLimit().Highest)",
	}},
	Test: Test{"coordinator/core/budget", "TestALateEntryNeitherRestoresAnOldLimitNorCostsBalance"},
}, {
	Name:   "balance-hides-usage",
	Breaks: "A hint leaves out the usage above the last plan, which a larger one then admits again.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_hint.go",
		Old:  "if a.isPrepaid() {\n\t\tused -= ",
		New:  "if true {\n\t\tused -= ",
	}},
	Test: Test{"coordinator/core/budget", "TestABalanceHidesNoUsageFromALargerPlan"},
}, {
	Name:   "claimed-refund-is-spent",
	Breaks: "V4: a region admits a refund that a reversed top-up has claimed.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_hint.go",
		Old:  "\tused = usage.Add(used, a.claimedRefunds(t))\n",
		New:  "",
	}},
	Test: Test{"regional/core/decider", "TestAReversedTopUpKeepsItsRefund"},
}, {
	Name:   "erasure-crosses-domains",
	Breaks: "V7: an erasure drops the usage of a customer in a domain with a similar name.",
	Edits: []Edit{{
		File: "coordinator/core/budget/erasure.go",
		Old:  "if e.Domain != 0 && e.Domain != domainMark(domain) {",
		New:  "if false {",
	}},
	Test: Test{"coordinator/core/budget", "TestAnErasureSparesDomainsWithSimilarNames"},
}, {
	Name:   "restore-forgets-erasures",
	Breaks: "V7: after a restore, late usage reopens an erased account.",
	Edits: []Edit{{
		File: "coordinator/core/budget/booking.go",
		Old:  "\tb.erasures.restoreBackup(p.Tombstones)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestAnErasureSurvivesARestoreForAnotherDay"},
}, {
	Name:   "restore-leaves-retired-terms",
	Breaks: "The hints that a region gets after a restore outlast a rename before its next report.",
	Edits: []Edit{{
		File: "coordinator/core/budget/planner.go",
		Old:  " || planned.mayKeepRetiredHints(b, batch):",
		New:  ":",
	}},
	Test: Test{"coordinator/core/budget", "TestTermsLeaveARegionThatWasAwayRightAfterARestore"},
}}
