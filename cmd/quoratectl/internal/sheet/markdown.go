package sheet

import (
	"regexp"
	"strings"
)

var (
	// markdownRule matches the delimiter row of a Markdown table. Database shells use other characters.
	markdownRule = regexp.MustCompile(`^[ \t|:-]*\|[ \t|:-]*$`)
	inlineCode   = regexp.MustCompile("^`([^`]+)`$")
	// emphasis matches text that is entirely bold, italic or a link. Its only non-empty group is the inner text.
	emphasis = regexp.MustCompile(`^(?:\*{1,3}([^*]+)\*{1,3}|\[([^\]]+)\]\([^()]*\)|<([^<> ]+@[^<> ]+)>)$`)
	escape   = regexp.MustCompile(`\\([_*#.|\[\]-])`)
)

// Rendered strips the Markdown formatting around text, and unescapes it. Partial formatting is kept.
func Rendered(text string) string {
	bare := strings.TrimSpace(text)
	if m := inlineCode.FindStringSubmatch(bare); m != nil {
		return m[1]
	}
	if m := emphasis.FindStringSubmatch(bare); m != nil {
		return Rendered(m[1] + m[2] + m[3])
	}
	return escape.ReplaceAllString(text, "$1")
}
