// Package draw generates the random simulation runs. A seed switches each Feature on or off, and the features that
// are on shape one plan. So rates, budgets and a company meet the same faults in the same cluster.
//
//	seed ─► features ─► Rate: the first rules ─► Edit: the later ones ─► Plan: regions, keys, load, times
//
// Each feature has a random source of its own, so a new one changes only the runs that have it.
//
// # To add a feature
//
// Declare it in the file of its subject:
//
//	var Restores = add(Feature{Name: "restores of a backup", OneIn: 6, Not: all(Calm)})
//
// If it changes the rules or the load, give it a function Rate, Edit or Plan. If it is something that happens during
// the run, register that in package world:
//
//	var _ = activity(draw.Restores, func(w *World) { w.often(20*quota.Second, w.backUp) })
//
// What a company does is a row of the table of activities in package company instead.
//
// Use Not for what the product refuses, or what contradicts itself. Never use it to avoid a violation.
package draw
