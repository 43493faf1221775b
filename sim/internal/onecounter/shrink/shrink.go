// Package shrink reduces a failing test case to the steps that matter, by delta debugging.
package shrink

import "slices"

// Steps returns a subsequence of steps that still fails, and that passes if any one step is left out. It assumes that
// steps fails, and does not modify it. fails must be deterministic and accept every subsequence, also the empty one.
func Steps[S any](steps []S, fails func([]S) bool) []S {
	for size := len(steps) / 2; size > 1; size /= 2 {
		steps = dropChunks(steps, size, fails)
	}
	// Dropping one step can make another unnecessary, so single steps are tried until none goes.
	for {
		shorter := dropChunks(steps, 1, fails)
		if len(shorter) == len(steps) {
			return steps
		}
		steps = shorter
	}
}

// dropChunks leaves out each run of size steps that the failure does not need. It starts at the end, because later
// steps depend on earlier ones.
func dropChunks[S any](steps []S, size int, fails func([]S) bool) []S {
	for end := len(steps); end > 0; end -= size {
		candidate := slices.Concat(steps[:max(0, end-size)], steps[end:])
		if fails(candidate) {
			steps = candidate
		}
	}
	return steps
}
