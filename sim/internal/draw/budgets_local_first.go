package draw

import (
	"math/rand/v2"

	"github.com/quorate/quorate/coordinator/quota"
)

var (
	// LocalFirstBudgets makes the first budgets local-first. Some edits make them strict.
	LocalFirstBudgets = add(Feature{
		Name: "local-first budgets", OneIn: 4, Needs: all(Budgets), Since: quota.FailoverVersion,
		Edit: func(d *Document, r *rand.Rand) { d.Budget.LocalFirst = r.IntN(4) > 0 },
	})
	// LocalFirstTariff makes all budgets of a company local-first.
	LocalFirstTariff = add(Feature{
		Name: "local-first tariffs", OneIn: 4, Needs: all(Company), Since: quota.FailoverVersion,
	})
)

// makeLocalFirst also draws an algorithm that can be local-first.
func (b *Budget) makeLocalFirst(r *rand.Rand) {
	b.LocalFirst = true
	for !b.hasFixedWindows() {
		b.Algorithm = drawAlgorithm(r)
	}
}

func (b Budget) hasFixedWindows() bool {
	return b.Algorithm != tokenBucket && b.Algorithm != slidingWindow
}
