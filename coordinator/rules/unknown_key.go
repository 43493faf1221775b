package rules

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// The same names in messages of this package.
var (
	quoted     = strictyaml.Quote
	didYouMean = strictyaml.DidYouMean
)

// Nearest returns the known name that is most similar to name, or nothing if none is similar.
func Nearest(name string, known []string) string { return strictyaml.Nearest(name, known) }

// keyPlaces says where keys belong.
var keyPlaces = []struct {
	keys []string
	text string
}{
	{documentKeys, "at the top of the document"},
	{descriptorKeys, "in the descriptor, next to `key`"},
	{limitKeys, "under `rate_limit`"},
	{quotaKeys, "under `quota` of a `rate_limit`"},
}

// unknownKey returns the message for a key that its mapping does not have. It names the right place of
// the key, or a similar key.
func unknownKey(name string, known []string) string {
	msg := "unknown key " + quoted(name)
	if name == "unlimited" && slices.Contains(known, "unit") {
		return msg + " here; it is for `rate_limit` only"
	}
	var places []string
	for _, p := range keyPlaces {
		if slices.Contains(p.keys, name) {
			places = append(places, p.text)
		}
	}
	if len(places) > 0 {
		return msg + " here; it belongs " + strings.Join(places, ", or ")
	}
	if Nearest(name, known) == "" {
		for _, p := range keyPlaces {
			if near := Nearest(name, p.keys); near != "" {
				return msg + "; did you mean " + quoted(near) + "? It belongs " + p.text
			}
		}
	}
	return strictyaml.UnknownKey(name, known)
}
