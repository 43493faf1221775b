package httpapi

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/quorate/quorate/regional/enforce"
)

// An answer names a descriptor by its position. Its values may be secrets, and answers are passed on to customers.

// unmatchedField is the header field with the positions of the descriptors that no rule matches.
const unmatchedField = "X-RateLimit-Unmatched"

// unmatchedOf returns the positions of the descriptors that no rule matches, from 0.
func unmatchedOf(d enforce.Decision) []int {
	var positions []int
	for i := range d.Statuses {
		if r := d.Statuses[i].Reason; r == enforce.NoRule || r == enforce.Unmatched {
			positions = append(positions, i)
		}
	}
	return positions
}

// nameUnmatched sets unmatchedField, for callers who read no body.
func nameUnmatched(h http.Header, d enforce.Decision) {
	var positions []string
	for _, i := range unmatchedOf(d) {
		positions = append(positions, strconv.Itoa(i))
	}
	if positions != nil {
		h.Set(unmatchedField, strings.Join(positions, ", "))
	}
}
