package access

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	commentLine = regexp.MustCompile(`^#+([\s\pZ]|$)`)
	// A token can contain #, so a comment after it needs white space on both sides.
	trailingComment = regexp.MustCompile(`[\s\pZ]+#([\s\pZ].*)?$`)
	// oddToken matches a comment without its space, quotes, white space, and what is not ASCII.
	oddToken = regexp.MustCompile(`^[#"']|[^!-~]`)
)

// minTokenLength is the length below which a token can be guessed by trying. Nothing limits the attempts.
const minTokenLength = 12

const weakTokenWarning = "a client token is very short or only punctuation, so it is easy to guess; " +
	"replace it with a random one, for example from `openssl rand -hex 24`"

// isWeak reports whether a token is easy to guess, or is a stray line like --- or }.
func isWeak(token string) bool {
	isAlphanumeric := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	return len(token) < minTokenLength || !strings.ContainsFunc(token, isAlphanumeric)
}

// nonBlankLines returns the lines of a text, trimmed.
func nonBlankLines(text string) (lines []string) {
	text = strings.NewReplacer("\uFEFF", "", "\r", "\n").Replace(text)
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// parseTokens reads one token from each line. A comment must not become a guessable token, so a token can begin with #
// only if it is the only line, and no white space follows.
func parseTokens(text string) (all []string) {
	lines := nonBlankLines(text)
	for _, line := range lines {
		isComment := commentLine.MatchString(line) || len(lines) > 1 && strings.HasPrefix(line, "#")
		if !isComment {
			all = append(all, trailingComment.ReplaceAllString(line, ""))
		}
	}
	return all
}

// tokenWarnings says what looks wrong about the tokens that were read from lines. It never quotes one.
func tokenWarnings(lines, latest, previous []string) (all []string) {
	if len(latest) == 0 {
		all = append(all, "client_token_file has only comments, so every client token is refused; add a token")
	}
	if slices.ContainsFunc(latest, oddToken.MatchString) {
		all = append(all, "a client token begins with # or a quote, or contains white space or unusual characters; "+
			"write one token on each line, and put spaces around the # of a comment")
	}
	for _, old := range previous {
		beginsWithOld := func(line string) bool { return strings.HasPrefix(line, old) }
		if !slices.Contains(latest, old) && slices.ContainsFunc(lines, beginsWithOld) {
			all = append(all, "an earlier client token is now refused, although a line still begins with it; "+
				"check that a line break follows it, and that it does not begin with #")
		}
	}
	return all
}
