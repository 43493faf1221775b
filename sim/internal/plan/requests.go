package plan

import (
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/workload"
)

// Requests generates the requests of a load. The sequence depends only on the seed and the load's index, so it can be
// replayed against other systems.
type Requests struct {
	load     Load
	arrivals *workload.Arrivals
	rand     *rand.Rand
	popular  *rand.Zipf
}

// NewRequests returns the requests of a load. stream is the load's number in the plan, from 1.
func NewRequests(l Load, seed, stream uint64) *Requests {
	r := &Requests{
		load: l, arrivals: workload.NewArrivals(l.Curve, seed, stream),
		rand: rand.New(rand.NewPCG(seed, ^stream)),
	}
	if l.Keys > 1 {
		// NewZipf needs an exponent above 1. The difference from 1 is too small to see.
		r.popular = rand.NewZipf(r.rand, 1.0001, 1, uint64(l.Keys-1))
	}
	return r
}

// Next returns the time of the next request since the load began, its key's number in the plan and
// its cost in whole tokens. ok is false if there are no more requests.
func (r *Requests) Next() (at quota.Micros, key int, cost uint32, ok bool) {
	t, ok := r.arrivals.Next()
	key = r.load.Key
	cost = max(r.load.Cost, 1)
	if r.popular != nil {
		key += int(r.popular.Uint64())
	}
	if most := r.load.MostCost; most > cost {
		cost += r.rand.Uint32N(most - cost + 1)
	}
	return quota.MicrosOf(t), key, cost, ok
}

// Demand returns the load's mean demand at a time, in tokens per second.
func (l *Load) Demand(at time.Duration) float64 {
	return l.Curve.At(at) * float64(max(l.InARow, 1)) * float64(max(l.Cost, 1)+max(l.MostCost, l.Cost, 1)) / 2
}
