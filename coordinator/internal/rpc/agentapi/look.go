package agentapi

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Regions serve most keys without the coordinators, which then do not know what was spent. If somebody wants to know
// it, the leader asks an agent of each region.

// lookTime is how long to wait for the answers.
const lookTime = time.Second

// looks are the questions that wait for answers.
type looks struct {
	mu   sync.Mutex
	open map[*look]bool
}

// look is one question about some keys.
type look struct {
	keys    []quota.Key
	levels  map[string]map[quota.Key]quota.Tokens // by region
	missing map[string]bool                       // regions without an answer
	done    chan struct{}
}

// Look returns what regions have left of some keys. agents names an agent of each region. A region that does not answer
// in time is left out.
func (s *Streams) Look(
	ctx context.Context, cluster string, agents []AgentID, keys []quota.Key,
) map[string]map[quota.Key]quota.Tokens {
	if len(agents) == 0 || len(keys) == 0 {
		return nil
	}
	q := &look{keys: keys, levels: map[string]map[quota.Key]quota.Tokens{}, missing: map[string]bool{}, done: make(chan struct{})}
	for _, a := range agents {
		q.missing[a.Region] = true
	}
	s.looks.mu.Lock()
	s.looks.open[q] = true
	s.looks.mu.Unlock()
	for _, a := range agents {
		s.Push(a.Region, a.Agent, quota.SyncResponse{Cluster: cluster, Look: keys})
	}
	timer := time.NewTimer(lookTime)
	defer timer.Stop()
	select {
	case <-q.done:
	case <-timer.C:
	case <-ctx.Done():
	}
	s.looks.mu.Lock()
	defer s.looks.mu.Unlock()
	delete(s.looks.open, q)
	return q.levels
}

// answer takes what a region has left.
func (l *looks) answer(region string, levels []quota.Level) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for q := range l.open {
		about := func(one quota.Level) bool { return one.Key == q.keys[0] }
		if !q.missing[region] || !slices.ContainsFunc(levels, about) {
			continue
		}
		delete(q.missing, region)
		q.levels[region] = map[quota.Key]quota.Tokens{}
		for _, one := range levels {
			q.levels[region][one.Key] = one.Tokens
		}
		if len(q.missing) == 0 {
			close(q.done)
		}
	}
}
