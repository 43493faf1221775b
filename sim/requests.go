package sim

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
)

// Requests draws the requests of a load, one after the other. They depend only on the seed and on
// the number of the load, so that other systems can get the same requests.
type Requests struct {
	requests *plan.Requests
}

// NewRequests returns the requests of a load. stream is the load's number in the plan, from 1.
func NewRequests(l Load, seed, stream uint64) *Requests {
	return &Requests{requests: plan.NewRequests(l.internal(), seed, stream)}
}

// Next returns the time of the next request since the load began, its key's number in the plan and
// its cost in whole tokens. ok is false if there are no more requests.
func (r *Requests) Next() (at quota.Micros, key int, cost uint32, ok bool) { return r.requests.Next() }
