package caseless

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// Path folds the case of a path letter by letter, as routers compare them. Every byte keeps its position, so the few
// letters whose cases differ in length stay unchanged. It does not allocate for lowercase ASCII.
func Path(text string) string {
	if isASCII(text) {
		return strings.ToLower(text)
	}
	folded := []byte(text)
	for i, r := range text {
		if lower := unicode.ToLower(unicode.ToUpper(r)); lower != r && utf8.RuneLen(lower) == utf8.RuneLen(r) {
			utf8.EncodeRune(folded[i:], lower)
		}
	}
	return string(folded)
}

// IsLowerASCII reports whether text has neither capitals nor other alphabets, so that Path leaves it unchanged.
func IsLowerASCII(text string) bool {
	for i := range len(text) {
		if c := text[i]; c >= utf8.RuneSelf || 'A' <= c && c <= 'Z' {
			return false
		}
	}
	return true
}
