package sim

import "testing"

// Seeds of long sweeps that once broke a promise, each with what it had met.
func TestSeedsThatOnceBrokeAPromise(t *testing.T) {
	keepsEveryPromise(t, stormy, map[uint64]string{
		16826:  "a region that waits for its rules, and others with a little too much each",
		44450:  "the same, after a minute in which the region reached nobody",
		21230:  "a configuration pushed to a life of the store that was over, by a leader that was deposed",
		35510:  "the same, late by seconds of jitter",
		25912:  "the same, held back by a cut",
		21406:  "a request that was planned again when the window in which it came was over",
		33548:  "messages so close together that the leader, as it is simulated here, put off its rounds for ever",
		89798:  "the same, with a millisecond on the way",
		43340:  "46 microseconds after a request, which a clock that is read in whole ones shows as 47",
		43399:  "a standing share of a sliding window that grew while a lease was on its way",
		10019:  "an account of a sliding window whose first lease was refused, so that nobody got one",
		57923:  "regions with modest demand in a sliding window, and a greedy one: the check forgot that arrivals vary",
		14144:  "a release that had to leave a lease of which the ledger knew nothing, and a share that shrank then",
		303390: "a small region that was short of what three others had a little too much",
		304413: "another one",
		60862:  "a lease that covered its share until that grew, in a session whose shares had yet to wake",
		60413:  "the same",
		4663:   "a region that admitted by less than the ledger kept for it, as only the leader before had known",
		1699:   "a store that was lost with slots in use, and rules without a share before the next lease came",
		800912: "a store that was lost with more slots than the region's share had when it came back",
		801011: "shares that had woken in a session that the ledger had not ended yet: the check counted the pool as well",
		1365:   "a region that asks now and then, and was given half of what the others needed",
		411537: "a limit that was lowered to nothing and raised again, while a region still used its part of the old one",
		450856: "a share that began with all its tokens, which the region's first lease had given away",
		6451:   "a temporary limit from before the healing, committed after it: the check expected none",
		460900: "a small limit, of which more was asked than it has: its tokens follow the requests, and not the weights",
		12230:  "a region that had spent its part of an old limit and got a lease, just before the limit was raised again",
		22921:  "a lease of a fixed window before any region had rules, and an edit that made the first share larger",
		49452:  "a lease with the new slots of a standing share, which rules without that share had overtaken",
		54352:  "shares of a fixed window that grew under leases, and a limit that was lowered and raised around their release",
		42380:  "an account that nonsense had opened, and a lowered limit: the check expected the planner to know it",
		20665:  "a limit was raised while Redis was away, so a share began to sleep, and the agent did not know it",
		47166:  "a repeated request: the region stored the first answer, and the leader counted from the second",
		58462:  "a region that had used its part of an old sliding window, an account opened meanwhile, and the old limit again",
		227:    "a region that did with nine tenths of its part, which was just worth no assignment",
	})
	keepsEveryPromise(t, Draw, map[uint64]string{ // worlds with budgets
		4008: "charges that came after their rule had gone, and were deleted a hundred days later without an invoice",
		6924: "a key without an account got a low temporary limit, and a batch that was planned before kept the default",
		6494: "a key without an account lost its own rule, and a region with the old rules kept the default of that",
		154:  "a spent key lost its own rule, and a region with the new rules gave it the default of the other keys",
		3809: "a handover of costs that the store had refused: the check took them for ones that it may have",
		8518: "a period that ended at the time of a second backup: the auditor had forgotten the first restore",
		1098: "the same, and both restores lost only later times: the auditor expected the mark all the same",
	})
}

func keepsEveryPromise(t *testing.T, draw func(seed uint64) Plan, seeds map[uint64]string) {
	t.Helper()
	for seed, met := range seeds {
		r, err := Run(draw(seed), seed)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range r.Violations {
			t.Errorf("seed %d (%s): %s is broken at %v: %s", seed, met, v.Promise, v.At.Duration(), v.What)
		}
	}
}
