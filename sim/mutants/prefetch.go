package mutants

// prefetchMutants break the rules for prefetched tokens.
var prefetchMutants = []Mutant{
	{
		Name:   "prefetched-not-counted",
		Breaks: "A bucket refills as if prefetched tokens had been spent.",
		Edits: []Edit{{
			File: "regional/bucket/prefetch.go",
			Old:  "quota.Tokens { return max(0, burst-prefetched) }",
			New:  "quota.Tokens { return max(0, burst-0*prefetched) }",
		}},
	}, {
		Name:   "prefetched-past-the-deadline",
		Breaks: "Tokens that were prefetched from a lease are used after its end.",
		Edits: []Edit{{
			File: "regional/bucket/prefetch.go",
			Old:  "		ends = min(ends, r.Deadline)\n",
			New:  "",
		}},
		Test: Test{"regional/bucket", "TestPrefetchedTokensEndWithTheLease"},
	}, {
		Name:   "prefetched-and-given-up",
		Breaks: "A region confirms a smaller lease while its agents have prefetched more tokens than that.",
		Edits: []Edit{{
			File: "regional/bucket/prefetch.go",
			Old:  "	return rec.prefetched(high) > burst\n",
			New:  "	return rec.prefetched(high)-quota.MaxTokens > burst\n",
		}},
		Test: Test{"regional/bucket", "TestALeaseBelowWhatIsPrefetchedWaits"},
	}, {
		Name:   "prefetched-and-reconfigured",
		Breaks: "A region confirms a smaller share while its agents have prefetched more tokens than that.",
		Edits: []Edit{{
			File: "regional/core/lease/prefetched.go",
			Old:  "left(s.Now, s.ConfigSince) > 0",
			New:  "left(s.Now, s.ConfigSince) > bucket.PrefetchSpan",
		}},
		Test: Test{"regional/core/lease", "TestAConfigurationIsConfirmedWhenPrefetchedTokensAreOver"},
	}, {
		Name:   "prefetched-and-lost",
		Breaks: "A new incarnation of a store fills its shares while agents still use tokens that they prefetched from the old one.",
		Edits: []Edit{{
			File: "regional/core/lease/adoption.go",
			Old:  "max(s.Owns, lostAt+bucket.PrefetchSpan)",
			New:  "s.Owns",
		}},
		Test: Test{"regional/core/lease", "TestStandingOfAMissingRecord"},
	}, {
		Name:   "prefetched-and-replaced",
		Breaks: "The session of a lost store is replaced while agents still use tokens that they prefetched from it.",
		Edits: []Edit{{
			File: "regional/core/lease/prefetched.go",
			Old:  "	return left(s.Now, s.Since)\n",
			New:  "	return 0 * left(s.Now, s.Since)\n",
		}},
		Test: Test{"regional/core/lease", "TestALostStoreIsReplacedWhenItsPrefetchedTokensAreOver"},
	}, {
		Name:   "prefetched-without-end",
		Breaks: "An agent uses prefetched tokens without a time limit.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/cache/prefetch.go",
			Old:  "	return now < pf.until && pf.left >= cost\n",
			New:  "	return pf.left >= cost\n",
		}},
	},
}
