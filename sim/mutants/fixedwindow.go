package mutants

// windowMutants let the tokens of a fixed window be spent twice.
var windowMutants = []Mutant{
	{
		Name:   "missing-window-is-full",
		Breaks: "A window without a record counts as unused, though the store has lost its data.",
		Edits: []Edit{{
			File: "regional/core/lease/fixedwindow.go",
			Old:  "	case later(since):\n",
			New:  "	case later(since) || true:\n",
		}},
	}, {
		Name:   "window-by-the-own-clock",
		Breaks: "An agent selects fixed windows by its machine's clock, however wrong that is.",
		Edits: []Edit{{
			File: "regional/core/agentloop/clock.go",
			Old:  "offset != 0 && !isAbout(wall, carried, carried)",
			New:  "false",
		}},
	}, {
		Name:   "window-share-grows-with-tokens",
		Breaks: "A standing share that grows during a window gets tokens for this window, which others may have spent.",
		Edits: []Edit{{
			File: "regional/core/lease/fixedwindow.go",
			Old:  "st.Base = min(known.share.Burst, before.Burst)",
			New:  "st.Base = known.share.Burst",
		}},
	}, {
		Name:   "account-before-the-first-rules",
		Breaks: "A pool gives away tokens before any region has rules. Then an edit makes the first shares larger, and they begin full.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/assign.go",
			Old:  "if opened && l.inUse() {",
			New:  "if opened {",
		}},
		Test: Test{"coordinator/core/ledger", "TestNoAccountBeforeTheFirstOffer"},
	}, {
		Name:   "raised-window-gains-too-much",
		Breaks: "After standing shares have grown, a raised limit brings a window more tokens than a lowered one has taken.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/window_memory.go",
			Old:  "min(a.whole()-before, max(0, a.whole()-m.Whole))",
			New:  "a.whole() - before",
		}},
		Test: Test{"coordinator/core/ledger", "TestEditsGiveNoMoreThanTheHighestLimit"},
	}, {
		Name:   "window-record-ends-with-it",
		Breaks: "The record of a window is deleted at its end, while an agent with a slow clock still uses it.",
		Edits: []Edit{{
			File: "regional/core/lease/fixedwindow.go",
			Old:  "left := max(0, w.End-wall) + Skew",
			New:  "left := max(quota.Second, w.End-wall)",
		}, {
			File: "regional/core/lease/fixedwindow.go",
			Old:  "	return (left + lastsStep - 1) / lastsStep * lastsStep\n",
			New:  "	return left\n",
		}},
	}, {
		Name:   "window-account-dropped-early",
		Breaks: "The account of a window is dropped as soon as no region has a lease, although the window is not over.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/account.go",
			Old:  "return a.over(clock) || len",
			New:  "return a.InFixedWindow() && len(a.held) == 0 || len",
		}},
	}, {
		Name:   "window-refunds-of-an-earlier-one",
		Breaks: "What was spent of an earlier window is given back to the next one.",
		Edits: []Edit{{
			File: "regional/bucket/cost.go",
			Old:  "full = min(b.Level+b.Spent, quota.MaxTokens)",
			New:  "full = quota.MaxTokens",
		}},
		Test: Test{"regional/bucket", "TestRefundsOfAWindow"},
	}, {
		Name:   "shrunk-window-share-comes-back",
		Breaks: "The account of a window that began before standing shares shrank opens with a full pool, although the shares may be spent.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_fixed.go",
			Old:  "a.keepFor = beginsAfter(a.Capacity().Rate.Per)",
			New:  "a.keepFor = 1",
		}},
		Test: Test{"coordinator/core/ledger", "TestWindowsOpenWithoutTheTokensOfShrunkShares"},
	}, {
		Name:   "window-forgets-its-largest-shares",
		Breaks: "After two edits of a limit, what regions may have spent of their larger shares is there again.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/window_memory.go",
			Old:  "return m.Limit - m.Shares",
			New:  "return m.Limit",
		}},
		Test: Test{"coordinator/core/ledger", "TestAWindowAfterSeveralEdits"},
	}, {
		Name:   "key-without-its-window",
		Breaks: "All windows have the same key, which is never refilled.",
		Edits: []Edit{{
			File: "regional/core/decider/match.go",
			Old:  "	q.window = q.limit.WindowAt(m.plannedAt)\n",
			New:  "	q.window = q.limit.WindowAt(0)\n",
		}},
		Test: Test{Package: "regional/core/decider", Name: "TestK16AFixedWindowDoublesAtItsEdge"},
	},
}
