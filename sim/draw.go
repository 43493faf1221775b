package sim

import "github.com/quorate/quorate/sim/internal/draw"

// LongEvery is the distance between two seeds with long worlds.
const LongEvery = draw.LongEvery

// Draw draws the plan of a seed. The seed switches each feature and fault on or off, and Plan.Features names those
// that are on. Every world has a rate. One in three also has budgets, and one in four a company.
func Draw(seed uint64) Plan { return planOf(draw.Plan(seed, nil)) }

// Swarm is Draw for a short world that has only a rate, with storms of requests.
func Swarm(seed uint64) Plan {
	return planOf(draw.Plan(seed, draw.Switches{
		draw.Long: false, draw.Calm: false, draw.Budgets: false, draw.Company: false,
	}))
}

// Long is Draw for a world of hours, in which storms and faults are minutes apart.
func Long(seed uint64) Plan { return planOf(draw.Plan(seed, draw.Switches{draw.Long: true})) }
