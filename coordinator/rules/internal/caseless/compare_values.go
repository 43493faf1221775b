// Package caseless maps strings that differ only in case and surrounding whitespace to one canonical form.
//
// Keys contain this form, and every coordinator derives it from stored rules, so it must be identical in all builds.
// Unicode guarantees stability only for assigned characters. Characters added after Unicode 15.0 are therefore left
// unchanged, regardless of the build's tables.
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
	assigned = rangetable.Assigned("15.0.0")
	folder   = cases.Fold() // stateless, so safe for concurrent use
)

// Value returns the canonical form of a value. It does not allocate for lowercase ASCII.
func Value(text string) string { return strings.TrimFunc(foldAssigned(text), isSpace) }

// Pattern is like Value, for a rule value that may contain wildcards. ok is false if another character folds to `*`.
func Pattern(text string) (folded string, ok bool) {
	folded = Value(text)
	return folded, strings.Count(folded, "*") == strings.Count(text, "*")
}

// isSpace reports whether the trim function of some common language removes a character.
func isSpace(r rune) bool {
	const zeroWidthSpace, byteOrderMark = '\u200b', '\ufeff'
	return r <= ' ' || unicode.IsSpace(r) || r == zeroWidthSpace || r == byteOrderMark
}

// foldAssigned folds each run of Unicode 15.0 characters. Other characters and invalid UTF-8 are copied unchanged.
func foldAssigned(text string) string {
	if isASCII(text) {
		return strings.ToLower(text)
	}
	var out strings.Builder
	from := 0
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		invalid := r == utf8.RuneError && size == 1
		if invalid || !unicode.Is(assigned, r) {
			out.WriteString(fold(text[from:i]))
			out.WriteString(text[i : i+size])
			from = i + size
		}
		i += size
	}
	out.WriteString(fold(text[from:]))
	return out.String()
}

// fold is the compatibility caseless match of the Unicode Standard (section 3.13, D146), with a composed result.
func fold(text string) string {
	text = folder.String(norm.NFD.String(text))
	text = folder.String(norm.NFKD.String(text))
	return norm.NFKC.String(strings.Map(cherokeeCapital, text))
}

// cherokeeCapital works around package cases, which swaps the case of Cherokee letters. Unicode folds them to
// uppercase.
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
