package budget

// Frozen: logs of cluster version 15 and older must keep their meaning.

// version15 is the behaviour of cluster version 15, as overrides of newestVersion (see version.go).
type version15 struct{ newestVersion }

// tellsHoldsApart is false, so no hold expires while any region is silent. Agents of 0.13.0 cannot read a hint with the
// held amount.
func (version15) tellsHoldsApart() bool { return false }

// hasLargerUnnamedPlan lets a period bear the name of its largest known plan, even with the limit of a larger one.
func (version15) hasLargerUnnamedPlan(*account, *Plan) bool { return false }

func (version15) sumRange() sumRange { return sumRange{isNarrow: true} }
