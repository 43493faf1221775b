package activity

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// search is the text of Question.Find, prepared for matching.
type search struct {
	id, text string
	// encoded are parts of keys that the text can mean, although a list does not show them as they were typed: the
	// digest of a secret or of a long value, or a value that is cut off.
	encoded []string
}

// recentSearch makes the log keep the keys that contain one of its parts, until some time.
type recentSearch struct {
	parts []string
	until quota.Micros
}

func searchFor(text string) search {
	const maxPairs = 4
	s := search{id: rules.Digest(text), text: simplified(text)}
	if printable(text) != text && !rules.IsTooLong(text) {
		s.encoded = append(s.encoded, rules.PartOfKey(text))
	}
	value := text
	for i := 0; i < maxPairs && value != ""; i++ { // the value can be the whole text, or follow one of the equals signs
		s.encoded = append(s.encoded, rules.Digest(value))
		if lower := strings.ToLower(value); lower != value { // for ignore_case
			s.encoded = append(s.encoded, rules.Digest(lower))
		}
		_, value, _ = strings.Cut(value, "=")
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
