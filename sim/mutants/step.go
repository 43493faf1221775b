package mutants

// stepMutants break the one step in which a request pays its rates and budgets,
// or what undoes a step that came too late.
var stepMutants = []Mutant{
	{
		Name:   "denied-request-pays-its-rates",
		Breaks: "A request that a budget denies is charged to its rates.",
		Edits: []Edit{{
			File: "regional/enforce/reference.go",
			Old:  "res.Verdicts = buckets.Judge(bucketsNow, t.Asks)",
			New:  "_, res.Verdicts = buckets.Take(bucketsNow, t.Asks)",
		}},
		Test: Test{"regional/core/decider", "TestRatesAndBudgetsAreChargedForAllOrNone"},
	}, {
		Name:   "rates-before-budgets",
		Breaks: "A request charges its rates, then asks its budgets, and gives the rates back if these deny.",
		Edits: []Edit{{
			File: "regional/core/decider/budgets.go",
			Old:  "	res, outcomes, err := call(ctx, now, take)\n",
			New: `	rates := take
	rates.Budgets = nil
	rates.Asks = slices.Clone(take.Asks)
	var first enforce.TakeResult
	if len(rates.Asks) > 0 {
		if first, err = t.e.callStore(ctx, rates); err != nil {
			return first, err
		}
	}
	rest := take
	if first.Admitted {
		rest.Asks = nil
	}
	res, outcomes, err := call(ctx, now, rest)
	if first.Admitted {
		res.Verdicts = first.Verdicts
	}
	if first.Admitted && !res.Admitted {
		for i := range rates.Asks {
			rates.Asks[i].Cost = -rates.Asks[i].Cost
		}
		_, _ = t.e.callStore(context.WithoutCancel(ctx), rates)
	}
`,
		}},
	}, {
		Name:   "script-charges-rates-of-a-spent-budget",
		Breaks: "The short path of the script charges the rates of a request that a budget denies.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/take.lua",
			Old:  "      local taken = ask.cost * admitted\n",
			New:  "      local taken = ask.cost * (judgeBudgets and set.requests or admitted)\n",
		}},
		Test: Test{"regional/redisbucket", "TestARateAndABudgetAreOneScriptCall"},
	}, {
		Name:   "stray-is-forgotten",
		Breaks: "Nobody undoes a call whose request has not waited for it.",
		Edits: []Edit{{
			File: "regional/core/decider/store_call.go",
			Old:  "		reporter.Undo(now, stray)\n",
			New:  "		_ = stray\n",
		}},
	}, {
		Name:   "pending-stray-counts-as-uncharged",
		Breaks: "A call that the store has not answered yet is taken to have charged nothing.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_undo.go",
			Old:  "		case err == nil:\n",
			New:  "		case err == nil || errors.Is(err, ErrPending):\n",
		}},
	}, {
		Name:   "doubt-goes-against-the-customer",
		Breaks: "A call of which nobody knows what became of it stays charged.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_undo.go",
			Old:  "net[i] = max(0, a.Cost)",
			New:  "net[i] = 0 * a.Cost",
		}},
		Test: Test{"coordinator/core/budget", "TestDoubtWaivesOnlyTheDoubtfulRequest"},
	}, {
		Name:   "doubt-refunds-earlier-usage",
		Breaks: "A call that a store has lost with its data is refunded, although it was never booked.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_undo.go",
			Old:  "			net[i] = 0\n",
			New:  "",
		}},
	}, {
		Name:   "pause-renews-the-allowance",
		Breaks: "Without its store, an agent ignores what it has admitted and not yet reported.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_fallback.go",
			Old:  "v.Allowance-unreported-",
			New:  "v.Allowance-0*unreported-",
		}},
		Test: Test{"regional/core/decider", "TestAStrictBudgetGoesOnFromItsUnreportedUsage"},
	}, {
		Name:   "grown-allowance-is-divided",
		Breaks: "Without their store, several agents divide an allowance that has grown, and is probably spent.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_fallback.go",
			Old:  "min(v.Allowance, c.Outage.standingFor(a))",
			New:  "max(v.Allowance, 0*c.Outage.standingFor(a))",
		}},
		Test: Test{"coordinator/core/budget", "TestSeveralAgentsDivideOnlyTheStandingAllowance"},
	}, {
		Name:   "call-after-the-question",
		Breaks: "A call is executed after its agent was told that it has charged nothing.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/budget_take.lua",
			Old:  "== 'void' then",
			New:  "== 'never' then",
		}},
		Test: Test{"regional/redisbucket", "TestACallThatComesAfterTheQuestionDoesNothing"},
	}, {
		Name:   "receipt-is-overwritten",
		Breaks: "A lane goes on using the name of a receipt that somebody is going to ask for.",
		Edits: []Edit{{
			File: "regional/redisbucket/batch_send.go",
			Old:  "			f.receipts = 0\n",
			New:  "			continue\n",
		}},
		Test: Test{"regional/redisbucket", "TestTheReceiptSaysWhatALostCallHasCharged"},
	}, {
		Name:   "outage-is-not-brought-along",
		Breaks: "After an outage the store admits again what the agent has admitted meanwhile.",
		Edits: []Edit{{
			File: "regional/core/decider/store_call.go",
			Old:  "	reporter.Prepare(now, t.Budgets)\n",
			New:  "",
		}},
		Test: Test{"regional/core/decider", "TestWhatWasAdmittedWithoutTheStoreCountsWhenItIsBack"},
	}, {
		Name:   "handover-is-dropped",
		Breaks: "An agent that stops takes a handover for booked when the leader has answered at all.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_round.go",
			Old:  "	if resp.Taken {\n",
			New:  "	if len(r.Handed) > 0 {\n",
		}},
		Test: Test{"coordinator/core/budget", "TestAHandoverThatWasNotCommittedIsRepeated"},
	}, {
		Name:   "handover-is-booked-twice",
		Breaks: "The books do not know a handover that comes again.",
		Edits: []Edit{{
			File: "coordinator/core/budget/handover.go",
			Old:  "len(handed) == 0 || b.hasTaken(handed[0].ID) {",
			New:  "len(handed) == 0 {",
		}},
		Test: Test{"coordinator/core/budget", "TestAHandoverIsBookedOnce"},
	}, {
		Name:   "evicted-exceptions-go-unnoticed",
		Breaks: "A line whose per-key allowances are gone serves its keys by the default.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/budget_take.lua",
			Old:  "    if onDefault and hasLostAllowances(",
			New:  "    if false and hasLostAllowances(",
		}},
		Test: Test{"regional/redisbucket", "TestALineThatHasLostPerKeyAllowancesIsReset"},
	},
}
