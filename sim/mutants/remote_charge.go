package mutants

// remoteChargeMutants each remove one guard of remote charges.
var remoteChargeMutants = []Mutant{
	{
		Name:   "payment-of-another-process",
		Breaks: "A restarted agent uses a payment for its predecessor.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  "\tcharge := c.open[res.ID]\n",
			New:  "\tres.ID.Process = c.process\n\tcharge := c.open[res.ID]\n",
		}},
		Test: Test{"regional/core/decider/internal/remotecharge", "TestAResultCountsOnlyForItsOwnCharge"},
	}, {
		Name:   "payment-of-another-session",
		Breaks: "A payment admits its request after the region's session has ended.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  "Session: c.ID.Session",
			New:  "Session: claim.Session",
		}},
		Test: Test{"regional/core/decider/internal/remotecharge", "TestAPaymentCoversOnlyItsClaim"},
	}, {
		Name:   "payment-of-another-key",
		Breaks: "A payment for one limit covers the claim of another.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  "Key: c.ID.Key",
			New:  "Key: claim.Key",
		}},
		Test: Test{"regional/core/decider/internal/remotecharge", "TestAPaymentCoversOnlyItsClaim"},
	}, {
		Name:   "payment-of-another-cost",
		Breaks: "A payment admits a request whose cost an edit has raised meanwhile.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  "Cost: c.ID.Cost",
			New:  "Cost: claim.Cost",
		}},
		Test: Test{"regional/core/decider/internal/remotecharge", "TestAPaymentCoversOnlyItsClaim"},
	}, {
		Name:   "payment-under-another-limit",
		Breaks: "A payment admits its request under a limit that was lowered meanwhile.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  "Limit: c.Limit}",
			New:  "Limit: claim.Limit}",
		}},
		Test: Test{"regional/core/decider/internal/remotecharge", "TestAPaymentCoversOnlyItsClaim"},
	}, {
		Name:   "payment-never-expires",
		Breaks: "A payment admits its request however old it is.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  " && now-c.askedAt < quota.PaymentLife",
			New:  "",
		}},
		Test: Test{"regional/core/decider/internal/remotecharge", "TestAPaymentExpires"},
	}, {
		Name:   "denial-counts-as-payment",
		Breaks: "An agent admits a request whose remote charge was denied.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/client.go",
			Old:  "c.outcome == quota.ChargePaid",
			New:  "c.outcome != quota.ChargeDeclined",
		}},
	}, {
		Name:   "payment-counts-twice",
		Breaks: "The leader passes on a payment again when its result is repeated.",
		Edits: []Edit{{
			File: "coordinator/core/planner/internal/remotecharge/router.go",
			Old:  "\tdelete(r.attempts, res.ID)\n",
			New:  "",
		}},
	}, {
		Name:   "payer-takes-one-token",
		Breaks: "A region pays one token, whatever the request costs.",
		Edits: []Edit{{
			File: "regional/core/decider/remote.go",
			Old:  "ask.Cost = id.Cost",
			New:  "ask.Cost = quota.Token",
		}},
	}, {
		Name:   "payer-keeps-no-reserve",
		Breaks: "A region pays with the tokens that its own requests need.",
		Edits: []Edit{{
			File: "regional/core/decider/remote.go",
			Old:  "if reserve > 0 {",
			New:  "if false {",
		}},
		Test: Test{"regional/core/decider", "TestAPayerKeepsItsReserve"},
	}, {
		Name:   "charge-while-another-limit-denies",
		Breaks: "A request is charged remotely although another limit that denies it needs a lease.",
		Edits: []Edit{{
			File: "regional/core/decider/remote_charge.go",
			Old:  "how = max(how, t.remedyFor(it))",
			New:  "how = min(how, t.remedyFor(it))",
		}},
		Test: Test{"regional/core/decider", "TestNoRemoteChargeWhileAnotherLimitDenies"},
	}, {
		Name:   "one-charge-for-several-limits",
		Breaks: "A request that several limits deny is charged remotely for only one of them.",
		Edits: []Edit{{
			File: "regional/core/decider/remote_charge.go",
			Old:  "r.client.Open(r.cfg.Now(), orders...)",
			New:  "r.client.Open(r.cfg.Now(), orders[0])",
		}},
		Test: Test{"regional/core/decider", "TestEachLimitThatDeniesIsChargedRemotely"},
	}, {
		Name:   "one-payment-for-several-limits",
		Breaks: "The payment for one limit admits a request whose other charge was denied.",
		Edits: []Edit{{
			File: "regional/core/decider/remote_charge.go",
			Old:  "charge != nil && !it.budget && charge.Covers(t.e.remote.cfg.Now(), t.claimOf(it))",
			New:  "charge != nil && slices.ContainsFunc(t.remote.charges, (*remotecharge.Charge).MayBePaid)",
		}},
		Test: Test{"regional/core/decider", "TestEachLimitThatDeniesIsChargedRemotely"},
	}, {
		Name:   "lost-payments-without-a-bound",
		Breaks: "Clients whose own limits are spent drain a shared limit through lost payments.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/remotecharge/risk.go",
			Old:  "r.lossWith(now, s).tokens > s.Max",
			New:  "false",
		}},
		Test: Test{"regional/core/decider", "TestALimitLosesOnlyOnePageOfPayments"},
	}, {
		Name:   "lost-payment-is-not-counted",
		Breaks: "A payment for a request that is then denied counts as a denial.",
		Edits: []Edit{{
			File: "regional/core/decider/remote_charge.go",
			Old:  "Count(charge.ID, \"lost\")",
			New:  "Count(charge.ID, \"denied\")",
		}},
	}, {
		Name:   "pool-pays-without-a-commit",
		Breaks: "A payment of the pool counts although its entry may be lost.",
		Edits: []Edit{{
			File: "coordinator/core/planner/internal/remotecharge/pool.go",
			Old:  "errs != nil && errs[i] == nil",
			New:  "(errs == nil || errs[i] == nil)",
		}},
	}, {
		Name:   "pool-pays-for-nothing",
		Breaks: "A pool keeps the tokens that it pays.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/spend.go",
			Old:  "a.level -= op.Tokens",
			New:  "",
		}},
	}, {
		Name:   "pool-pays-more-than-it-has",
		Breaks: "The ledger accepts a payment beyond the tokens of the pool.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/spend.go",
			Old:  "case op.Tokens > a.Level(l.clock):",
			New:  "case false:",
		}},
	}, {
		Name:   "pool-pays-for-an-ended-session",
		Breaks: "The ledger accepts a payment for a session that has ended.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/spend.go",
			Old:  "if op.Session == 0 && paysWithoutSession",
			New:  "if paysWithoutSession",
		}},
		Test: Test{"coordinator/core/ledger", "TestSpendIsRefused"},
	}, {
		Name:   "pool-pays-from-a-woken-share",
		Breaks: "A pool pays from a share that its region may be using again.",
		Edits: []Edit{{
			File: "coordinator/core/planner/remote_charges_view.go",
			Old:  " && t.sharesOutsleepPayment(now, l) {",
			New:  " {",
		}},
		Test: Test{"coordinator/core/planner", "TestThePoolPaysNothingFromAShareThatMayHaveWoken"},
	}, {
		Name:   "charge-during-an-edit",
		Breaks: "A limit is charged remotely while some regions still enforce its old number.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/spend.go",
			Old:  "if len(l.configs) == 1 {",
			New:  "if len(l.configs) >= 1 {",
		}},
		Test: Test{"coordinator/core/ledger", "TestThePoolPaysNoSessionDuringAnEditOfItsLimit"},
	},
}
