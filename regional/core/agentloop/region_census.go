package agentloop

import (
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/lease"
)

// censuses has a lock of its own, so that the sync loop does not wait for a call of the store that holds that of the
// rules. Whoever gives the enforcer an adoption from the store holds it.
type censuses struct {
	mu  sync.Mutex
	all []quota.Census
}

// Settled implements Local.
func (r *Region) Settled() *lease.Adoption {
	if r.cfg.Enforcer.Owing() > 0 {
		return nil
	}
	return r.cfg.Enforcer.Adoption()
}

// AddCensus implements Local.
func (r *Region) AddCensus(next quota.Census) {
	c := &r.censuses
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all = append(c.all, next)
	c.all = slices.Delete(c.all, 0, max(0, len(c.all)-next.Keep))
	if a := r.cfg.Enforcer.Adoption(); a != nil {
		r.cfg.Enforcer.Adopt(a.With(c.all))
	}
}

// adoptWithCensuses makes decisions use a new adoption, and returns it as they have it.
func (r *Region) adoptWithCensuses(a *lease.Adoption) *lease.Adoption {
	c := &r.censuses
	c.mu.Lock()
	defer c.mu.Unlock()
	a = a.With(c.all)
	r.cfg.Enforcer.Adopt(a)
	return a
}
