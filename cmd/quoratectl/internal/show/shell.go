package show

import (
	"regexp"
	"strings"
)

var shellSafe = regexp.MustCompile(`^[\w@:./-]+$`)

// ShellQuote quotes text for a shell, if necessary.
func ShellQuote(text string) string {
	if shellSafe.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
