package mutants

// sleepMutants let a sleeping standing share be used twice.
var sleepMutants = []Mutant{
	{
		Name:   "asleep-before-it-says-so",
		Breaks: "A share counts as asleep when the smaller lease is assigned, while its region still uses the share.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/holding.go",
			Old:  "	c = c.Max(f.Lease)\n",
			New:  "	if !h.Leased && sleeps && !f.Release {\n		return f.Lease\n	}\n	c = c.Max(f.Lease)\n",
		}},
	}, {
		Name:   "asleep-after-the-session",
		Breaks: "The ledger still counts a share as asleep after the session of its region has ended.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_bucket.go",
			Old:  "{ a.release(h.Region) }",
			New:  "{\n	if h.Leased && h.Asleep(a.Share(h.Region)) {\n		h.Flight = nil\n		return\n	}\n	a.release(h.Region)\n}",
		}},
		Test: Test{"coordinator/core/ledger", "TestThePoolLosesAShareWhenItsSessionEnds"},
	}, {
		Name:   "wakes-with-the-deadline",
		Breaks: "A share wakes as soon as its region's leases have expired, while others still use it.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "		return r.Wake\n",
			New:  "		return r.Deadline\n",
		}},
	}, {
		Name:   "leases-until-the-shares-wake",
		Breaks: "A region that is cut off uses its leases until its own shares wake.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "return r.Session != 0 && t < r.Deadline",
			New:  "return r.Session != 0 && t < r.Wake",
		}},
	}, {
		Name:   "trust-ignored",
		Breaks: "A region uses its leases although the shares of others may have woken.",
		Edits: []Edit{{
			File: "regional/bucket/region.go",
			Old:  "max(r.Deadline, min(deadline, r.Trust))",
			New:  "max(r.Deadline, deadline)",
		}, {
			File: "regional/bucket/region.go",
			Old:  "	case s.high >= min(r.Trust, r.Wake):\n",
			New:  "	case false:\n",
		}},
		Test: Test{"regional/bucket", "TestRenewalsAndTrust"},
	}, {
		Name:   "renewed-after-a-wake-up",
		Breaks: "A session is renewed though shares may have woken since its last renewal.",
		Edits: []Edit{{
			File: "regional/bucket/region.go",
			Old:  "	case s.high >= min(r.Trust, r.Wake):\n",
			New:  "	case false:\n",
		}},
		Test: Test{"regional/bucket", "TestASessionLapsesWhenTheOwnSharesHaveWoken"},
	}, {
		Name:   "trust-from-receive",
		Breaks: "A region counts how long the shares of others sleep from the answer, not from before the sync.",
		Edits: []Edit{{
			File: "regional/core/lease/keeper.go",
			Old:  "Trust: s.store + quota",
			New:  "Trust: s.store + elapsed + quota",
		}},
		Test: Test{"regional/core/lease", "TestScenarios"},
	}, {
		Name:   "heard-is-not-stored",
		Breaks: "Each request of a region counts as proof that it has stored the leader's last answer.",
		Edits: []Edit{{
			File: "coordinator/core/planner/region.go",
			Old:  "	if stored != 0 && stored == a.answer {\n		r.answerStored, r.storeWorkedAt = max(r.answerStored, a.answeredAt), now\n",
			New:  "	if stored != 1<<63 {\n		r.answerStored, r.storeWorkedAt = now, now\n",
		}},
		Test: Test{"coordinator/core/planner", "TestTrustCountsFromTheOldestAnswerThatARegionHasStored"},
	}, {
		Name:   "new-leader-trusts",
		Breaks: "A new leader assumes that all regions have just stored an answer.",
		Edits: []Edit{{
			File: "coordinator/core/planner/term.go",
			Old:  "			r.startSession(id, now+t.timing.Lifetime())\n		} else",
			New:  "			r.startSession(id, now+t.timing.Lifetime())\n			r.answerStored = now + 1\n		} else",
		}},
		Test: Test{"coordinator/core/planner", "TestARepeatedRequestGivesNoMoreTrust"},
	}, {
		Name:   "trust-while-overdrawn",
		Breaks: "Regions still trust that all shares sleep while a share that has woken is in use elsewhere.",
		Test:   Test{"coordinator/core/planner", "TestTrustStandsStillWhileAnAccountIsOverdrawn"},
		Edits: []Edit{{
			File: "coordinator/core/planner/sleeping_shares.go",
			Old:  "	if l.Overdrawn() > 0 {\n		return c.asleepUntil\n	}\n",
			New:  "",
		}},
	}, {
		Name:   "trust-by-one-clock",
		Breaks: "The leader does not allow for a region with a faster clock.",
		Edits: []Edit{{
			File: "coordinator/core/planner/sleeping_shares.go",
			Old:  "c.timing.Sure(c.timing.WakeAfter)",
			New:  "c.timing.WakeAfter",
		}, {
			File: "regional/core/lease/keeper.go",
			Old:  "timing.Sure(r.Trust)",
			New:  "r.Trust",
		}},
		Test: Test{"coordinator/core/planner", "TestTrustCountsFromTheOldestAnswerThatARegionHasStored"},
	}, {
		Name:   "session-while-overdrawn",
		Breaks: "A region gets a session, and so all its shares, before others have given them back.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/session.go",
			Old:  "	case l.Overdrawn() > 0:\n",
			New:  "	case false:\n",
		}, {
			File: "coordinator/core/planner/sync.go",
			Old:  "!req.Leaving && l.Overdrawn() == 0 && ",
			New:  "!req.Leaving && ",
		}},
	}, {
		Name:   "owns-at-once",
		Breaks: "A store that has lost its data uses its standing shares at once, though it cannot know which slept.",
		Edits: []Edit{{
			File: "regional/bucket/region.go",
			Old:  "s.since, s.first, s.owns = now, false, now+s.wake",
			New:  "s.since, s.first, s.owns = now, false, now",
		}},
		Test: Test{"regional/bucket", "TestALostStoreOwnsItsSharesLater"},
	}, {
		Name:   "wakes-full",
		Breaks: "A share wakes with all its tokens, as if it had never slept.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "		from = until\n",
			New:  "		if from = until; until >= wake {\n			level = st.Burst\n		}\n",
		}},
	}, {
		Name:   "earlier-sessions-never-slept",
		Breaks: "A share that slept in an earlier session gets the refill of that time.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "	return r.Woke\n",
			New:  "	return min(r.Woke, rec.At)\n",
		}},
		Test: Test{"regional/bucket", "TestASleepingShareWakesEmpty"},
	}, {
		Name:   "sleep-expires",
		Breaks: "The record of a sleeping share expires. A share without a record is awake.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "		expires = Forever\n",
			New:  "		_ = Forever\n",
		}},
		Test: Test{"regional/bucket", "TestTheRecordOfALeaseIsKept"},
	}, {
		Name:   "asleep-and-served-from-memory",
		Breaks: "An agent without its store uses standing shares that sleep.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/outage/sleeping.go",
			Old:  "	if s.complete && !s.newRules && !s.keys[k] && !s.isolated {\n",
			New:  "	if s.awakeFrom >= 0 {\n",
		}},
		Test: Test{"regional/core/decider", "TestASleepingShareIsNotServedFromMemory"},
	}, {
		Name:   "falls-asleep-by-new-rules",
		Breaks: "A raised limit puts a share to sleep, and an agent without its store does not know it.",
		Edits: []Edit{{
			File: "coordinator/core/planner/sleeping_shares.go",
			Old:  " && req.Config == l.Current().Version",
		}},
		Test: Test{"coordinator/core/planner", "TestARaisedLimitPutsAShareToSleep"},
	}, {
		Name:   "answer-of-an-earlier-outage",
		Breaks: "An agent whose store has answered once takes the keys that have fallen asleep lately for all that sleep.",
		Edits: []Edit{{
			File: "regional/core/decider/internal/outage/sleeping.go",
			Old:  " || !s.asked",
		}},
		Test: Test{"regional/core/decider", "TestAnAnswerOfAnEarlierOutageIsIgnored"},
	}, {
		Name:   "falls-asleep-in-the-dark",
		Breaks: "A share is put to sleep while an agent without its store uses it.",
		Edits: []Edit{{
			File: "coordinator/core/planner/sleeping_shares.go",
			Old:  "held && h.Epoch > after && h.Asleep(acct.Share(lr.Name))",
			New:  "held && h.Epoch > after && h.Leased && h.Asleep(acct.Share(lr.Name))",
		}, {
			File: "coordinator/core/planner/division.go",
			Old:  "case r.staysAwake(div.now):",
			New:  "case false:",
		}},
		Test: Test{"coordinator/core/planner", "TestNoShareIsPutToSleepWhereAgentsDoNotHearOfIt"},
	}, {
		Name:   "two-answers-one-receipt",
		Breaks: "The answers to a repeated request have the same receipt. So the leader thinks that a share sleeps for longer than it does.",
		Edits: []Edit{{
			File: "coordinator/core/planner/sync.go",
			Old:  "	t.receipt++\n",
			New:  "	t.receipt = t.number<<40 + req.Seq\n",
		}},
		Test: Test{"coordinator/core/planner", "TestARepeatedRequestGivesNoMoreTrust"},
	}, {
		Name:   "receipts-begin-again",
		Breaks: "A new leader takes the receipt of an earlier leader for one of its own.",
		Edits: []Edit{{
			File: "coordinator/core/planner/term.go",
			Old:  " receipt: number << 40,",
			New:  "",
		}},
		Test: Test{"coordinator/core/planner", "TestARepeatedRequestGivesNoMoreTrust"},
	},
}
