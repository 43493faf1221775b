package sheet

import (
	"regexp"
	"strings"
)

var (
	// markdownRule is the line below the header of a table in Markdown. Databases draw theirs with other signs.
	markdownRule = regexp.MustCompile(`^[ \t|:-]*\|[ \t|:-]*$`)
	code         = regexp.MustCompile("^`([^`]+)`$")
	// emphasis is a whole text in bold or italics, or a link. Its first group that is not empty has the text.
	emphasis = regexp.MustCompile(`^(?:\*{1,3}([^*]+)\*{1,3}|\[([^\]]+)\]\([^()]*\)|<([^<> ]+@[^<> ]+)>)$`)
	escape   = regexp.MustCompile(`\\([_*#.|\[\]-])`)
)

// Rendered returns a text in Markdown as a reader sees it. Marks that do not enclose all of it stay.
func Rendered(text string) string {
	bare := strings.TrimSpace(text)
	if m := code.FindStringSubmatch(bare); m != nil {
		return m[1]
	}
	if m := emphasis.FindStringSubmatch(bare); m != nil {
		return Rendered(m[1] + m[2] + m[3])
	}
	return escape.ReplaceAllString(text, "$1")
}
