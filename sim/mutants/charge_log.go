package mutants

// chargeLogMutants break the guards that let strict limits use the charge log.
var chargeLogMutants = []Mutant{
	{
		Name:   "strict-log-ignores-allowance",
		Breaks: "A logged check of a strict budget may exceed the allowance.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/plain_budget.lua",
			Old:  "if isStrict and unbooked +",
			New:  "if false and unbooked +",
		}},
		Test: Test{"regional/redisbucket", "TestAStrictAllowanceOutlastsAPartition"},
	}, {
		Name:   "strict-total-expires",
		Breaks: "A running total expires with its period, while its usage still counts.",
		Edits: []Edit{{
			File: "regional/redisbucket/script_plain.go",
			Old:  "&p.lives, a.Expires,",
			New:  "&p.lives, a.Fallback.WindowEnd-a.Made,",
		}},
		Test: Test{"regional/redisbucket", "TestAStrictAllowanceOutlastsAPartition"},
	}, {
		Name:   "hint-gives-strict-total-a-ttl",
		Breaks: "A hint shortens the TTL of a running total with open usage.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/budget_apply.lua",
			Old:  "life, 'GT')",
			New:  "life)",
		}},
		Test: Test{"regional/redisbucket", "TestAStrictAllowanceOutlastsAPartition"},
	}, {
		Name:   "strict-total-stays-for-ever",
		Breaks: "The hint that would give a TTL to a running total of 0.9.0 is skipped.",
		Edits: []Edit{{
			File: "coordinator/quota/usage/message_prediction.go",
			Old:  "0 <= age && ",
			New:  "",
		}},
		Test: Test{"regional/redisbucket", "TestStrictChecksShareARedisWithRelease090"},
	}, {
		Name:   "strict-log-without-table",
		Breaks: "A line with a part of its table logs strict checks by the default allowance.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/plain_view.lua",
			Old:  "if not last or last == '0' then",
			New:  "if false then",
		}},
		Test: Test{"regional/redisbucket", "TestAPartOfATableAdmitsNoStrictCheck"},
	}, {
		Name:   "hints-overtake-allowances",
		Breaks: "Hints replace running totals although the new allowances were not stored.",
		Edits: []Edit{{
			File: "regional/redisbucket/budget_apply.go",
			Old:  "{tables, hints}",
			New:  "{append(tables, hints...)}",
		}},
		Test: Test{"regional/redisbucket", "TestSealedUsageCountsUntilTheNewAllowanceIsStored"},
	}, {
		Name:   "strict-log-despite-eviction",
		Breaks: "Strict checks are logged in a Redis that may evict their running totals.",
		Edits: []Edit{{
			File: "regional/redisbucket/detour.go",
			Old:  "!s.neverEvicts() || ",
			New:  "",
		}},
		Test: Test{"regional/redisbucket", "TestStrictChecksAreLoggedOnlyUnderNoeviction"},
	}, {
		Name:   "hidden-policy-is-trusted",
		Breaks: "A Redis that hides its eviction policy counts as one that never evicts.",
		Edits: []Edit{{
			File: "regional/redisbucket/eviction.go",
			Old:  `policy != "noeviction" || mayBeProxy`,
			New:  `policy != "" && policy != "noeviction" || mayBeProxy`,
		}},
		Test: Test{"regional/redisbucket", "TestAHiddenPolicyLogsNoStrictCheck"},
	}, {
		Name:   "logged-check-uses-expired-lease",
		Breaks: "A logged check refills its bucket by a lease that has expired.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/plain_bucket.lua",
			Old:  "not live or leaseSession",
			New:  "leaseSession",
		}},
		Test: Test{"regional/redisbucket", "TestBothScriptsAgreeOnLeases"},
	}, {
		Name:   "logged-check-uses-old-lease",
		Breaks: "A logged check refills its bucket by the lease of an earlier session.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/plain_bucket.lua",
			Old:  " or leaseSession ~= session",
			New:  "",
		}},
		Test: Test{"regional/redisbucket", "TestBothScriptsAgreeOnLeases"},
	},
}
