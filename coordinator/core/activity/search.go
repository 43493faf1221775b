package activity

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// search is the text of Question.Find, prepared for matching.
type search struct {
	text string
	// encoded are parts of keys that the text can mean, although a list does not show them as they were typed: the
	// digest of a long value, or a value that is cut off.
	encoded []string
}

func searchFor(text string) search {
	const maxPairs = 4
	s := search{text: simplified(text)}
	value := text
	for range maxPairs { // the value can be the whole text, or follow one of the equals signs
		if rules.IsTooLong(value) {
			s.encoded = append(s.encoded, rules.Digest(value))
		}
		_, value, _ = strings.Cut(value, "=")
	}
	if printable(text) != text && len(s.encoded) == 0 {
		s.encoded = append(s.encoded, rules.PartOfKey(text))
	}
	return s
}

// simplified ignores case, and whether a comma stands between two pairs.
func simplified(text string) string { return strings.ReplaceAll(strings.ToLower(text), ", ", " ") }

func (s search) matches(k Key) bool {
	shown := simplified(k.Domain + " " + k.Descriptor + " " + k.Rule.Name + " " + k.Limit.Name)
	isInKey := func(part string) bool { return strings.Contains(string(k.Key), part) }
	return strings.Contains(shown, s.text) || slices.ContainsFunc(s.encoded, isInKey)
}
