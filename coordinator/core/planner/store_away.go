package planner

import (
	"maps"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Agents that cannot reach their region's store divide its standing shares among themselves. A newcomer is an agent
// that has started meanwhile. It gets two things from the leader:
//
//   - Rules, when no agent of the region reaches the store, and the newcomer has the blocks.
//   - Its part of the standing shares, when all other agents have made room. Each answer says how many agents there
//     are, and each request says by how many the agent divides. So the parts never add up to more than the share.

// fallbackAgent is an agent that cannot reach its region's store.
type fallbackAgent struct {
	// since is the start of the agent's current run of outage reports, and lastSeen the time of the latest one.
	since, lastSeen quota.Micros
	// divisor is a lower bound on the number by which the agent divides the standing shares, or 0 if unreported.
	divisor int
}

// heardFallback records a sync from an agent that cannot reach the store. An agent that is stopping gives up its part.
func (r *region) heardFallback(now quota.Micros, req quota.SyncRequest, timing quota.Timing) {
	maps.DeleteFunc(r.away, func(_ string, a *fallbackAgent) bool { return now-a.lastSeen > timing.Lifetime() })
	if req.Leaving {
		delete(r.away, req.Agent)
		r.removeAgent(req.Agent)
		return
	}
	if req.Config > 0 || !req.Newcomer {
		r.storeAwayAt = now
		r.awayConfig = req.Config
	}
	if req.Newcomer && req.Config == 0 && r.reachesStore(now, timing) {
		return // probably misconfigured, so it must not reduce the other agents' parts
	}
	a := r.away[req.Agent]
	if a == nil || now-a.lastSeen > awayReportAge {
		a = &fallbackAgent{since: now}
	}
	a.lastSeen = now
	if !req.Newcomer {
		a.divisor = req.Agents
	}
	if r.away == nil {
		r.away = map[string]*fallbackAgent{}
	}
	r.away[req.Agent] = a
}

// reachesStore reports whether any agent in the region may be able to reach the store. A new leader assumes so.
func (r *region) reachesStore(now quota.Micros, timing quota.Timing) bool {
	return now-r.heard <= renewalAge(timing)
}

// answerFallback completes the response to an agent that cannot reach the store. It adds the number of such agents and,
// for a newcomer, the rules and the permission to join.
func (t *Term) answerFallback(now quota.Micros, l *ledger.Ledger, req quota.SyncRequest, resp *quota.SyncResponse) {
	lr := l.Region(req.Region)
	r := t.regions[req.Region]
	resp.Asleep.Agents = len(r.away)
	a := r.away[req.Agent]
	if a == nil || !req.Newcomer {
		return
	}
	a.divisor = len(r.away) // a newcomer adopts this number unchanged
	if r.reachesStore(now, t.timing) || lr.Confirmed == 0 {
		return
	}
	newest := l.Current().Version
	if req.Config == 0 && hasBlocks(l, req.BlockSums) {
		resp.Config = configOf(l, newest)
	}
	// The ledger accounts only for shares under rules that the region has confirmed. Other agents may have been
	// partitioned along with the newcomer, and need time to reconnect.
	counted := req.Config == newest && lr.Confirmed == newest
	resp.Asleep.Joins = counted && now-a.since >= reconnectTime(t.timing) && r.allMadeRoom()
}

// allMadeRoom reports whether every known agent divides the standing shares by at least the number of agents.
func (r *region) allMadeRoom() bool {
	for _, a := range r.agents {
		if r.away[a.name] == nil {
			return false
		}
	}
	for _, a := range r.away {
		if a.divisor < len(r.away) {
			return false
		}
	}
	return true
}

// hasBlocks reports whether an agent's per-shard checksums match the ledger's blocks.
func hasBlocks(l *ledger.Ledger, sums []uint64) bool {
	var all [quota.BlockShards]uint64
	copy(all[:], sums)
	blocks := l.Blocks()
	for shard, sum := range all {
		if _, differs := blocks.Unless(shard, sum); differs {
			return false
		}
	}
	return true
}
