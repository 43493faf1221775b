package mutants

// sessionMutants break the rules that let the leader and the region agree on the end of a session.
var sessionMutants = []Mutant{
	{
		Name:   "no-leadership-check",
		Breaks: "A deposed leader renews a session that the new leader has ended.",
		Edits: []Edit{{
			// It stands for the check in coordinator/term.go.
			File: "sim/internal/world/leader.go",
			Old:  "leads := w.log.Leads(l.term)",
			New:  "leads := true",
		}},
	}, {
		Name:   "new-leader-keeps-old-timers",
		Breaks: "A new leader counts sessions from their last log entry, though renewals are not in the log.",
		Edits: []Edit{{
			File: "coordinator/core/planner/term.go",
			Old:  "if s := lr.Session; s != nil && s.Silent {",
			New:  "if s := lr.Session; s != nil {",
		}},
	}, {
		Name:   "renews-what-is-ending",
		Breaks: "A session is renewed although its end has been proposed.",
		Edits: []Edit{{
			File: "coordinator/core/planner/region.go",
			Old:  "return s.ID == r.session && r.ending != s.ID && !s.Silent",
			New:  "return s.ID == r.session && !s.Silent",
		}},
		Test: Test{"coordinator/core/planner", "TestDropEndsTheSessionAtOnce"},
	}, {
		Name:   "renews-what-is-silent",
		Breaks: "A silent session is renewed without a log entry. The next leader still counts it as silent.",
		Edits: []Edit{{
			File: "coordinator/core/planner/region.go",
			Old:  "r.ending != s.ID && !s.Silent && r.mark == markKnown",
			New:  "r.ending != s.ID",
		}, {
			File: "coordinator/core/planner/sync.go",
			Old:  "	case (s.Silent || r.mark == markOpen) && !req.Leaving:\n",
			New:  "	case false:\n",
		}},
	}, {
		Name:   "sync-replaces-a-live-session",
		Breaks: "A late or repeated sync without a session opens a new session, though there is a live one.",
		Edits: []Edit{{
			File: "coordinator/core/planner/sync.go",
			Old:  "	case s == nil && opens:\n",
			New:  "	case s == nil && opens, s != nil && req.Session == 0 && s.Incarnation == id && !req.Leaving:\n",
		}, {
			File: "coordinator/core/ledger/session.go",
			Old:  "	case r.Session != nil:\n		return ErrSessionLive\n",
			New:  "	case r.Session != nil && r.Session.Incarnation != op.Incarnation:\n		return ErrSessionLive\n	case r.Session != nil:\n		_ = EndSession{r.Name, r.Session.ID}.apply(l)\n",
		}},
	}, {
		Name:   "expiry-from-receive",
		Breaks: "The region counts its deadline from the answer, not from before the sync.",
		Edits: []Edit{{
			File: "regional/core/lease/keeper.go",
			Old:  "Deadline: s.store + k.usable,",
			New:  "Deadline: s.store + elapsed + k.usable,",
		}},
		Test: Test{"regional/core/lease", "TestScenarios"},
	}, {
		Name:   "expiry-by-another-sync",
		Breaks: "A late answer counts as the answer to the current sync.",
		Edits: []Edit{{
			File: "regional/core/lease/keeper.go",
			Old:  "if k.open == nil || r.Seq != k.open.seq {",
			New:  "if k.open == nil {",
		}},
	}, {
		Name:   "wall-clock-expiry",
		Breaks: "The deadline comes from the agent's wall clock and is compared with the store's clock.",
		Edits: []Edit{{
			File: "regional/core/lease/keeper.go",
			Old:  "Deadline: s.store + k.usable,",
			New:  "Deadline: s.clock.Real + k.usable,",
		}},
	}, {
		Name:   "no-local-expiry",
		Breaks: "A region uses its leases until the coordinator says that the session has ended.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "return r.Session != 0 && t < r.Deadline",
			New:  "return r.Session != 0",
		}},
	},
}
