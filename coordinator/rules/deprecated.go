package rules

import "github.com/quorate/quorate/coordinator/rules/strictyaml"

// MaxProblems bounds how many problems Parse collects.
//
// Deprecated: Use [strictyaml.MaxProblems].
const MaxProblems = strictyaml.MaxProblems

// Slides reports whether a counts in a sliding window.
//
// Deprecated: Compare with [SlidingWindow].
func (a Algorithm) Slides() bool { return a == SlidingWindow }

// Windowed reports whether l counts in fixed windows.
//
// Deprecated: Compare its Algorithm with [FixedWindow].
func (l *Limit) Windowed() bool { return l.Algorithm == FixedWindow }
