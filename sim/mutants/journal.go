package mutants

// journalMutants break how a key keeps its count through edits.
var journalMutants = []Mutant{
	{
		Name:   "journal-loses-a-moved-key",
		Breaks: "The journal does not follow a key to its earlier rule, so it misses what the key has spent there.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/journal_replay.go",
			Old:  "			name = ruleChange.ruleLimit()\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestAHiddenRuleReturnsNoSpentShares"},
	}, {
		Name:   "census-forgets-accounts",
		Breaks: "A census fills the buckets of a key for which a pool has paid.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/census.go",
			Old:  "used = append(used, quota.FingerprintOf(k))",
			New:  "_ = k",
		}},
		Test: Test{"coordinator/core/ledger", "TestAKeyWithAnAccountCountsAsUsed"},
	}, {
		Name:   "census-misses-expired-records",
		Breaks: "A record expires under a share that has shrunk, so a census takes its key for unused.",
		Edits: []Edit{{
			File: "regional/core/lease/disruption.go",
			Old:  "Until: until, KeepUntil: until}",
			New:  "Until: until}",
		}},
		Test: Test{"regional/core/lease", "TestARecordOutlivesTheRefillOfALargerShare"},
	}, {
		Name:   "journal-ignores-precedence",
		Breaks: "A key that matched several old rules gets the past of the last one.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/journal_change.go",
			Old:  "c.order < other.order",
			New:  "c.order > other.order",
		}},
		Test: Test{"coordinator/core/ledger", "TestANewAccountIsAsIfItsKeyHadAlwaysHadOne"},
	}, {
		Name:   "journal-skips-new-weights",
		Breaks: "New accounts get the tokens of shares that a change of weights has taken away.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/journal_replay.go",
			Old:  "j.general[first:]",
			New:  "j.general[first:first]",
		}},
		Test: Test{"coordinator/core/ledger", "TestAForgottenChangeOfWeightsEmptiesAllLimits"},
	}, {
		Name:   "journal-forgets-an-absent-region",
		Breaks: "An edit is forgotten although an unavailable region still has the old limit.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/journal.go",
			Old:  "j.last().oldest >= version",
			New:  "j.last().version >= version",
		}},
		Test: Test{"coordinator/core/ledger", "TestAnEditStaysUntilAnUnavailableRegionHasIt"},
	}, {
		Name:   "full-journal-returns-tokens",
		Breaks: "A limit whose edits no longer fit into the journal starts with a full pool.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/journal.go",
			Old:  "		j.leaveGaps(s, clock)\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestAFullJournalEmptiesOnlyTheEditedLimits"},
	}, {
		Name:   "upgrade-returns-tokens",
		Breaks: "An upgrade forgets the edits before it.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/frozen_upgrade.go",
			Old:  "		t.leaveGapsAtUpgrade(now)\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestAnUpgradeReturnsNoTokens"},
	}, {
		Name:   "replay-brings-overflow-again",
		Breaks: "An account that has spent its overflow is deleted, and the journal gives it to the next one.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/account_table.go",
			Old:  ">= t.maxOpeningOverflow(a, now)",
			New:  ">= 0",
		}},
		Test: Test{"coordinator/core/ledger", "TestAnOverflowIsSpentOnce"},
	}, {
		Name:   "custom-rate-follows-its-rule",
		Breaks: "A custom rate loses tokens when its rule is lowered.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/key_limits.go",
			Old:  "	k.Basis = basis\n",
			New:  "	k.Basis = 0\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestACustomRateKeepsItsSharesWhenItsRuleChanges"},
	}, {
		Name:   "moved-key-is-reset",
		Breaks: "A key is reset when it moves to a rule with a higher generation.",
		Edits: []Edit{{
			File: "coordinator/rules/generation_kept.go",
			Old:  "[]uint64{0, general}",
			New:  "[]uint64{general}",
		}},
		Test: Test{"coordinator/rules", "TestAKeyKeepsItsGenerationUnderARuleThatWasReset"},
	}, {
		Name:   "moved-key-grows-with-others",
		Breaks: "A key that moves to an equal limit lacks tokens, like its neighbours whose shares have grown.",
		Edits: []Edit{{
			File: "regional/core/lease/growth_cases.go",
			Old:  "max(c.Value.At, lg.Rest.At) <=",
			New:  "c.Value.At <=",
		}},
		Test: Test{"regional/core/lease", "TestAKeyThatMovesToAnEqualLimitKeepsItsShare"},
	},
}
