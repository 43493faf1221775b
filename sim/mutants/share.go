package mutants

// shareMutants break how standing shares are counted, and how they change.
var shareMutants = []Mutant{
	{
		Name:   "shares-not-deducted",
		Breaks: "The pool is the whole limit, although a part of it belongs to the regions as standing shares.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/account.go",
			Old:  "p := a.split.Limit.Capacity.Sub(a.split.Sum)\n",
			New:  "p := a.split.Limit.Capacity\n",
		}},
	}, {
		Name:   "offered-share-not-counted",
		Breaks: "A new share counts only when the region has confirmed it, though the region may use it earlier.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/split.go",
			Old:  "range append(r.Offers(), r.Confirmed) {\n",
			New:  "range []uint64{r.Confirmed} {\n",
		}},
	}, {
		Name:   "changed-shares-not-noticed",
		Breaks: "When only the standing shares of a limit change, its accounts keep their pools.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/split.go",
			Old:  "	next.value = next.encode()\n",
			New:  "	next.value = string(next.limit)\n",
		}},
	}, {
		Name:   "shares-grow-at-once",
		Breaks: "A share grows before other regions have confirmed that theirs have shrunk.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/rollout.go",
			Old:  "	case !op.fits(l, r):\n		return ErrNoRoom\n",
		}},
	}, {
		Name:   "unseen-keys-are-full",
		Breaks: "After shares have shrunk, new accounts open with a full pool, though the tokens of the shares may be spent.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_bucket.go",
			Old:  "!u.idle(now.clock) || o.Tokens > 0 {",
			New:  "false {",
		}},
		Test: Test{Package: "coordinator/core/ledger", Name: "TestAHiddenRuleReturnsNoSpentShares"},
	}, {
		Name:   "limit-of-one-key-starts-anew",
		Breaks: "When a temporary limit is over, the key's account opens with a full pool, though the regions may have spent these tokens before.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/journal_replay.go",
			Old:  "j.byFilter[ownFilterOf(entries)] > 0",
			New:  "j.byFilter[ownFilterOf(entries)] < 0",
		}},
		Test: Test{"coordinator/core/ledger", "TestALimitForOneKeyMakesNoTokens"},
	}, {
		Name:   "growth-of-one-key-forgotten",
		Breaks: "A standing share has grown because the temporary limit of its key was over. After the next edit, the region takes a bucket without a record for full.",
		Edits: []Edit{{
			File: "regional/core/lease/adoption.go",
			Old:  "a.history.Single[limitOf(entries, l)]; ok",
			New:  "a.history.Single[limitOf(entries, l)]; ok && a.Unknown",
		}},
		Test: Test{"regional/core/lease", "TestStandingOfAMissingRecord"},
	}, {
		Name:   "grown-share-starts-full",
		Breaks: "A share that has grown starts full, though others had the tokens before.",
		Edits: []Edit{{
			File: "regional/core/lease/adoption.go",
			Old:  "		st.Base = min(share.Burst, a.unused(before, grown))\n",
			New:  "		st.Base = share.Burst\n",
		}},
		Test: Test{"regional/core/lease", "TestStandingOfAMissingRecord"},
	}, {
		Name:   "newer-rules-raise-a-share",
		Breaks: "An agent whose Redis is away serves the larger share of newer rules, which the coordinators do not count yet.",
		Edits: []Edit{{
			File: "regional/core/lease/ahead.go",
			Old:  "a.prev.set.LimitOf(key); old != nil {",
			New:  "a.prev.set.LimitOf(key); old != nil && a.Unknown {",
		}},
		Test: Test{"regional/core/decider", "TestNewRulesCountWhileTheStoreIsAway"},
	}, {
		Name:   "late-region-starts-full",
		Breaks: "A region that adopts its first rules after they were edited starts full, though others had the tokens before.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/ledger.go",
			Old:  "			if r.Offered == 0 {\n",
			New:  "			if r.Offered == 0 && r.Late {\n",
		}},
	}, {
		Name:   "returning-region-starts-full",
		Breaks: "A region that has missed its forced removal returns with its old tokens, which others have spent.",
		Edits: []Edit{{
			File: "regional/core/lease/blob.go",
			Old:  "!slices.Contains(c.Accounted, cur.Version)",
			New:  "slices.Contains(c.Accounted, 0)",
		}},
		Test: Test{"sim/internal/world", "TestARegionThatMissesItsRemovalReturnsWithEmptyShares"},
	}, {
		Name:   "shrunk-share-comes-back",
		Breaks: "A share shrinks and grows again. A bucket that was not used meanwhile has all its old tokens.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "Rate: st.Earlier, Burst: st.Base",
			New:  "Rate: st.Earlier, Burst: st.Burst",
		}},
		Test: Test{"regional/bucket", "TestAShareThatShrinksAndGrowsGivesNothingBack"},
	}, {
		Name:   "dropped-after-a-raise",
		Breaks: "The record of a full bucket is dropped while its share is small. When the share has grown, the bucket refills from too early a time.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "time-st.Began())",
			New:  "time-st.Since)",
		}},
		Test: Test{"regional/core/lease", "TestARecordThatIsDroppedAfterARaiseIsWorthWhatItWas"},
	}, {
		Name:   "unseen-keys-always-fit",
		Breaks: "A share grows for keys without an account, though other regions have not given theirs back.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/rollout.go",
			Old:  "range l.samples.of(&l.roster) {",
			New:  "range l.samples.of(&l.roster)[:0] {",
		}},
		Test: Test{"coordinator/core/ledger", "TestAShareThatGrowsWaitsForRoomInUnseenKeysToo"},
	}, {
		Name:   "a-little-too-much-is-kept",
		Breaks: "Regions that have only a little too much do not give it back for a growing share. So a region may never adopt its rules.",
		Edits: []Edit{{
			File: "coordinator/core/planner/lease_changes.go",
			Old:  "worth || short[dim] == recallAll || ",
			New:  "worth || ",
		}},
		Test: Test{"coordinator/core/planner", "TestRoomIsMadeThoughNobodyHasMuchTooMuch"},
	}, {
		Name:   "idle-bursts-block-a-new-region",
		Breaks: "Idle regions keep a little burst of a busy key, so that its pool never has room for a new region.",
		Edits: []Edit{{
			File: "coordinator/core/planner/lease_changes.go",
			Old:  "idle > to[burst] && !c.overcommitted()[burst]",
			New:  "idle > to[burst]",
		}},
		Test: Test{"sim/internal/world", "TestAChangeThatNeedsRoomFinishes"},
	}, {
		Name:   "removed-override-empties-bystanders",
		Breaks: "When an override is removed, the standing shares of all keys of the general rule start empty.",
		Edits: []Edit{{
			File: "regional/core/lease/history.go",
			Old:  "boundGroups(h.Groups, maxGroups)",
			New:  "boundGroups(h.Groups, 0)",
		}},
	}, {
		Name:   "tokens-kept-for-later",
		Breaks: "Of a small limit, a region keeps tokens for requests that may come, although another region has a request now.",
		Edits: []Edit{{
			File: "coordinator/core/planner/divide_tokens.go",
			Old:  "	smallest, worth := ",
			New:  "	neededNow = false\n	smallest, worth := ",
		}},
		Test: Test{"sim/internal/world", "TestEachTokenOfASmallLimitAdmitsARequestAnywhere"},
	}, {
		Name:   "a-look-is-not-planned",
		Breaks: "A region whose tokens went elsewhere does not get one for a request that only looks.",
		Edits: []Edit{{
			File: "coordinator/core/planner/sync.go",
			Old:  "u.Denied > 0 || u.Refused > 0 || ",
			New:  "u.Denied > 0 || ",
		}},
		Test: Test{"sim/internal/world", "TestALookFindsWhatALargeChargeLeftElsewhere"},
	}, {
		Name:   "rate-without-room",
		Breaks: "A region gets the rate of a limit and no room for what it brings. Its bucket is full at once, and the rest of the refill is lost.",
		Edits: []Edit{{
			File: "coordinator/core/planner/strategy_tokens.go",
			Old:  "	case step == 2 && s.leased():",
			New:  "	case false:",
		}},
		Test: Test{"sim/report", "TestCustomersAreServedWithEverySeed/rushes-in-eight-regions.yaml"},
	}, {
		Name:   "old-news-of-others",
		Breaks: "A region believes for ever that others have used a sliding window. So it denies requests without asking for their slots.",
		Edits: []Edit{{
			File: "regional/core/decider/remaining.go",
			Old:  "w > 0 && now-r.at >= w",
			New:  "w < 0",
		}},
		Test: Test{"sim/report", "TestCustomersAreServedWithEverySeed/short-window-in-turns.yaml"},
	}, {
		Name:   "credit-outlives-its-lease",
		Breaks: "After a lease has ended, the planner counts its tokens for ever. So the region gets none from others.",
		Edits: []Edit{{
			File: "coordinator/core/planner/level_guess.go",
			Old:  "u.Epoch != g.epoch || onShare",
			New:  "u.Epoch != g.epoch",
		}},
		Test: Test{"coordinator/core/planner", "TestHowManyTokensARegionHas"},
	}, {
		Name:   "epoch-of-an-earlier-session",
		Breaks: "A report from an earlier session seems newer than a lease, so the planner overlooks the tokens of that lease.",
		Edits: []Edit{{
			File: "coordinator/core/planner/division.go",
			Old:  "d.bucket.epoch > lr.Session.Epochs",
			New:  "false",
		}},
		Test: Test{"coordinator/core/planner", "TestHowManyTokensARegionHas"},
	}, {
		Name:   "late-assignment-forgotten",
		Breaks: "An assignment that is committed after the leader has given it up is never sent to its region, and nobody takes it back.",
		Edits: []Edit{{
			File: "coordinator/core/planner/plan.go",
			Old:  "!div.busy() && now >= max(e.unsureUntil, until)",
			New:  "!div.busy() && now >= until",
		}},
		Test: Test{"coordinator/core/planner", "TestAssignmentsThatAreCommittedLate"},
	},
}
