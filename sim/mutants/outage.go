package mutants

// outageMutants break on_store_failure: bounded.
var outageMutants = []Mutant{{
	Name:   "unpaid-hits-without-end",
	Breaks: "An agent gives a key further unpaid hits, although nobody has paid the first.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/remotecharge/unpaid_hits.go",
		Old:  "u.byKey[k] == nil && len(u.byKey) < u.maxKeys",
		New:  "len(u.byKey) < u.maxKeys",
	}},
}, {
	Name:   "burst-renewed-despite-debt",
	Breaks: "An agent forgets its bucket although the store is in debt, so each outage gives another burst.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/probe.go",
		Old:  "debt == 0 && f.owed == 0",
		New:  "f.owed == 0",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestOnlyTheStoresLevelRenewsTheInitialBurst"},
}, {
	Name:   "no-catch-up",
	Breaks: "The first agent that finds the store again spends what the others have admitted from memory.",
	Edits: []Edit{{
		File: "regional/core/decider/store_catch_up.go",
		Old:  "if t.keepsToPart(it) {",
		New:  "if t.keepsToPart(it) && false {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestARecoveredStoreDoesNotHandOutWhatMemoryHasSpent"},
}, {
	Name:   "burst-for-a-newcomer",
	Breaks: "An agent that starts during an outage gives a spent client another burst.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/bucket_bounded.go",
		Old:  "if o.membership.joined {",
		New:  "if o.hasPart() {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestARestartedAgentGivesNoInitialBurst"},
}, {
	Name:   "refill-beside-a-reservation",
	Breaks: "A bucket refills the tokens that wait for a slow store, and then gets them back as well.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/catch_up.go",
		Old:  "balance.Capacity.Burst-o.reserved[k]",
		New:  "balance.Capacity.Burst",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestReservedTokensLeaveNoRoomForRefill"},
}, {
	Name:   "overdue-debt-is-spent-in-the-store",
	Breaks: "While one node of a Redis Cluster is down, memory and another node hand out the same refill.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/catch_up.go",
		Old:  "(isCatchingUp || refillsInMemory)",
		New:  "(isCatchingUp || refillsInMemory && false)",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestAStoreThatWorksInPartDoesNotHandOutTheRefillOfMemory"},
}, {
	Name:   "no-charge-on-a-healthy-node",
	Breaks: "While one node of a Redis Cluster is down, small limits deny all keys on the others.",
	Edits: []Edit{{
		File: "regional/core/decider/store_down_remote.go",
		Old:  "case !it.connected():",
		New:  "case false:",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestARemoteChargePaysForWhatTheStoreDeniesWithoutASession"},
}, {
	Name:   "store-failure-silences-the-leader",
	Breaks: "A sync that fails in the store stops remote charges, although the leader answers.",
	Edits: []Edit{{
		File: "regional/core/agentloop/remote_charges.go",
		Old:  "errors.Is(err, enforce.ErrStoreDown)",
		New:  "errors.Is(err, enforce.ErrStoreDown) && false",
	}},
	Test: Test{Package: "regional/core/agentloop", Name: "TestOnlyAFailureOfTheLeaderStopsRemoteCharges"},
}, {
	Name:   "outage-denies-everything",
	Breaks: "Without Redis, a bounded limit fails closed.",
	Edits: []Edit{{
		File: "regional/core/decider/store_down_admit.go",
		Old:  "if t.timeout == deadlineTooShort && !it.budget",
		New:  "if (t.timeout == deadlineTooShort || t.hasBoundedPolicy(it)) && !it.budget",
	}},
}, {
	Name:   "no-tally",
	Breaks: "The leader approves nothing, so a client is denied while their tokens are in a lease of the failed region.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tallies.go",
		Old:  "if r == nil {",
		New:  "if true {",
	}},
}, {
	Name:   "tally-of-the-whole-limit",
	Breaks: "The leader approves at the rate of the whole limit, of which other regions are spending their parts.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tallies.go",
		Old:  "held := a.Reserved(r.name)",
		New:  "held := a.Limit().Capacity",
	}},
}, {
	Name:   "tally-ignores-usage",
	Breaks: "The leader approves what the agents have already admitted from memory.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tallies.go",
		Old:  "found.Debit(now, spentOfHolding(u),",
		New:  "found.Debit(now, 0,",
	}},
}, {
	Name:   "approvals-are-spent-again",
	Breaks: "A Redis that recovers hands out the tokens of a window that the leader has approved meanwhile.",
	Edits: []Edit{{
		File: "regional/core/decider/remote.go",
		Old:  "if res.Outcome == quota.ChargeApproved {",
		New:  "if false {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestAnOutageAddsLittleToAWindow"},
}, {
	Name:   "tally-forgets-a-spent-window",
	Breaks: "With one region, the leader approves the tokens of a window that the client has spent before the outage.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tallies.go",
		Old:  "if u.Level >= u.Burst/2 {",
		New:  "if true {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestAWindowThatWasSpentBeforeAnOutageStaysSpent"},
}, {
	Name:   "part-renewed-by-each-charge",
	Breaks: "While Redis catches up, an agent gets its part of a sliding window again whenever it has charged its debt.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/bucket_local.go",
		Old:  "isCatchingUp && !a.Standing.Sliding {",
		New:  "isCatchingUp {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestASlidingWindowsPartIsNotRenewedWhileTheStoreCatchesUp"},
}, {
	Name:   "wasted-refill-is-charged",
	Breaks: "After an outage of seconds, Redis is charged for refill that it has wasted, and locks a steady client out.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/wasted_refill.go",
		Old:  "if idleFor <= 0 {",
		New:  "if true {",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestADebtIsForgivenOnlyForRefillThatNoAgentCouldSpend"},
}, {
	Name:   "lone-agent-is-forgiven",
	Breaks: "An agent that has lost Redis alone is forgiven the refill that the other agents have spent there.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/sleeping.go",
		Old:  "int64(answer.Agents) >= agents",
		New:  "true",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestADebtIsForgivenOnlyForRefillThatNoAgentCouldSpend"},
}, {
	Name:   "debt-of-an-outage-is-final",
	Breaks: "While a bucket repays an outage, its denials are final, although other regions could pay.",
	Edits: []Edit{{
		File: "regional/core/decider/store_down_remote.go",
		Old:  " || it.v.Level < 0):",
		New:  "):",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestSteadyCustomersAreServedAfterABriefOutage"},
}, {
	Name:   "tally-forgets-an-ended-lease",
	Breaks: "The tally of a slow limit starts empty after a failure of Redis has ended the client's lease.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tallies.go",
		Old:  "opened.Keep(now)",
		New:  "opened.Approve(now, opened.Level(now))",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestSteadyCustomersAreServedInAnOutageRightAfterAFailover"},
}, {
	Name:   "refused-session-stops-charges",
	Breaks: "An agent makes no remote charges while its region waits for the session of an earlier Redis to expire.",
	Edits: []Edit{{
		File: "regional/core/agentloop/remote_charges.go",
		Old:  " || errors.Is(err, lease.ErrSecondStore)",
		New:  "",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestSteadyCustomersAreServedWhileTheLeaderRefusesASession"},
}, {
	Name:   "lease-keeps-approved-refill",
	Breaks: "While Redis flaps, a lease collects the refill that the leader has approved, up to its whole burst.",
	Edits: []Edit{{
		File: "regional/core/decider/store_down_approvals.go",
		Old:  "return leaseRefillTime\n",
		New:  "return 0\n",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestFlapsLetNoLeaseKeepWhatWasApproved"},
}, {
	Name:   "used-key-is-waived",
	Breaks: "The leader waives unpaid hits of a key without an account, although the client spends all of its limit.",
	Edits: []Edit{{
		File: "coordinator/core/planner/remote_charges_without_store.go",
		Old:  "Key: k}) == nil",
		New:  "Key: k + \"?\"}) == nil",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestNoUnpaidHitIsWaivedWhileItsKeyIsInUse"},
}, {
	Name:   "payments-postpone-their-slots",
	Breaks: "Each payment of a sliding window's pool delays the return of the earlier ones, until it has no free slot.",
	Edits: []Edit{{
		File: "coordinator/core/ledger/pool_sliding.go",
		Old:  "return float64(early.Tokens) * float64(",
		New:  "return float64(",
	}},
	Test: Test{Package: "coordinator/core/ledger", Name: "TestThePoolOfAWindowPaysForTwoThirdsOfItsSlots"},
}, {
	Name:   "failover-voids-the-records",
	Breaks: "After a failover to a complete replica, the records are void, and a key without one is full.",
	Edits: []Edit{{
		File: "regional/bucket/store.go",
		Old:  "r.counters != s.counters()",
		New:  "r.Incarnation != s.region.Incarnation",
	}},
}, {
	Name:   "every-open-charge-is-at-stake",
	Breaks: "Without Redis, the users of a shared limit get only one user's burst in each round trip.",
	Edits: []Edit{{
		File: "regional/core/decider/remote_risk.go",
		Old:  "if kind == withSession || ",
		New:  "if true || ",
	}, {
		File: "regional/core/decider/remote_risk.go",
		Old:  "if !t.isOverbooked(threat) || ",
		New:  "if ",
	}},
}, {
	Name:   "nothing-is-at-stake",
	Breaks: "Without Redis, a bot that hammers its own spent limit drains the one that it shares.",
	Edits: []Edit{{
		File: "regional/core/decider/remote_risk.go",
		Old:  "return t.isOverbooked(it) || wasDenied",
		New:  "return (t.isOverbooked(it) || wasDenied) && false",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestWithoutTheStoreABotWastesLittleOfASharedLimit"},
}, {
	Name:   "tally-serves-only-its-region",
	Breaks: "A client who leaves a region without Redis is denied, because their tokens stay there.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tally_sharing.go",
		Old:  "if len(down) == 0 {",
		New:  "if true {",
	}},
}, {
	Name:   "tally-advice-is-ignored",
	Breaks: "A healthy region makes no charge for a window whose tokens are in a region without Redis.",
	Edits: []Edit{{
		File: "regional/core/decider/store_down_remote.go",
		Old:  "case it.advice == quota.AdviseTally:",
		New:  "case false:",
	}},
	Test: Test{"sim/internal/world", "TestACustomerWhoMovesIsServedFromTheShareOfAThirdRegion"},
}, {
	Name:   "an-edit-stops-the-tally",
	Breaks: "After a raise, nothing pays for a region without Redis until that is back.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tallies.go",
		Old:  "if a == nil || a.Orphaned() {",
		New:  "if a == nil || !l.IsSettled(a) {",
	}},
	Test: Test{"coordinator/core/planner", "TestATallyKeepsToALoweredLimitAtOnce"},
}, {
	Name:   "an-edit-closes-the-pool",
	Breaks: "After a raise, the pool pays nothing for a region without Redis, which has only its old share.",
	Edits: []Edit{{
		File: "coordinator/core/ledger/spend.go",
		Old:  "if !paysDuringEdits(l.Version()) ||",
		New:  "if true ||",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestSteadyCustomersAreServedWhateverElseHappensInAnOutage"},
}, {
	Name:   "debits-are-spent-again",
	Breaks: "A Redis that recovers hands out the tokens that its tally has approved in other regions.",
	Edits: []Edit{{
		File: "regional/core/decider/remote.go",
		Old:  "r.noteApproval(res.ID)\n\t\t\tr.cfg.Count(",
		New:  "r.cfg.Count(",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestAClientWhoMovesGetsNoWindowTwice"},
}, {
	Name:   "recall-overtakes-the-approvals",
	Breaks: "The first agent that finds Redis again returns the tokens that another one has yet to charge.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tally_sharing.go",
		Old:  "if !r.lacksAgents(now) ||",
		New:  "if true ||",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestAClientWhoMovesGetsNoWindowTwice"},
}, {
	Name:   "lone-agent-lends-the-tally",
	Breaks: "While one agent lacks Redis, other regions are approved what its neighbours spend there.",
	Edits: []Edit{{
		File: "coordinator/core/planner/tally_sharing.go",
		Old:  "case a == nil, r.storeReadAt > a.since+routeAge:",
		New:  "case a == nil:",
	}},
	Test: Test{Package: "coordinator/core/planner", Name: "TestWhenATallyPaysForAnotherRegion"},
}, {
	Name:   "saved-tokens-are-a-debt",
	Breaks: "After a full lease has moved, its region's tally does not refill in the next outage.",
	Edits: []Edit{{
		File: "coordinator/core/planner/internal/tally/tally.go",
		Old:  "covered := min(surrendered, t.saved)",
		New:  "covered := min(surrendered, 0)",
	}},
	Test: Test{Package: "coordinator/core/planner/internal/tally", Name: "TestSavedTokensAreSurrenderedWithoutADebt"},
}, {
	Name:   "approved-refill-is-surrendered",
	Breaks: "With each flap, Redis passes on refill that the leader has approved already.",
	Edits: []Edit{{
		File: "coordinator/core/planner/internal/tally/tally.go",
		Old:  "t.owe(now, surrendered-covered)",
		New:  "t.owe(now, 0)",
	}},
	Test: Test{Package: "coordinator/core/planner/internal/tally", Name: "TestSavedTokensAreSurrenderedWithoutADebt"},
}}
