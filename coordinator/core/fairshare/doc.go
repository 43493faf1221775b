// Package fairshare divides an integer capacity between claimants: weighted
// max-min fair division, also called water-filling.
//
// Imagine a vessel for each claimant, as wide as its weight. It contains its floor from the
// beginning, and it is full when it has what the claimant wants. Water is poured into all
// vessels at the same level. So claimants that want little get all of it, and the others
// share the rest in proportion to their weights.
//
// The result is in whole units and exact: it is the same as giving out one unit at a time,
// always to the claimant that has least for its weight. The tests compare the two.
package fairshare
