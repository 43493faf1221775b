package mutants

// regionMutants break how a region keeps its buckets.
var regionMutants = []Mutant{
	{
		Name:   "adopted-by-the-first",
		Breaks: "Rules count as adopted by a region as soon as its first agent decides by them.",
		Edits: []Edit{{
			File: "coordinator/core/planner/config_rollout.go",
			Old:  "slices.MinFunc(r.agents",
			New:  "slices.MaxFunc(r.agents",
		}},
	}, {
		Name:   "late-apply",
		Breaks: "An assignment is applied after the session's deadline, though its credit then counts as spent.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "	case s.high >= s.region.Deadline:\n",
			New:  "	case false:\n",
		}},
		Test: Test{"regional/bucket", "TestApplyRefuses"},
	}, {
		Name:   "apply-twice",
		Breaks: "An assignment that arrives twice brings its credit twice.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "	case same && a.Epoch == rec.Epoch && rec.Epoch > 0:\n",
			New:  "	case false:\n",
		}},
	}, {
		Name:   "apply-out-of-order",
		Breaks: "An older assignment that arrives late replaces a newer one.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "a.Epoch == 0 || same && a.Epoch < rec.Epoch",
			New:  "a.Epoch == 0",
		}},
	}, {
		Name:   "missing-is-full",
		Breaks: "A bucket without a record starts full, even if the record was lost.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "		b.Level, _ = st.Refill(st.Base, time-st.Began())\n",
			New:  "		b.Level = st.Burst\n",
		}},
	}, {
		Name:   "every-life-is-the-first",
		Breaks: "An agent marks each incarnation of the store as the region's first, so that its buckets start full.",
		Edits: []Edit{{
			File: "regional/core/lease/keeper.go",
			Old:  "First: r.First,",
			New:  "First: true,",
		}},
	}, {
		Name:   "records-of-another-life",
		Breaks: "The buckets of an older incarnation still count, though they do not contain what was spent later.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "if !ok || r.counters != s.counters() {",
			New:  "if !ok {",
		}},
		Test: Test{"regional/bucket", "TestARecordOfAnotherIncarnationCountsForNothing"},
	}, {
		Name:   "session-of-another-life",
		Breaks: "A store that has returned to an older state uses the leases in its data.",
		Edits: []Edit{{
			File: "regional/bucket/region.go",
			Old:  "	r.Incarnation, r.Session, r.Deadline, r.Trust = id, 0, 0, 0\n",
			New:  "	r.Incarnation = id\n",
		}, {
			File: "regional/bucket/store.go",
			Old:  "if !ok || r.counters != s.counters() {",
			New:  "if !ok {",
		}},
	}, {
		Name:   "configuration-of-another-life",
		Breaks: "A store adopts a configuration that was sent to its last incarnation, though the ledger no longer counts it.",
		Edits: []Edit{{
			File: "regional/bucket/region.go",
			Old:  "	if s.region.Incarnation != incarnation {\n		return fmt.Errorf(\"adopt configuration",
			New:  "	if false {\n		return fmt.Errorf(\"adopt configuration",
		}},
		Test: Test{"regional/core/lease", "TestScenarios"},
	}, {
		Name:   "outage-starts-full",
		Breaks: "When the store fails, the agent's own buckets start full, in addition to those in the store.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/outage/bucket_local.go",
			Old:  "share.Refill(0, b.Now-max(quota.MicrosOf(b.outage.Since()), usableFrom))",
			New:  "share.Refill(share.Burst, b.Now-max(quota.MicrosOf(b.outage.Since()), usableFrom))",
		}},
		Test: Test{"regional/core/decider", "TestFallbackLocalStartsEmptyAndRefillsAtTheShare"},
	}, {
		Name:   "outage-begins-with-the-request",
		Breaks: "The agent's own buckets refill from when the first unanswered request was sent, while the store still gave the same tokens to others.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/outage/outage.go",
			Old:  "o.becomeDown(now+waited, ",
			New:  "o.becomeDown(now, ",
		}},
		Test: Test{"regional/core/decider", "TestBoundWhileTheStoreIsSlow"},
	}, {
		Name:   "outage-is-not-charged",
		Breaks: "Requests that were admitted without the store are never charged to it.",
		Edits: []Edit{{
			File: "regional/core/decider/store_down.go",
			Old:  "err := e.cfg.Store.Charge(ctx, s.Incarnation, charges)",
			New:  "var err error",
		}},
		Test: Test{"regional/core/decider", "TestADebtWaitsForTheRulesThatCountIt"},
	}, {
		Name:   "claim-ignored",
		Breaks: "The head of a queue asks although an older wait at another agent claims the tokens.",
		Edits: []Edit{{
			File: "regional/core/waitqueue/claim.go",
			Old:  "		if left == 0 {\n",
			New:  "		if left >= 0 {\n",
		}},
		Test: Test{"sim/internal/world", "TestNoWaitingCallerStarves"},
	}, {
		Name:   "short-wait-overtakes",
		Breaks: "A wait that has no chance asks once, and gets the tokens that the head of its queue has been saving.",
		Edits: []Edit{{
			File: "regional/core/waitqueue/wait.go",
			Old:  "	return d, isFree\n",
			New:  "	return d, true\n",
		}},
		Test: Test{"sim/internal/world", "TestNoWaitingCallerStarves"},
	}, {
		Name:   "savings-given-away",
		Breaks: "The tokens that a region saves for a costly call go to cheap calls of other regions.",
		Edits: []Edit{{
			File: "coordinator/core/planner/saving.go",
			Old:  "{ return s.cost > 0 && ",
			New:  "{ return s.cost < 0 && ",
		}},
		Test: Test{"sim/internal/world", "TestNoWaitingCallerStarves"},
	},
}
