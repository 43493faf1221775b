package rules

import "strings"

// fits reports whether value matches a pattern. pieces are the literal parts around its stars. A
// star matches any bytes, or none. It is enough to find the first occurrence of each middle
// piece, because that leaves the most text for the others.
func fits(pieces []string, value string) bool {
	first, last := pieces[0], pieces[len(pieces)-1]
	if len(value) < len(first)+len(last) || !strings.HasPrefix(value, first) || !strings.HasSuffix(value, last) {
		return false
	}
	rest := value[len(first) : len(value)-len(last)]
	for _, piece := range pieces[1 : len(pieces)-1] {
		i := strings.Index(rest, piece)
		if i < 0 {
			return false
		}
		rest = rest[i+len(piece):]
	}
	return true
}
