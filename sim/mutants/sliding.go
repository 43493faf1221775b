package mutants

// slidingMutants free slots of sliding windows that are still in use.
var slidingMutants = []Mutant{
	{
		Name:   "used-slots-given-up",
		Breaks: "A region with a smaller lease gives back slots that are still in use.",
		Edits: []Edit{{
			File: "regional/bucket/sliding_store.go",
			Old:  "	return used\n",
			New:  "	return min(used, 0)\n",
		}},
		Test: Test{"regional/bucket", "TestALeaseKeepsTheSlotsInUse"},
	}, {
		Name:   "confirmed-slots-are-free",
		Breaks: "After a confirmation all slots that the region has lost are free, even those that are still in use.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_sliding.go",
			Old:  "free, lost := h.freeSlots(op.InUse), a.find(incarnation)",
			New:  "free, lost := before, a.find(incarnation)",
		}},
		Test: Test{"coordinator/core/ledger", "TestAShareThatShrinksWhileALeaseIsReleased"},
	}, {
		Name:   "slots-of-an-ended-session-are-free",
		Breaks: "When a session ends, the slots of its leases are free at once, though they may be in use for another window.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_sliding.go",
			Old:  "		a.addReturn(Return{a.at + mayLast(a.split.Limit.Window), missing, from})\n",
			New:  "		a.level += missing\n",
		}},
	}, {
		Name:   "slots-of-an-earlier-life-are-found",
		Breaks: "A region that has lost its store's data does not know that its old slots are in use, and the ledger believes it.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/session.go",
			Old:  "incarnation, leaves := r.Session.Counters(), l.Leaves(r)",
			New:  "incarnation, leaves := r.Name, l.Leaves(r)",
		}, {
			File: "coordinator/core/ledger/assign.go",
			Old:  "confirm(a, h, op, r.Session.Counters())",
			New:  "confirm(a, h, op, r.Name)",
		}},
		Test: Test{"coordinator/core/ledger", "TestARegionThatIsBackFindsItsSlots"},
	}, {
		Name:   "lost-log-is-empty",
		Breaks: "A region that has lost its store's data starts with all slots of its share, though some are in use.",
		Edits: []Edit{{
			File: "regional/core/lease/slidingwindow.go",
			Old:  "	lost := a.lost\n",
			New:  "	lost := quota.Micros(0)\n",
		}},
		Test: Test{"regional/core/lease", "TestPlacesOfAMissingRecord"},
	}, {
		Name:   "shrunk-share-is-free",
		Breaks: "When a standing share shrinks, its slots are in the pool at once, though they may be in use.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_sliding.go",
			Old:  "		a.level += a.aftermath.brings(e)\n",
			New:  "		a.level += a.aftermath.brings(e) + max(0, e.was.Sum.Burst-e.next.Sum.Burst)\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestAShareThatShrinksComesBackAWindowLater"},
	}, {
		Name:   "grown-share-is-free",
		Breaks: "A standing share that has grown has its new slots at once, though other regions still use them.",
		Edits: []Edit{{
			File: "regional/core/lease/slidingwindow.go",
			Old:  "		st.Base = before.Burst\n",
			New:  "		st.Base = share.Burst\n",
		}},
		Test: Test{"regional/core/lease", "TestPlacesOfAMissingRecord"},
	}, {
		Name:   "lease-over-a-growing-share",
		Breaks: "A region gets a lease before it knows that other regions still use slots of its standing share.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_sliding.go",
			Old:  "	case !op.Release && a.Adopting(r):\n",
			New:  "	case false:\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestAssignmentsForASlidingWindow"},
	}, {
		Name:   "smaller-share-overtakes-a-lease",
		Breaks: "A region gets a smaller share before the lease that includes the larger one, and forgets that others still use its slots.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/rollout.go",
			Old:  "	case op.overtakesLease(l, r):\n",
			New:  "	case false:\n",
		}},
		Test: Test{"coordinator/core/ledger", "TestASmallerShareDoesNotOvertakeALease"},
	}, {
		Name:   "lease-by-an-older-configuration",
		Breaks: "An agent applies a lease with an old configuration, and does not know that the standing share has grown.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "		if st.Config != s.region.Config {\n",
			New:  "		if false {\n",
		}},
		Test: Test{"regional/bucket", "TestALeaseIsAppliedByTheConfigurationInForce"},
	}, {
		Name:   "old-slots-come-again",
		Breaks: "A sliding window is lowered while a region is away, and raised again. The slots that this region has used count as free.",
		Edits: []Edit{{
			File: "coordinator/core/ledger/pool_sliding.go",
			Old:  "keep(e.was.Limit.Burst + e.was.Excess) // with the slots",
			New:  "keep(e.was.Limit.Burst) // with the slots",
		}},
		Test: Test{"coordinator/core/ledger", "TestARaisedLimitDoesNotFreeTheSlotsOfAnOldShare"},
	},
}
