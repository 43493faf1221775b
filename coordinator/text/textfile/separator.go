package textfile

import "slices"

// Separators are those between the cells of a table. The first is the default.
var Separators = []string{",", ";", "\t", "|", "│"}

// Fit says how well a separator splits a line into a header: how many names the reader knows, and how many cells there
// are.
type Fit struct{ Known, Cells int }

// FindSeparator returns the first of Separators and fallback that yields the most known names, and then the most cells.
func FindSeparator(fallback string, split func(separator string) Fit) (separator string, best Fit) {
	for i, candidate := range append(slices.Clip(Separators), fallback) {
		fit := split(candidate)
		if i == 0 || fit.Known > best.Known || fit.Known == best.Known && fit.Cells > best.Cells {
			separator = candidate
			best = fit
		}
	}
	return separator, best
}
