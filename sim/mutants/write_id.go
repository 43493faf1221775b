package mutants

// writeIDMutants break what keeps reservations and refunds through a Redis failover.
var writeIDMutants = []Mutant{
	{
		Name:   "refund-has-no-ticket",
		Breaks: "Only reservations get a write ID, so a Redis that returns with old data loses refunds.",
		Edits: []Edit{{
			File: "regional/core/allowance/reporter_tickets.go",
			Old:  "needsWriteID := isReservedCost || a.Cost < 0\n",
			New:  "needsWriteID := isReservedCost\n",
		}},
	}, {
		Name:   "copy-waits-for-one-batch",
		Breaks: "A copy is charged with the next batch, although its write can be in the one after that.",
		Edits: []Edit{{
			File: "coordinator/core/budget/planner_write_ids.go",
			Old:  "return c.Waited && !hasWriteID(",
			New:  "return !hasWriteID(",
		}},
	}, {
		Name:   "copy-of-a-booked-ticket-is-parked",
		Breaks: "The books take a copy although they have seen its write ID.",
		Edits: []Edit{{
			File: "coordinator/core/budget/write_ids.go",
			Old:  "return !reg.hasSeen(c.WriteID) && ",
			New:  "return ",
		}},
	}, {
		Name:   "flush-ignores-its-position",
		Breaks: "A delayed flush is added after the books have charged its copy.",
		Edits: []Edit{{
			File: "coordinator/quota/usage/store.go",
			Old:  "position != 0 && position == f.Position",
			New:  "position != 0",
		}},
		Test: Test{"coordinator/core/budget", "TestAFlushWithoutAnAnswerIsBilledOnce"},
	}, {
		Name:   "reversal-counts-without-its-call",
		Breaks: "An abandoned reservation is refunded although Redis has never run it.",
		Edits: []Edit{{
			File: "coordinator/core/budget/write_ids.go",
			Old:  "if reg.hasSeen(c.Reversed()) {",
			New:  "if c.Reverses != 0 {",
		}},
		Test: Test{"coordinator/core/budget", "TestAnAbandonedReservationCostsNothing"},
	}, {
		Name:   "slow-clock-ages-a-copy",
		Breaks: "The slow clock of an agent that no leader has answered passes for transit time.",
		Edits: []Edit{{
			File: "coordinator/quota/usage/message.go",
			Old:  "if r.SentAfter == 0 {",
			New:  "if r.SentAfter < 0 {",
		}},
		Test: Test{"coordinator/core/budget", "TestASlowClockDoesNotAgeTheCopiesOfAnAgentThatNoLeaderHasAnswered"},
	}, {
		Name:   "restore-ends-by-a-fast-clock",
		Breaks: "A leader whose clock is ahead ends a restore late, and drops the copies from that time.",
		Edits: []Edit{{
			File: "coordinator/core/budget/planner_clock.go",
			Old:  "min(post.Now, c.agentTime(",
			New:  "max(post.Now, c.agentTime(",
		}},
		Test: Test{"coordinator/core/budget", "TestAFastLeaderClockDoesNotPostponeTheEndOfARestore"},
	},
}
