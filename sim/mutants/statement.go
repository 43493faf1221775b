package mutants

// statementMutants divide a period's costs wrongly, or mistake an estimate for a cost.
var statementMutants = []Mutant{{
	Name:   "balance-pays-at-booking",
	Breaks: "The balance pays only when a charge is booked, so a top-up leaves earlier overage on the invoice.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_statement.go",
		Old:  "	return max(-p.Paid, min(excess.Tokens, balance))\n",
		New:  "	return min(0, max(-p.Paid, excess.Tokens))\n",
	}},
}, {
	Name:   "last-plan-covers-the-period",
	Breaks: "After a downgrade, the period has the smaller plan.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_statement.go",
		Old:  "return largerPlan(a.statement.Largest, a.statement.Newest)",
		New:  "return a.statement.Newest",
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
	Name:   "highest-limit-covers-the-period",
	Breaks: "A limit that was too high for a moment makes the whole period free.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_statement.go",
		Old:  "min(tier.Limit-s.Taken, usage.Add(amount, tier.Used))",
		New:  "tier.Limit-s.Taken",
	}},
	Test: Test{"coordinator/core/budget", "TestEveryLineEqualsTheBookKeepers"},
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
}}
