package blocklist

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

var (
	// apacheDirective captures a directive of Apache that takes addresses, and its arguments.
	apacheDirective = regexp.MustCompile(`(?i)^((?:deny\s+from|require\s+(?:not\s+)?ip)\s+)(.+)$`)
	octets          = regexp.MustCompile(`^\d{1,3}(?:\.\d{1,3}){0,2}\.?$`)
)

// withWholeAddresses rewrites the partial addresses after a directive of Apache, so `Deny from 198.51` becomes
// `Deny from 198.51.*`. Anywhere else, such an address is more likely truncated than a network.
func withWholeAddresses(text string) string {
	m := apacheDirective.FindStringSubmatch(text)
	if m == nil {
		return text
	}
	words := strings.Fields(m[2])
	rewritten := make([]string, len(words))
	for i, word := range words {
		rewritten[i] = word
		if isPartial(word) && (i == 0 || !mayContinue(words[i-1], word)) {
			rewritten[i] = withWildcard(word)
		}
	}
	return m[1] + strings.Join(rewritten, " ")
}

// hasPartialAddress reports whether text is a directive of Apache with a partial address.
func hasPartialAddress(text string) bool {
	m := apacheDirective.FindStringSubmatch(text)
	return m != nil && slices.ContainsFunc(strings.Fields(m[2]), isPartial)
}

// isPartial reports whether a word is one to three octets of an IPv4 address.
func isPartial(word string) bool {
	if !octets.MatchString(word) {
		return false
	}
	_, ok := normal.ParseRange(withWildcard(word))
	return ok
}

func withWildcard(partial string) string { return strings.TrimSuffix(partial, ".") + ".*" }

// mayContinue reports whether a word may belong to the one before it: as the end of the range 10.1.1.1 - 20, or as the
// prefix length of 10.1.1.0 24.
func mayContinue(before, word string) bool {
	n, err := strconv.Atoi(word)
	if err != nil || isPartial(before) {
		return false
	}
	return n <= 32 || !hasAddress(before)
}
