package mutants

// invoiceMutants break the rules V1 to V6 of package budget. The auditor of the worlds with a company finds them.
var invoiceMutants = []Mutant{{
	Name:   "anchor-moves-the-start",
	Breaks: "V1: a new calendar gives a period that is in use another start.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_period.go",
		Old:  "	return rules.Window{Start: w.Start, End: next.End}, true\n",
		New:  "	return next, true\n",
	}},
}, {
	Name:   "new-key-opened-before-its-account-moves",
	Breaks: "V5: a charge opens the new key of an account that is behind, so the account is merged instead of moved.",
	Edits: []Edit{{
		File: "coordinator/core/budget/books_accounts.go",
		Old:  "	b.catchUpSourcesOf(k)\n",
		New:  "",
	}},
}, {
	Name:   "backup-without-shortened",
	Breaks: "A backup drops the mark of a period that an earlier restore has shortened.",
	Edits: []Edit{{
		File: "coordinator/core/budget/state.go",
		Old:  "a.hasPeriod() && a.runningPeriod(&b.accountContext).Shortened",
		New:  "false",
	}},
}, {
	Name:   "anchor-without-its-minutes",
	Breaks: "V1: periods begin at the full hour before their anchor.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_period.go",
		Old:  "		return anchor.Time.PastHour()\n",
		New:  "		return 0\n",
	}},
}, {
	Name:   "renewal-counts-again",
	Breaks: "V1: a renewal closes a period each time that it is sent.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_change.go",
		Old:  "earlier.Tokens == c.TopUp, renewed:",
		New:  "earlier.Tokens == c.TopUp, renewed && false:",
	}},
}, {
	Name:   "charge-into-an-ended-period",
	Breaks: "V2: a charge is booked before the period that has ended is closed.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_charge.go",
		Old:  "	events := a.advance(t)\n	t.version.dateLargestPlan(a)\n",
		New:  "	var events []Event\n	a.refill(t)\n	t.version.dateLargestPlan(a)\n",
	}},
}, {
	Name:   "removal-erases-charges",
	Breaks: "V2: removing a record takes from the invoice what its balance has paid.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_change.go",
		Old:  "	c.Record = nil\n",
		New:  "	c.Record = nil\n	newestVersion{}.addToPeriod(&a.period.Period, -a.period.Paid, -a.period.Paid)\n",
	}},
}, {
	Name:   "reset-erases-charges",
	Breaks: "V2: a reset takes the charges off the invoice.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account.go",
		Old:  "	a.statement.Taken = 0\n",
		New:  "	a.statement.Taken = 0\n	newestVersion{}.addToPeriod(&a.period.Period, -a.usedAt(t), 0)\n",
	}},
}, {
	Name:   "late-refund-makes-room",
	Breaks: "V3: a refund for a closed period counts in the running one.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_refund.go",
		Old:  "	for _, p := range likely {\n		remaining -= a.correct(t, p, made, remaining)\n	}\n",
		New:  "",
	}},
}, {
	Name:   "correction-keeps-the-credit",
	Breaks: "V3: a correction does not return what the balance has paid.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_refund.go",
		Old:  "	c.Balance = a.sums.add(c.Balance, toBalance)\n",
		New:  "",
	}},
}, {
	Name:   "corrections-without-end",
	Breaks: "V3: each correction may be as large as its period, whatever earlier ones took.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_refund.go",
		Old:  "			p.Charged -= x.Refunded\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestStories"},
}, {
	Name:   "restore-marks-nothing",
	Breaks: "V3: no period says that a restore has shortened it.",
	Edits: []Edit{{
		File: "coordinator/core/budget/booking.go",
		Old:  "		b.lost = gap{Start: p.Now}\n",
		New:  "		b.lost = gap{}\n",
	}},
}, {
	Name:   "removed-customer-keeps-balance",
	Breaks: "V4: a removed customer keeps their balance.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_change.go",
		Old:  "	c.Balance = 0\n",
		New:  "",
	}},
}, {
	Name:   "removal-forgets-ids",
	Breaks: "V4: a top-up counts again after its record was removed.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_change.go",
		Old:  "	c.Former = c.Record.TopUps\n",
		New:  "	c.Former = nil\n",
	}},
}, {
	Name:   "take-back-overdraws",
	Breaks: "V4: taking back more than is left leaves a debt.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_change.go",
		Old:  "t.Tokens+t.Missing)",
		New:  "t.Tokens)",
	}},
}, {
	Name:   "import-counts-again",
	Breaks: "V4: a repeated import brings its balance again.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_change.go",
		Old:  "!had && c.Brought.Balance != 0",
		New:  "(had || !had) && c.Brought.Balance != 0",
	}},
}, {
	Name:   "accounts-stay-behind",
	Breaks: "V5: accounts do not follow a budget that is renamed.",
	Edits: []Edit{{
		File: "coordinator/core/budget/follow.go",
		Old:  "	b.fallBehind(was, moved)\n",
		New:  "	b.fallBehind(was, moved && false)\n",
	}},
}, {
	Name:   "former-keys-are-lost",
	Breaks: "V5: what regions report under a former key does not reach the account.",
	Edits: []Edit{{
		File: "coordinator/core/budget/charge.go",
		Old:  "	successor := b.successorOf(e.Key)\n",
		New:  "	successor := quota.Key(\"\")\n",
	}},
}, {
	Name:   "period-named-by-its-charges",
	Breaks: "V6: the name of a period's end depends on its sum, so a restore changes it.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_period.go",
		Old:  "dedupKey(\"ended\", int64(p.Start))",
		New:  "dedupKey(\"ended\", int64(p.Start), int64(p.Charged))",
	}},
}, {
	Name:   "refused-again-and-again",
	Breaks: "V6: each denied request is an event.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_event.go",
		Old:  "	c.Refused = next\n",
		New:  "",
	}},
}, {
	Name:   "refused-only-once",
	Breaks: "V6: a customer who is refused again after a top-up has no event.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_event.go",
		Old:  "int64(period), int64(c.Funding))",
		New:  "int64(period))",
	}},
	Test: Test{"regional/core/decider", "TestADenialIsOneEventForEachTopUp"},
}, {
	Name:   "estimate-reaches-a-threshold",
	Breaks: "V6: a threshold goes by the budget's estimates, although a meter has the final costs.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_event.go",
		Old:  "	used = t.version.withoutEstimates(t, a, used)\n",
		New:  "",
	}},
	Test: Test{"coordinator/core/budget", "TestAnEstimateNeitherSendsNorUsesUpAWarning"},
}, {
	Name:   "import-overrules-a-request",
	Breaks: "V8: a stale import replaces the plan that a request has named.",
	Edits: []Edit{{
		File: "coordinator/core/budget/account_plan_change.go",
		Old:  "!(c.ImportsPlan && isNamed)",
		New:  "!(c.ImportsPlan && isNamed && false)",
	}},
	Test: Test{"coordinator/core/budget", "TestWhoChoosesThePlan"},
}, {
	Name:   "idle-periods-never-close",
	Breaks: "V6: the leader rolls no shard over, so the periods of idle customers have no event.",
	Edits: []Edit{{
		File: "coordinator/core/budget/planner_sweep.go",
		Old:  "	post.Turn |= s.dueRollovers(b, at)\n",
		New:  "",
	}},
}}
