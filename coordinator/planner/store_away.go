package planner

import (
	"maps"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Agents that do not reach their region's store divide its standing shares among themselves. A newcomer is an agent
// that has started meanwhile. It gets two things from the leader:
//
//   - Rules, when no agent of the region reaches the store, and the newcomer has the blocks.
//   - Its part of the standing shares, when all other agents have made room. Each answer says how many agents there
//     are, and each request says by how many the agent divides. So the parts never add up to more than the share.

// awayAgent is an agent that does not reach its region's store.
type awayAgent struct {
	// since is when the agent began to report that without a gap, and heard is its last report.
	since, heard quota.Micros
	// parts is at most the number by which it divides the standing shares. It is 0 if the agent does not say.
	parts int
}

// heardAway notes the sync of an agent that does not reach the store. An agent that stops gives up its part.
func (r *region) heardAway(now quota.Micros, req quota.SyncRequest, timing quota.Timing) {
	maps.DeleteFunc(r.away, func(_ string, a *awayAgent) bool { return now-a.heard > lifetime(timing) })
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
		return // it probably has a wrong address, and must not take anything from the others
	}
	a := r.away[req.Agent]
	if a == nil || now-a.heard > awayReportAge {
		a = &awayAgent{since: now}
	}
	a.heard = now
	if !req.Newcomer {
		a.parts = req.Agents
	}
	if r.away == nil {
		r.away = map[string]*awayAgent{}
	}
	r.away[req.Agent] = a
}

// reachesStore reports whether some agent of the region may reach the store. A new leader assumes that at first.
func (r *region) reachesStore(now quota.Micros, timing quota.Timing) bool {
	return now-r.heard <= renewalAge(timing)
}

// answerAway adds to the answer to an agent that does not reach the store how many others do not, and what a newcomer
// gets.
func (t *Term) answerAway(now quota.Micros, l *ledger.Ledger, req quota.SyncRequest, resp *quota.SyncResponse) {
	lr, r := l.Region(req.Region), t.regions[req.Region]
	resp.Asleep.Agents = len(r.away)
	a := r.away[req.Agent]
	if a == nil || !req.Newcomer {
		return
	}
	a.parts = len(r.away) // a newcomer takes the number as it is
	if r.reachesStore(now, t.timing) || lr.Confirmed == 0 {
		return
	}
	newest := l.Current().Version
	if req.Config == 0 && hasBlocks(l, req.BlockSums) {
		resp.Config = configOf(l, newest)
	}
	// The ledger counts the shares of the rules that the region has confirmed. Other agents may have been cut off together
	// with the newcomer, and need time to call.
	counted := req.Config == newest && lr.Confirmed == newest
	resp.Asleep.Joins = counted && now-a.since >= reconnectTime(t.timing) && r.allMadeRoom()
}

// allMadeRoom reports whether all known agents of the region divide its standing shares by their number, or by more.
func (r *region) allMadeRoom() bool {
	for _, a := range r.agents {
		if r.away[a.name] == nil {
			return false
		}
	}
	for _, a := range r.away {
		if a.parts < len(r.away) {
			return false
		}
	}
	return true
}

// hasBlocks reports whether an agent whose shards have these sums has the blocks of the ledger.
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
