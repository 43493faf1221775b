// Package draw generates the random simulation runs. A seed switches each Feature on or off, and the features that
// are on shape one plan. So rates, budgets and a company meet the same faults in the same cluster.
//
//	seed ─► features ─► Rate: the first rules ─► Edit: the later ones ─► Plan: regions, keys, load, times
//
// Each feature has a random source of its own, so a new one changes only the runs that have it.
//
// # To add a feature
//
// Declare it in a file of its own:
//
//	var Stalls = add(Feature{Name: "stalls", OneIn: 4, Needs: all(Company)})
//
// If it changes the rules or the load, give it a function Rate, Edit or Plan. If it is something that happens during
// the run, package world gets a file as well:
//
//	var _ = activity(draw.Stalls, func(w *World) { w.often(8*quota.Second, w.company.stall) })
//
// Use Not for what the product refuses, or what contradicts itself. Never use it to avoid a violation.
package draw
