package draw

import (
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

// LongEvery is the interval between the seeds that produce long runs.
const LongEvery = 20

const (
	minute = 60 * quota.Second
	hour   = 60 * minute
)

// Long runs test slow and cumulative effects: clock drift, hourly and daily limits, idle leases, reopened accounts,
// long partitions and thousands of renewals. Renewals and rounds keep their usual frequency, while spikes and faults
// are minutes apart.
var Long = add(Feature{
	Name: "hours instead of a minute",
	When: func(w *World) bool { return w.seed%LongEvery == 0 },
	Plan: addLongFaults,
})

// drawHours picks the length of the fault phase. One run in ten exceeds ten hours, and costs as much as the other nine.
func drawHours(r *rand.Rand) quota.Micros {
	if r.IntN(10) == 0 {
		return quota.Micros(10+r.IntN(21)) * hour
	}
	return quota.Micros(1+r.IntN(3)) * hour
}

// addLongFaults adds partitions and outages of minutes to hours. Random faults last only seconds.
func addLongFaults(w *World, r *rand.Rand) {
	third := int64(w.end() / 3)
	for _, kinds := range [][2]plan.Kind{{plan.Cut, plan.Mend}, {plan.Outage, plan.Back}} {
		for range r.IntN(3) {
			region := OneOf(r, w.Regions...).Name
			from := w.Start + quota.Micros(r.Int64N(2*third-int64(2*minute)))
			until := from + minute + quota.Micros(r.Int64N(min(third, int64(2*hour))))
			w.Events = append(w.Events,
				plan.Event{At: from, Kind: kinds[0], Region: region}, plan.Event{At: until, Kind: kinds[1], Region: region})
		}
	}
}

// scaleForLongRun slows the rate limit down to suit a long run.
func (rate *Rate) scaleForLongRun(r *rand.Rand) {
	rate.Unit = OneOf(r, "second", "minute", "hour")
	if rate.Algorithm == fixedWindow {
		rate.Unit = OneOf(r, "minute", "hour")
	}
	rate.Burst = OneOf(r, 10, 40)
	rate.Requests = map[string]int{"second": 1, "minute": OneOf(r, 5, 30), "hour": OneOf(r, 20, 100)}[rate.Unit]
	if rate.Algorithm == slidingWindow && rate.Unit == "second" {
		rate.Requests = 40
	} else {
		rate.Multiplier = 1
	}
}

// DailyRates are served by leases, because `hold` keeps them from being budgets.
var DailyRates = add(Feature{
	Name: "rates by the day", OneIn: 4, Needs: all(Long),
	Not: all(SlidingWindows, FixedWindows, ChangedUnits, ChangedAlgorithms),
	Rate: func(rate *Rate, r *rand.Rand) {
		rate.Unit = "day"
		rate.Requests = OneOf(r, 50, 500)
		rate.OnDisconnect = "hold"
	},
})

// rareStorms returns the demand of a long world.
func rareStorms(r *rand.Rand) workload.Curve {
	quiet := OneOf[time.Duration](r, 7, 17, 43) * time.Minute
	storm := OneOf[time.Duration](r, 2, 5, 10) * time.Second
	return storms(OneOf(r, 0, 0.001, 0.004), quiet, 8, storm)
}
