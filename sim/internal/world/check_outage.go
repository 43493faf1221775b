package world

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// This file checks the promise Outage: while a region's store is down or slow, a client gets ahead of a strict token or
// leaky bucket by at most that region's part of the burst, plus one hit for each agent. It knows only the rules and the
// callers' answers, and applies no tolerance. It judges a run up to the first exception of the promise.

// outageExceptions are the faults that Guarantees excepts, apart from a network that loses the coordinators.
const outageExceptions = tolerance.AgentKill | tolerance.AgentStop | tolerance.StoreLoss | tolerance.Edit |
	tolerance.Removal | tolerance.Restore | tolerance.Partition | tolerance.Election | tolerance.OldVersion |
	tolerance.ClockError | tolerance.ClockFreeze | tolerance.Suspension

func (w *World) hasOutageException() bool {
	return w.tolerances.HasHappened(outageExceptions) || w.mayLoseCoordinators()
}

// checkOutages judges the promise at the end of a run.
func (w *World) checkOutages() {
	if !w.tolerances.HasHappened(tolerance.StoreFailure) {
		return
	}
	w.count("runs with Redis faults")
	var isJudged bool
	for _, k := range slices.Sorted(maps.Keys(w.served)) {
		s := w.served[k]
		l := s.firstLimit
		if s.judged == 0 || !keepsBoundWithoutStore(l) || s.hasLateCost {
			continue
		}
		isJudged = true
		over := looseLimit{Capacity: l.Capacity}.overshoot(s.admissions[:s.judged], 0)
		if most := w.mostAhead(l); over > most {
			w.violate("Outage", "callers have got %v more of %s than its limit, and the promise is %v", over, k, most)
		}
	}
	if isJudged && (w.healedWithoutException || !w.hasOutageException()) {
		w.count("runs with Redis faults that are judged without a tolerance")
	}
}

// mayLoseCoordinators reports whether the network or the log is so bad that a sync can fail.
func (w *World) mayLoseCoordinators() bool {
	network, log := w.plan.Faults.Network, w.plan.Faults.Log
	longestSync := 2*(network.Delay+network.Jitter) + 2*(log.Commit+log.CommitJitter)
	return network.Loss+network.Late+log.Lost+log.Unknown > 0 || longestSync > quota.Second
}

// keepsBoundWithoutStore reports whether a limit is a strict bucket, and has no setting that gives up the bound.
func keepsBoundWithoutStore(l *rules.Limit) bool {
	switch {
	case l.Whole, l.Window > 0, l.InFixedWindows(), tolerance.PermittedDebt(l) > 0:
		return false
	case l.OnStoreFailure == rules.OnStoreFailureAllow, l.OnStoreFailure == rules.OnStoreFailureLocalFull:
		return false
	}
	return l.OnDisconnect != rules.OnDisconnectAllow && l.OnDisconnect != rules.OnDisconnectHold
}

// mostAhead adds up the promise for the regions that have answered a caller from memory.
func (w *World) mostAhead(l *rules.Limit) (most quota.Tokens) {
	shares := w.plan.InitialShares()
	standing := l.Standing
	if len(shares) == 1 {
		standing = max(standing, l.Alone)
	}
	for _, r := range w.regions {
		if !r.hasDegraded {
			continue
		}
		weight, total := l.WeightOf(r.name, shares)
		part := float64(standing) / quota.PPM * float64(weight) / float64(max(1, total))
		most += quota.Tokens(float64(l.Burst) * part)
		most += l.Cost(quota.Token) * quota.Tokens(len(r.agents))
	}
	return most
}
