package notation

import (
	"regexp/syntax"
	"slices"
	"strings"
)

// maxPatterns caps the number of patterns suggested for one regular expression.
const maxPatterns = 8

// regexpToGlobs approximates a regular expression with glob patterns, which may match more. It returns nil if the
// expression is invalid.
func regexpToGlobs(expression string) []string {
	re, err := syntax.Parse(strings.ReplaceAll(expression, "(?i)", ""), syntax.Perl)
	if err != nil {
		return nil
	}
	all := expand(re)
	for i := range all {
		for strings.Contains(all[i], "**") {
			all[i] = strings.ReplaceAll(all[i], "**", "*")
		}
	}
	return slices.Compact(slices.DeleteFunc(all, func(pattern string) bool { return pattern == "" }))
}

// expand returns the patterns for a subexpression, or a single wildcard if there would be too many.
func expand(re *syntax.Regexp) (all []string) {
	switch re.Op {
	case syntax.OpLiteral:
		all = []string{string(re.Rune)}
	case syntax.OpAnyCharNotNL:
		all = []string{"."} // usually an unescaped literal dot, as in shop.com
	case syntax.OpBeginText, syntax.OpEndText, syntax.OpEmptyMatch, syntax.OpWordBoundary:
		all = []string{""}
	case syntax.OpCapture:
		all = expand(re.Sub[0])
	case syntax.OpQuest:
		all = append([]string{""}, expand(re.Sub[0])...)
	case syntax.OpCharClass:
		for span := range slices.Chunk(re.Rune, 2) {
			for r := span[0]; r <= span[1] && len(all) <= maxPatterns; r++ {
				all = append(all, string(r))
			}
		}
	case syntax.OpAlternate:
		for _, sub := range re.Sub {
			all = append(all, expand(sub)...)
		}
	case syntax.OpConcat:
		all = []string{""}
		for _, sub := range re.Sub {
			all = crossProduct(all, expand(sub))
		}
	default:
	}
	if len(all) == 0 || len(all) > maxPatterns {
		return []string{"*"}
	}
	return all
}

// crossProduct concatenates each head with each tail, or with a wildcard if that would exceed maxPatterns.
func crossProduct(heads, tails []string) (all []string) {
	if len(heads)*len(tails) > maxPatterns {
		tails = []string{"*"}
	}
	for _, head := range heads {
		for _, tail := range tails {
			all = append(all, head+tail)
		}
	}
	return all
}
