package mutants

// outageMutants break on_store_failure: bounded.
var outageMutants = []Mutant{{
	Name:   "credit-without-repayment",
	Breaks: "An agent gives a key further hits on credit, although nobody has paid the first.",
	Edits: []Edit{{
		File: "regional/enforce/internal/remotecharge/credit.go",
		Old:  "c.byKey[k] == nil && len(c.byKey) < c.maxKeys",
		New:  "len(c.byKey) < c.maxKeys",
	}},
}, {
	Name:   "advance-renewed-despite-debt",
	Breaks: "An agent forgets its bucket although the store is in debt, so each outage gives another burst.",
	Edits: []Edit{{
		File: "regional/enforce/internal/outage/probe.go",
		Old:  "debt == 0 && f.owed == 0",
		New:  "f.owed == 0",
	}},
	Test: Test{Package: "regional/enforce", Name: "TestOnlyTheStoresLevelRenewsAnAdvance"},
}, {
	Name:   "no-catch-up",
	Breaks: "The first agent that finds the store again spends what the others have admitted from memory.",
	Edits: []Edit{{
		File: "regional/enforce/store_catch_up.go",
		Old:  "if t.keepsToPart(it) {",
		New:  "if t.keepsToPart(it) && false {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestARecoveredStoreDoesNotHandOutWhatMemoryHasSpent"},
}, {
	Name:   "advance-for-a-newcomer",
	Breaks: "An agent that starts during an outage gives a spent client another burst.",
	Edits: []Edit{{
		File: "regional/enforce/internal/outage/bucket_bounded.go",
		Old:  "if o.membership.joined {",
		New:  "if o.hasPart() {",
	}},
	Test: Test{Package: "sim/internal/world", Name: "TestARestartedAgentGivesNoAdvance"},
}, {
	Name:   "refill-beside-a-reservation",
	Breaks: "A bucket refills the tokens that wait for a slow store, and then gets them back as well.",
	Edits: []Edit{{
		File: "regional/enforce/internal/outage/catch_up.go",
		Old:  "balance.Capacity.Burst-o.reserved[k]",
		New:  "balance.Capacity.Burst",
	}},
	Test: Test{Package: "regional/enforce", Name: "TestReservedTokensLeaveNoRoomForRefill"},
}, {
	Name:   "overdue-debt-is-spent-in-the-store",
	Breaks: "While one node of a Redis Cluster is down, memory and another node hand out the same refill.",
	Edits: []Edit{{
		File: "regional/enforce/store_catch_up.go",
		Old:  "t.e.outage.IsOverdue(it.ask.Key, t.now)",
		New:  "false",
	}},
	Test: Test{Package: "regional/enforce", Name: "TestAStoreThatWorksInPartDoesNotHandOutTheRefillOfMemory"},
}, {
	Name:   "no-charge-on-a-healthy-node",
	Breaks: "While one node of a Redis Cluster is down, small limits deny all keys on the others.",
	Edits: []Edit{{
		File: "regional/enforce/store_down_remote.go",
		Old:  "if t.e.connected(t.snap.now()) {",
		New:  "if true {",
	}},
	Test: Test{Package: "regional/enforce", Name: "TestARemoteChargePaysForWhatTheStoreDeniesWithoutASession"},
}, {
	Name:   "store-failure-silences-the-leader",
	Breaks: "A sync that fails in the store stops remote charges, although the leader answers.",
	Edits: []Edit{{
		File: "regional/agentloop/sync.go",
		Old:  "errors.Is(err, enforce.ErrStoreDown)",
		New:  "errors.Is(err, enforce.ErrStoreDown) && false",
	}},
	Test: Test{Package: "regional/agentloop", Name: "TestOnlyAFailureOfTheLeaderStopsRemoteCharges"},
}}
