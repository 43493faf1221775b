package draw

import (
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// SmallLimits keeps a strict token bucket near its limit in several regions, whose shares hold a few requests or none.
// So remote charges are open whenever a fault strikes. The loads that judge denials and fairness need larger shares.
var SmallLimits = add(Feature{
	Name: "small limits in several regions", OneIn: 2,
	Not: all(SlidingWindows, FixedWindows, LocalFirst, PerRegion, maxDebt, holding, Long, Calm, HalfLoad, FairShares),
	Rate: func(rate *Rate, r *rand.Rand) {
		rate.Requests = OneOf(r, 2, 5, 10, 20)
		rate.Burst = rate.Requests
		rate.Standing = OneOf(r, rate.Standing, byDefault)
	},
	Plan: loadSmallLimits,
})

// With a second small limit in their rule, requests make several remote charges.
var _ = add(Feature{
	Name: "two small limits in a rule", OneIn: 2, Needs: all(SmallLimits), Not: all(NewUsers),
	Rate: func(rate *Rate, r *rand.Rand) {
		rate.Name = "first"
		rate.SecondPerSecond = OneOf(r, 2, 5, 10, 20)
	},
})

func loadSmallLimits(w *World, r *rand.Rand) {
	// Nothing is charged remotely if a round trip takes a second, or while all capacity is in flight.
	w.Faults.Network.Jitter = min(w.Faults.Network.Jitter, OneOf[quota.Micros](r, 20, 80, 400)*quota.Second/1000)
	w.Faults.Nonsense *= OneOf(r, 0.01, 0.1)
	for i := range w.Load {
		l := &w.Load[i]
		if l.Key >= rateKeys {
			continue
		}
		limit := w.First.Rate.perSecond() / float64(max(1, l.InARow))
		part := limit / float64(len(w.Regions)) * OneOf(r, 0.1, 0.5, 1.5)
		l.Curve = storms(part, 10*time.Second, 4*limit, time.Second/4)
		l.MostCost = OneOf[uint32](r, 1, 1, 1, 3)
	}
}
