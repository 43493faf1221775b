package sim

import (
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/plan"
)

// LongEvery is the distance between two seeds with long worlds.
const LongEvery = draw.LongEvery

// Draw draws the plan of a seed. The seed switches each feature and fault on or off, and Plan.Features names those
// that are on. Every world has a rate. One in three also has budgets, and one in four a company.
func Draw(seed uint64) plan.Plan { return draw.Plan(seed, nil) }
