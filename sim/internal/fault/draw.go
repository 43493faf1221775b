package fault

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/netsim"
	"github.com/quorate/quorate/sim/internal/replog"
)

// Draw draws a plan that keeps every assumption of the Bound.
func Draw(r *rand.Rand) Plan {
	const ms = quota.Second / 1000
	pick := func(values ...quota.Micros) quota.Micros { return values[r.IntN(len(values))] }
	sometimes := func(most float64) float64 { return r.Float64() * most * float64(r.IntN(2)) }
	return Plan{
		Network: netsim.Faults{
			Delay: pick(0, 1, 20, 75) * ms, Jitter: pick(0, 2, 80, 400, 1500, 2500) * ms,
			Loss: sometimes(0.3), Duplicate: sometimes(0.3), Late: sometimes(0.1), Held: sometimes(1),
		},
		Log: replog.Faults{
			Commit: pick(0, 1, 5) * ms, CommitJitter: pick(0, 1, 40, 300) * ms,
			Lost: sometimes(0.2), Unknown: sometimes(0.2),
		},
		DriftPPM:    int64(pick(0, maxDriftPPM)),
		Elections:   pick(0, 0, 3, 8, 30) * quota.Second,
		Loyal:       sometimes(1),
		Partitions:  pick(0, 0, 5, 15) * quota.Second,
		Resets:      pick(0, 0, 10, 20) * quota.Second,
		Outages:     pick(0, 0, 0, 10) * quota.Second,
		LostReplies: sometimes(0.1),
		Kills:       pick(0, 0, 10) * quota.Second,
		Steps:       pick(0, 0, 0, 15) * quota.Second,
		Edits:       pick(0, 0, 5, 15) * quota.Second,
		Nonsense:    float64(r.IntN(3)) / 2,
	}
}

// DrawSparse draws a plan for a world of many hours: the faults of Draw, but minutes to hours
// apart, so that the quiet time after a fault is tested, too. It keeps every assumption of the
// Bound.
func DrawSparse(r *rand.Rand) Plan {
	const ms, minute = quota.Second / 1000, 60 * quota.Second
	pick := func(values ...quota.Micros) quota.Micros { return values[r.IntN(len(values))] }
	sometimes := func(most float64) float64 { return r.Float64() * most * float64(r.IntN(2)) }
	return Plan{
		Network: netsim.Faults{
			Delay: pick(0, 1, 20, 75) * ms, Jitter: pick(0, 2, 80, 400, 1500) * ms,
			Loss: sometimes(0.1), Duplicate: sometimes(0.1), Late: sometimes(0.02), Held: sometimes(1),
		},
		Log: replog.Faults{
			Commit: pick(0, 1, 5) * ms, CommitJitter: pick(0, 1, 40, 300) * ms,
			Lost: sometimes(0.05), Unknown: sometimes(0.05),
		},
		DriftPPM:    int64(pick(0, maxDriftPPM, maxDriftPPM, maxDriftPPM)),
		Elections:   pick(0, 0, 20, 120) * minute,
		Loyal:       sometimes(1),
		Partitions:  pick(0, 0, 20, 60) * minute,
		Resets:      pick(0, 0, 60, 240) * minute,
		Outages:     pick(0, 0, 30, 120) * minute,
		LostReplies: sometimes(0.1),
		Kills:       pick(0, 0, 60) * minute,
		Steps:       pick(0, 0, 60) * minute,
		Edits:       pick(0, 0, 20, 120) * minute,
		Nonsense:    sometimes(0.01),
	}
}
