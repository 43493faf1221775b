package mutants

// meterMutants make a meter of final costs too high or too low.
var meterMutants = []Mutant{{
	Name:   "final-meter-counts-estimates",
	Breaks: "A reservation adds its estimate to a meter of final costs.",
	Edits: []Edit{{
		File: "regional/core/decider/meters_final.go",
		Old:  "return min(0, cost(req, i))",
		New:  "return cost(req, i)",
	}},
}, {
	Name:   "settlement-follows-the-edit",
	Breaks: "A meter is settled by the current rule, although `counts` has changed since the reservation.",
	Edits: []Edit{{
		File: "regional/core/decider/budgets_accounts.go",
		Old:  "q.ask.Cost = owed[q.ask.Key]\n",
		New:  "if !q.limit.IsMeter() {\nq.ask.Cost = owed[q.ask.Key]\n}\n",
	}},
}, {
	Name:   "final-cost-charged-and-refunded",
	Breaks: "A final cost without an answer is charged again in memory, so the meter depends on a refund.",
	Edits: []Edit{{
		File: "regional/core/decider/purpose.go",
		Old:  "case t.isFinalCost(c, q):",
		New:  "case false:",
	}},
	Test: Test{"regional/core/decider", "TestAFinalCostWithoutAnAnswerIsNeverBookedTwice"},
}, {
	Name:   "late-final-cost-is-refunded",
	Breaks: "A final cost that Redis has answered late is refunded, although nothing has charged it again.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_undo.go",
		Old:  "toRefund[i] = 0\n",
		New:  "toRefund[i] = net[i]\n",
	}},
	Test: Test{"regional/core/decider", "TestAFinalMeterCountsTheActualCostOnce"},
}, {
	Name:   "final-cost-has-no-ticket",
	Breaks: "The cost that a settlement adds is lost with the data of Redis.",
	Edits: []Edit{{
		File: "regional/core/allowance/reporter_tickets.go",
		Old:  "a.Purpose.IsReserved()",
		New:  "a.Purpose == usage.Reservation",
	}},
}, {
	Name:   "handover-drops-the-estimate",
	Breaks: "A settlement that another agent adopts adds only its difference to a meter of final costs.",
	Edits: []Edit{{
		File: "regional/core/settle/handover.go",
		Old:  "out.Estimate = d.Estimate\n\t\tfor _, e := range d.Entries {\n\t\t\tout.Entries = append(out.Entries, [2]",
		New:  "for _, e := range d.Entries {\n\t\t\tout.Entries = append(out.Entries, [2]",
	}},
	Test: Test{"regional/core/settle", "TestAHandoverKeepsTheEstimate"},
}, {
	Name:   "adopts-without-rules",
	Breaks: "An agent adopts a handed-over settlement before it has rules, and loses it.",
	Edits: []Edit{{
		File: "regional/core/settle/wiring.go",
		Old:  "e.Adoption() != nil",
		New:  "true",
	}},
	Test: Test{"regional/core/settle", "TestAnOfferBeforeTheRulesLosesNoSettlement"},
}}
