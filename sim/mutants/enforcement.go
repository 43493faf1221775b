package mutants

// localFirstMutants break the rates whose use is reported afterwards.
var localFirstMutants = []Mutant{{
	Name:   "leader-sees-one-region",
	Breaks: "The leader takes a key's last region for its only one, and so tells no region of the others.",
	Edits: []Edit{{
		File: "coordinator/core/planner/internal/localfirst/count_reports.go",
		Old:  "		b.usedBy = multipleRegions\n",
		New:  "		b.usedBy = by\n",
	}},
}, {
	Name:   "reported-use-counts-too-often",
	Breaks: "The leader counts each report four times, so customers below the limit are denied.",
	Edits: []Edit{{
		File: "coordinator/core/planner/internal/localfirst/count_reports.go",
		Old:  "b.fullAt+use.Used",
		New:  "b.fullAt+4*use.Used",
	}},
}, {
	Name:   "report-without-costs",
	Breaks: "An agent reports each request as one token, whatever it has cost.",
	Edits: []Edit{{
		File: "regional/core/decider/local_first.go",
		Old:  "Tokens: tokens,",
		New:  "Tokens: min(tokens, quota.Token),",
	}},
}, {
	Name:   "ceiling-without-debt",
	Breaks: "The leader's answer empties a region's bucket at most, so no excess is repaid.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/uses/reporter.go",
		Old:  "Level: limit.Burst - refilledIn(limit, untilFull)",
		New:  "Level: max(0, limit.Burst-refilledIn(limit, untilFull))",
	}},
}, {
	Name:   "repaid-debt-returns",
	Breaks: "After a limit is lowered, a bucket has refilled at the lower rate ever since its last use.",
	Edits: []Edit{{
		File: "regional/bucket/limit_change.go",
		Old:  "		rec.slowDown(limit.Rate, max(now, rec.At))\n",
		New:  "",
	}},
}, {
	Name:   "raise-gives-nothing",
	Breaks: "A raised bucket keeps what was left instead of what was spent.",
	Edits: []Edit{{
		File: "regional/bucket/limit_change.go",
		Old:  "		rec.resize(limit.Burst)\n",
		New:  "",
	}},
}}

// localFullMutants break the buckets that begin full when the store goes away.
var localFullMutants = []Mutant{{
	Name:   "full-again-in-each-outage",
	Breaks: "An agent forgets its bucket when the store is charged, so a store that comes and goes gives further bursts.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/eviction.go",
		Old:  "f.owed == 0 && f.keepUntil+quota.Second <= quota.MicrosOf(now)",
		New:  "f.owed == 0",
	}},
	Test: Test{"regional/core/decider", "TestABucketOutlastsItsOutageUntilItHasRefilled"},
}, {
	Name:   "full-burst-for-each-agent",
	Breaks: "Each agent begins with the burst of its whole region.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/agent_part.go",
		Old:  "	part := b.partOf(a)\n",
		New:  "	part := b.partOf(a)\n	part.Burst = a.Standing.Burst\n",
	}},
}, {
	Name:   "full-refills-while-lent",
	Breaks: "An agent's bucket refills from a share that another region has borrowed.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/bucket_local_full.go",
		Old:  "		refill.Rate.Tokens = 0\n",
		New:  "",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestLocalFullGainsNothingWhileItsShareIsLent"},
}, {
	Name:   "full-surplus-never-repaid",
	Breaks: "After a long outage, a customer far below the limit still owes the first burst.",
	Edits: []Edit{{
		File: "regional/core/decider/internal/outage/bucket_optimistic.go",
		Old:  "f.surplus - repaid",
		New:  "f.surplus",
	}},
	Test: Test{Package: "regional/core/decider", Name: "TestLocalFullChargesNoSurplusThatUnusedRefillHasRepaid"},
}}

// generationMutants let a rate that has ended count again, or begin one anew that has not ended.
var generationMutants = []Mutant{{
	Name:   "rate-returns-to-its-keys",
	Breaks: "A rate that is added again gets its first generation, in which old leases still count.",
	Edits: []Edit{{
		File: "coordinator/rules/generation_kept.go",
		Old:  "from.number = before.Unused",
		New:  "from.number = 0",
	}},
}, {
	Name:   "enforcement-keeps-its-keys",
	Breaks: "A rate with another enforcement keeps its keys, so one record is a share and a whole limit.",
	Edits: []Edit{{
		File: "coordinator/rules/generation_kept.go",
		Old:  "case was.Enforcement != l.Enforcement:",
		New:  "case false:",
	}},
}, {
	Name:   "every-edit-begins-anew",
	Breaks: "An ordinary edit gives a rate a new generation, and its customers another burst.",
	Edits: []Edit{{
		File: "coordinator/rules/generation_kept.go",
		Old:  "case was.Enforcement != l.Enforcement:",
		New:  "case true:",
	}},
}}
