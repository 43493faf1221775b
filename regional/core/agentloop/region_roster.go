package agentloop

import (
	"context"

	"github.com/quorate/quorate/regional/bucket"
)

// agentCount is an immutable summary of the roster, which can be read without a lock. If the store fails, each agent
// admits the standing share divided by the number of agents, so that number must be known beforehand.
type agentCount struct {
	agents int
	// isCounted means that all other agents include this one in their count. hasGathered means that all have had the time
	// to register. Both hold only for this incarnation of the store.
	incarnation            string
	isCounted, hasGathered bool
}

// heartbeat renews the agent's entry in the roster, if that is due. The caller holds the lock of r.rules, and has just
// read s. After an error the agent keeps its count, and the next heartbeat tries again.
func (r *Region) heartbeat(ctx context.Context, s bucket.State) {
	list := &r.roster
	list.follow(s.Incarnation)
	if list.store == nil || !list.beat(r.cfg.Now()) || list.renew(ctx, s.Now, 1) != nil {
		return
	}
	r.publishAgentCount(s)
	// Decisions use the new count now, so the entry can announce it. An agent that has just joined waits for that.
	if list.count != list.promised && list.renew(ctx, s.Now, 0) == nil {
		r.publishAgentCount(s)
	}
}

func (r *Region) publishAgentCount(s bucket.State) {
	list := &r.roster
	r.agentCount.Store(&agentCount{
		agents:      max(list.count, list.promised),
		incarnation: list.incarnation, isCounted: list.isCounted, hasGathered: list.hasGathered(),
	})
	r.updateView(s)
}

// isUncounted reports whether other agents may divide the standing shares without counting this one. After a loss of
// data that is assumed until all have registered again. A region's first incarnation has lost no entries.
func (r *Region) isUncounted(s bucket.State) bool {
	if r.roster.store == nil {
		return false
	}
	h := r.agentCount.Load()
	isComplete := h.incarnation == s.Incarnation && (s.First || h.hasGathered)
	return !isComplete || !h.isCounted
}

// Leave charges the store with the agent's last debts, and takes the agent out of the roster, so that the others get
// its part. Call it after the last Watch. If the store fails, the enforcer is still owing, and the others notice a few
// seconds later.
func (r *Region) Leave(ctx context.Context) {
	if r.cfg.Enforcer.Owing() > 0 {
		_, _ = r.poll(ctx) // there is no later attempt
	}
	if _, _, down := r.cfg.Enforcer.Away(); r.roster.store == nil || down || r.rules.lock(ctx) != nil {
		return
	}
	defer r.rules.unlock()
	if len(r.roster.obsolete) > 0 {
		_, _ = r.roster.store.Roster(ctx, r.roster.obsolete, "")
	}
}
