// Package shell quotes the arguments of commands that messages offer for copying. Names of rules, customers, regions
// and nodes can be any text, and a shell must not run it.
package shell

import (
	"regexp"
	"strings"
)

var plain = regexp.MustCompile(`^[\w@:.,+/-]+$`)

// Quote returns text as one word of a POSIX shell, with quotes only if it needs them.
func Quote(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// Join quotes arguments, and separates them with spaces. It quotes the two sides of key=value separately, so that most
// need no quotes.
func Join(args ...string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = Quote(arg)
		if key, value, isPair := strings.Cut(arg, "="); isPair && key != "" {
			words[i] = Quote(key) + "=" + Quote(value)
		}
	}
	return strings.Join(words, " ")
}
