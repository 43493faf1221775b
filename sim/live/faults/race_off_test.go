//go:build !race

package faults

// measured says that how much is admitted is judged beside how little may be: how
// well demand is served, and how fast a region recovers. `make test` shares the machine
// with other tests; there only the Bound is judged, and that every region comes back.
var measured = long

// perSecond is the limit that most tests use, in requests a second.
const perSecond = 120
