// Package caseless gives one spelling to all texts that differ only in letter case and surrounding space.
//
// Keys have that spelling, and each coordinator works it out for the values of stored rules. So it must be the same in
// every build, for ever. Unicode promises that for the characters of one of its versions. Characters that came after
// version 15.0 therefore stay as they are, whichever tables a build has.
package caseless

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/rangetable"
)

var (
	known  = rangetable.Assigned("15.0.0")
	folder = cases.Fold() // it has no state, so goroutines may share it
)

// Value returns the spelling of a whole value. It allocates nothing for ASCII without capitals.
func Value(text string) string { return strings.TrimFunc(letters(text), isSpace) }

// Pattern is Value for a value of a rule, in which each `*` stays. ok is false if another character would become a `*`.
func Pattern(text string) (spelled string, ok bool) {
	spelled = Value(text)
	return spelled, strings.Count(spelled, "*") == strings.Count(text, "*")
}

// isSpace reports whether the trim function of some common language removes a character.
func isSpace(r rune) bool {
	const zeroWidthSpace, byteOrderMark = '\u200b', '\ufeff'
	return r <= ' ' || unicode.IsSpace(r) || r == zeroWidthSpace || r == byteOrderMark
}

// letters folds the runs of known characters. Other characters, and bytes that are no UTF-8, stay between them.
func letters(text string) string {
	if isASCII(text) {
		return strings.ToLower(text)
	}
	var all strings.Builder
	from := 0
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		isBroken := r == utf8.RuneError && size == 1
		if isBroken || !unicode.Is(known, r) {
			all.WriteString(fold(text[from:i]))
			all.WriteString(text[i : i+size])
			from = i + size
		}
		i += size
	}
	all.WriteString(fold(text[from:]))
	return all.String()
}

// fold is the compatibility caseless match of the Unicode Standard (section 3.13, D146), with a composed result.
func fold(text string) string {
	text = folder.String(norm.NFD.String(text))
	text = folder.String(norm.NFKD.String(text))
	return norm.NFKC.String(strings.Map(cherokeeCapital, text))
}

// cherokeeCapital completes the folding. Unicode folds Cherokee to capitals, but package cases swaps the two cases.
func cherokeeCapital(r rune) rune {
	if unicode.Is(unicode.Cherokee, r) {
		return unicode.ToUpper(r)
	}
	return r
}

func isASCII(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
