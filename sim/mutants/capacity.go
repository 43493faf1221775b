package mutants

// capacityMutants break how the ledger counts capacity and tokens, and how the
// planner counts demand.
var capacityMutants = []Mutant{
	{
		Name:   "credit-beside-a-growing-share",
		Breaks: "A standing share grows while a credit is in flight to its region. The region spends both.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/holding.go",
			Old:  "		c.Burst = max(c.Burst, share.Burst+f.Credit)\n",
		}},
	}, {
		Name:   "grow-before-shrink",
		Breaks: "When a smaller lease is assigned, the difference is given to others at once, while the region still uses it.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/holding.go",
			Old:  "	c = c.Max(f.Lease)\n",
			New:  "	c = f.Lease\n",
		}},
	}, {
		Name:   "pool-ignores-flights",
		Breaks: "The pool counts only confirmed leases. So capacity in flight is given to another region, too.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/holding.go",
			Old:  "	if f == nil {\n		return c\n",
			New:  "	if f == nil || h.Leased {\n		return c\n",
		}},
	}, {
		Name:   "credit-beyond-growth",
		Breaks: "An assignment brings more tokens than its burst grows, and the pool refills what it has lost.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/assign.go",
			Old:  "(op.Credit > growth.Burst || op.Credit > a.Level(l.clock))",
			New:  "op.Credit > a.Level(l.clock)",
		}},
	}, {
		Name:   "credit-beyond-level",
		Breaks: "An assignment brings as many tokens as its burst grows, even if the pool has fewer.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/assign.go",
			Old:  "(op.Credit > growth.Burst || op.Credit > a.Level(l.clock))",
			New:  "op.Credit > growth.Burst",
		}},
	}, {
		Name:   "refund-on-expiry",
		Breaks: "The end of a session returns the tokens of its leases to the pool, though the region may have spent them.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_bucket.go",
			Old:  "{ a.release(h.Region) }",
			New:  "{\n	region, held := h.Region, a.Reserved(h.Region).Burst\n	a.release(region)\n	a.level += max(0, held-a.Reserved(region).Burst)\n}",
		}},
	}, {
		Name:   "refund-of-credit-in-flight",
		Breaks: "The end of a session returns the credit in flight to the pool, though the region may have received it.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/session.go",
			Old:  "func() { a.split.algorithm.endSession(",
			New:  "func() {\n				if h.Flight != nil && (leaves || !a.InFixedWindow()) {\n					a.level += h.Flight.Credit\n				}\n				a.split.algorithm.endSession(",
		}},
		Test: Test{"coordinator/core/ledger", "TestTokensTravelWithCapacity"},
	}, {
		Name:   "stale-confirmation",
		Breaks: "An old confirmation ends a newer assignment that is in flight.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/assign.go",
			Old:  "h == nil || h.Flight == nil || h.Epoch != op.Epoch",
			New:  "h == nil || h.Flight == nil",
		}},
	}, {
		Name:   "drop-before-full",
		Breaks: "An account is deleted as soon as no region has a lease. The next one starts with a full pool.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/account.go",
			Old:  "a.over(clock) || len(a.held) == 0 && a.pool().full(a, clock)",
			New:  "len(a.held) == 0",
		}},
	}, {
		Name:   "clock-jumps-with-the-leader",
		Breaks: "The ledger clock adds the time of a new leader instead of standing still.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/ledger.go",
			Old:  "		l.term, l.at, l.stood = term, at, stood\n",
			New:  "		l.clock += at\n		l.term, l.at, l.stood = term, at, stood\n",
		}},
	}, {
		Name:   "demand-by-consumption",
		Breaks: "Only admitted requests count as demand, so the region with the most denials gets the least.",
		Edits: []Edit{{
			File: "coordinator/core/planner/demand.go",
			Old:  "	denied := min(tokens(u.Denied), s.maxDenied*max(seconds(window), 0.001))\n",
			New:  "	denied := 0.0\n",
		}, {
			// This also gives a throttled region more than it admits.
			File: "coordinator/core/planner/strategy_rate.go",
			Old:  "fillError := targetFill - min(max(tokens(d.bucket.level), 0), capacity)/capacity",
			New:  "fillError := 0.0",
		}},
	}, {
		Name:   "lowered-limits-are-not-recalled",
		Breaks: "When a limit is lowered, regions keep leases that are larger than it.",
		Edits: []Edit{{
			File: "coordinator/core/planner/shortage.go",
			Old:  "	return [2]bool{rate: left.Rate.Tokens < 0, burst: left.Burst < 0}\n",
			New:  "	return [2]bool{}\n",
		}, {
			File: "coordinator/core/planner/shortage.go",
			Old:  "	debt := partOf(quota.Capacity{Rate: quota.Rate{Tokens: -div.pool.Rate.Tokens}, Burst: -div.pool.Burst})\n",
			New:  "	debt := partOf(div.pool.Sub(div.pool))\n",
		}},
		Test: Test{"coordinator/core/planner", "TestRoomIsMadeThoughNobodyHasMuchTooMuch"},
	}, {
		Name:   "slow-leases-are-not-refilled",
		Breaks: "The lease of a limit by the minute, hour or day is never refilled.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "		b.Level, b.Unspent = rec.refill(b.Capacity, rec.Level, rec.At, at)\n",
			New:  "		if b.Level, b.Unspent = rec.refill(b.Capacity, rec.Level, rec.At, at); b.Capacity.Rate.Per > quota.Second {\n			b.Level = min(b.Level, rec.Level)\n		}\n",
		}},
		Test: Test{"regional/bucket", "TestALeaseRefillsWhateverItsPeriod"},
	}, {
		Name:   "half-windows",
		Breaks: "Fixed windows are half as long as the rule says.",
		Edits: []Edit{{
			File: "coordinator/rules/calendar.go",
			Old:  "		start := unix - (unix%l.Rate.Per+l.Rate.Per)%l.Rate.Per\n		return Window{start, start + l.Rate.Per}\n",
			New:  "		per := l.Rate.Per / 2\n		start := unix - (unix%per+per)%per\n		return Window{start, start + per}\n",
		}},
	}, {
		Name:   "raised-again-is-new",
		Breaks: "A limit that is lowered and raised again brings its tokens a second time.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/aftermath.go",
			Old:  "had, has := max(m.base, e.was.Limit.Burst), max(m.base, e.next.Limit.Burst)",
			New:  "had, has := e.was.Limit.Burst, max(e.was.Limit.Burst, e.next.Limit.Burst)",
		}},
	}, {
		Name:   "lowered-again-keeps-the-tokens",
		Breaks: "When a limit was raised for a moment, the pool keeps the tokens that came with it.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/aftermath.go",
			Old:  "	return has - had\n",
			New:  "	return max(0, has-had)\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestALimitThatIsChangedForAMoment"},
	}, {
		Name:   "unseen-keys-forget-the-highest-limit",
		Breaks: "The first lease of a key brings new tokens if its limit was lowered and raised again before.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_bucket.go",
			Old:  "	a.aftermath.base = then.aftermath.base\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestALimitThatIsChangedForAMoment"},
	}, {
		Name:   "old-share-comes-again",
		Breaks: "A raised limit brings the tokens that a region has just spent of its old share, which it kept while it was away.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_bucket.go",
			Old:  "	if e.next.Excess < e.was.Excess {",
			New:  "	if false {",
		}},
		Test: Test{"coordinator/core/ledger", "TestARaisedLimitDoesNotBringAnOldShareAgain"},
	}, {
		Name:   "drop-forgets-a-higher-limit",
		Breaks: "An account is deleted because a lowered limit makes its pool full. The next one gets the spent tokens again.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/aftermath.go",
			Old:  "quiet < mayLast(max(m.oldFill, inUse))",
			New:  "false",
		}},
		Test: Test{"coordinator/core/ledger", "TestAnAccountOutlivesItsHigherLimit"},
	}, {
		Name:   "rate-for-the-past",
		Breaks: "A pool that gets more rate also gets it for the time in which it has gained less than a millionth of a token.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_bucket.go",
			Old:  "	a.at = now.clock // time that",
			New:  "	// time that",
		}},
		Test: Test{"coordinator/core/ledger", "TestAPoolThatGetsMoreRateGetsNoTokensForThePast"},
	},
}
