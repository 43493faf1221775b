package mutants

// adapterMutants break adapters. The simulator replaces adapters, so their own tests must find
// these bugs.
var adapterMutants = []Mutant{
	{
		Name:   "no-leadership-check-with-raft",
		Breaks: "The same as no-leadership-check, in the coordinator itself: an isolated leader continues to renew sessions.",
		Edits: []Edit{{
			File: "coordinator/term.go",
			Old:  "	check, err := t.node.raft.Verify(ctx)\n",
			New:  "	if ctx.Err() == nil {\n		return t.now(), nil\n	}\n	check, err := t.node.raft.Verify(ctx)\n",
		}},
		Test: Test{"coordinator", "TestK79IsolatedLeaderRenewsNothing"},
	}, {
		Name:   "incarnation-by-run-id",
		Breaks: "The run_id alone decides whether a store has lost data. So a fail-over to a replica and back is not noticed.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/incarnate.lua",
			Old:  "local isTrusted = keeps == '2' or ran == run and (repl == replid or keeps == '1')",
			New:  "local isTrusted = ran == run",
		}},
		Test: Test{"regional/redisbucket", "TestLostContinuityBeginsANewIncarnation"},
	}, {
		Name:   "blind-retry",
		Breaks: "A script whose answer is lost is sent again, and so executed twice.",
		Edits: []Edit{{
			File: "regional/redisbucket/script_call.go",
			Old:  "func (ints) NoRetry() bool { return true }",
			New:  "func (ints) NoRetry() bool { return false }",
		}, {
			File: "regional/redisbucket/client.go",
			Old:  "MaxRetries:               -1, DialerRetries",
			New:  "DialerRetries",
		}},
		Test: Test{"regional/redisbucket", "TestK58ALostReplyMeansExactlyOneExecution"},
	}, {
		Name:   "lost-rules-stay-lost",
		Breaks: "A Redis that restarts with older data keeps its older rules.",
		Edits: []Edit{{
			File: "regional/core/agentloop/region_adopt.go",
			Old:  "if lease.HasLostRules(s, r.rules.record.Version) {",
			New:  "if false {",
		}},
		Test: Test{"regional", "TestRedisGetsBackTheRulesThatItLost"},
	}, {
		Name:   "record-of-a-lease-expires",
		Breaks: "A decision gives the record of a lease a lifetime in Redis. When the record is gone, a sleeping share counts as awake.",
		Edits: []Edit{{
			File: "regional/redisbucket/scripts/token_bucket.lua",
			Old:  "b.fields, 'KEEPTTL')",
			New:  "b.fields, 'PX', b.fields.life)",
		}, {
			File: "regional/redisbucket/scripts/take.lua",
			Old:  "ask.prefetched, 'KEEPTTL')",
			New:  "ask.prefetched, 'PX', life)",
		}},
		Test: Test{"regional/redisbucket", "TestRecordsGetALifetimeAfterTheirSession"},
	},
}
