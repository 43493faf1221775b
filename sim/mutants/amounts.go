package mutants

// amountMutants let a sum stop at quota.MaxTokens. A simulation with costs of billions finds them.
var amountMutants = []Mutant{{
	Name:   "largest-amount-is-a-cap",
	Breaks: "A cost without a cap is charged only until the period's usage reaches 9 billion.",
	Edits: []Edit{{
		File: "regional/core/allowance/lines.go",
		Old:  "case a.IsUnchecked() && a.Treatment == usage.Capped:\n",
		New: "case a.IsUnchecked():\nif a.Treatment != usage.Capped {\n" +
			"copied := *a\na = &copied\na.MaxUsed = quota.MaxTokens\n}\n",
	}},
}, {
	Name:   "full-entry-drops-costs",
	Breaks: "A key's unreported usage stops at 9 billion.",
	Edits: []Edit{{
		File: "regional/core/allowance/lines_spill.go",
		Old:  "if !old.overflows(e.Net) ||",
		New:  "if true ||",
	}},
}, {
	Name:   "sums-stay-narrow",
	Breaks: "An account's usage, balance and timeline stop at 9 billion.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_sums.go",
		Old:  "{ return sumRange{} }",
		New:  "{ return sumRange{isNarrow: true} }",
	}},
}, {
	Name:   "refund-ignores-the-carry",
	Breaks: "A refund finds no charge if 9 billion were charged after its request.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_refund.go",
		Old:  "max(0, a.sums.of(a.period.TotalCharged()))",
		New:  "max(0, a.period.Charged)",
	}},
}}

// hugePeriodMutants need a period of 10^14.
var hugePeriodMutants = []Mutant{{
	Name:   "invoice-stops-with-the-sums",
	Breaks: "A period's charges stop at 2.3 trillion, like an account's other sums.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_period.go",
		Old:  "p.ChargedCarry = charged.Carry\n",
		New:  "p.ChargedCarry = min(charged.Carry, int64(maxSum/quota.Token))\n",
	}},
	Test: Test{"coordinator/core/budget", "TestBillionsInMemoryReachTheBooks"},
}}

// amountAdapterMutants are in code that the simulator does not run, or need a request that it does not send.
var amountAdapterMutants = []Mutant{{
	Name:   "script-caps-at-the-largest-amount",
	Breaks: "Redis charges a cost without a cap only until the period's usage reaches 9 billion.",
	Edits: []Edit{{
		File: "regional/redisbucket/script_budgets.go",
		Old:  "usageCap = -1",
		New:  "usageCap = int64(quota.MaxTokens)",
	}},
	Test: Test{Package: "regional/redisbucket", Name: "TestOnlyACapStopsALateCost"},
}, {
	Name:   "script-drops-costs-of-a-full-entry",
	Breaks: "A key's unreported usage in Redis stops at 9 billion.",
	Edits: []Edit{{
		File: "regional/redisbucket/scripts/budget_entry.lua",
		Old:  "if (net > MAX or net < -MAX) and",
		New:  "if false and",
	}},
	Test: Test{Package: "regional/redisbucket", Name: "TestABatchHasAllOfManyBillions"},
}, {
	Name:   "charge-log-drops-its-carry",
	Breaks: "The sum of a key's logged charges stops at 9 billion.",
	Edits: []Edit{{
		File: "regional/redisbucket/budget_round.go",
		Old:  "for range e.carry {",
		New:  "for range 0 {",
	}},
	Test: Test{Package: "regional/redisbucket", Name: "TestAChargeLogHasAllOfManyBillions"},
}, {
	Name:   "descriptors-add-up-in-silence",
	Breaks: "Two descriptors of 5 billion are charged to their budget as 9 billion.",
	Edits: []Edit{{
		File: "regional/core/decider/max_cost.go",
		Old:  "sums[k] += amount",
		New:  "sums[k] = amount",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestDescriptorsOfOneKeyAreBoundedTogether"},
}}
