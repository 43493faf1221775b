package coordinator

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// Raft keeps a leader that its followers reach, even if no agent does. Followers notice that: an agent that they have
// redirected keeps coming back. A leader that hears no agent hands over to such a follower. That one hears agents, so
// leadership does not circle.

const (
	// reachCheckEvery is how often a leader checks that agents reach it.
	reachCheckEvery = 5 * time.Second
	// unreachedAfter is how long a leader goes without agents before it asks its followers.
	unreachedAfter = 15 * time.Second
	// stuckAfter is how long an agent keeps coming back to a follower before it counts as not reaching the leader.
	stuckAfter = 5 * time.Second
	// visitGap is the longest time between two such calls. In between, the agent tries all other nodes.
	visitGap = 25 * time.Second
)

// reach records which agents call this node. It is safe for concurrent use.
type reach struct {
	// yielded says that this node has handed over for lack of agents, and none has called since.
	yielded atomic.Bool

	mu     sync.Mutex
	served time.Time // when this node last got a sync as the leader
	visits map[visitor]visit
}

// visitor is an agent that this node has redirected to the leader of a term.
type visitor struct {
	region, agent string
	term          uint64
}

type visit struct{ first, last time.Time }

func (r *reach) serve(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.served = now
}

func (r *reach) lastServed() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.served
}

func (r *reach) redirect(now time.Time, who visitor) {
	r.mu.Lock()
	defer r.mu.Unlock()
	v, known := r.visits[who]
	if !known {
		v.first = now
	}
	v.last = now
	r.visits[who] = v
}

// forget drops the agents that have not come back.
func (r *reach) forget(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.visits, func(_ visitor, v visit) bool { return now.Sub(v.last) > visitGap })
}

// stuck returns the regions with an agent that keeps coming back in a term, sorted.
func (r *reach) stuck(term uint64) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	regions := map[string]bool{}
	for who, v := range r.visits {
		if who.term == term && v.last.Sub(v.first) >= stuckAfter {
			regions[who.region] = true
		}
	}
	return slices.Sorted(maps.Keys(regions))
}

// noteReach records a sync, unless its agent belongs to another cluster or to an unknown region.
func (n *Node) noteReach(req quota.SyncRequest) {
	var ours bool
	n.fsm.View(func(l *ledger.Ledger) {
		ours = l.Region(req.Region) != nil && (req.Cluster == "" || req.Cluster == l.Cluster())
	})
	if !ours {
		return
	}
	n.reach.yielded.Store(false)
	if n.serving.Load() != nil {
		n.reach.serve(time.Now())
		return
	}
	if s := n.raftStatus(); s.Role == "follower" && s.Leader != "" {
		n.reach.redirect(time.Now(), visitor{req.Region, req.Agent, s.Term})
	}
}

// stuckRegions returns the regions with an agent that reaches this node, but not the leader.
func (n *Node) stuckRegions() []string { return n.reach.stuck(n.raftStatus().Term) }

// priority is raftnode.Config.Priority: the number of regions that would reconnect if this node led.
func (n *Node) priority() int {
	if n.reach.yielded.Load() {
		return -1
	}
	return len(n.stuckRegions())
}

// watchReach hands over the leadership when agents reach only followers, until ctx ends.
func (n *Node) watchReach(ctx context.Context) error {
	tick := time.NewTicker(reachCheckEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		n.reach.forget(time.Now())
		if !n.leadsUnreached() {
			continue
		}
		switch to, err := n.raft.Yield(); {
		case err != nil:
			n.log.Warn("agents can reach only followers, but the leadership transfer failed", slog.Any("error", err))
		case to != "":
			n.reach.yielded.Store(true)
			n.log.Warn("no agent can reach this node, so it transferred leadership: check its firewall, "+
				"DNS name and certificate",
				slog.String("grpc", n.cfg.GRPCAdvertise), slog.String("leader", to))
		}
	}
}

// leadsUnreached reports whether this node leads, and has not heard an agent for long.
func (n *Node) leadsUnreached() bool {
	t := n.serving.Load()
	if t == nil {
		return false
	}
	silence := min(time.Since(t.start), time.Since(n.reach.lastServed()))
	return silence >= max(unreachedAfter, n.cfg.Timing.TTL/4) // with a long TTL, idle agents sync rarely
}
