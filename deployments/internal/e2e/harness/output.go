package harness

import (
	"regexp"
	"slices"
	"strings"
)

// variable is a part of an output that differs from run to run.
type variable struct {
	shown   *regexp.Regexp // finds it on the page. The first group is the text before it, which must stay.
	printed string         // matches what may stand in its place
}

// varying is a variable that matches the same pattern on the page and in the output, after some text.
func varying(before, pattern string) variable {
	return variable{regexp.MustCompile(`(` + before + `)(?:` + pattern + `)`), pattern}
}

const (
	number    = `\d+(?:\.\d+)?`
	wordySpan = `\d+ (?:second|minute|hour|day)s?\b`
	month     = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)`
)

// alwaysVarying are the times, addresses, versions, ids and durations. An earlier one takes precedence.
var alwaysVarying = []variable{
	varying(`\b`, `\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?|\d{8}T\d{6}Z`),
	varying(`\b`, `\d{4}-\d\d-\d\d\b|(?:[A-Z][a-z]{2}, )?\d\d? `+month+`\b(?: \d{4}\b)?`),
	varying(`\b`, `\d\d:\d\d(?::\d\d(?:\.\d+)?)?\b`),
	varying(`\b`, `(?:localhost|127(?:\.\d+){3})(?::\d+)?`),
	varying(`[a-z\d]:`, `\d{4,5}\b`),
	varying(`(?:^|[\s"])`, `v\d+\.\d+\.\d+(?:-[\w.-]*\w)?|\d+\.\d+\.\d+-[\w.-]*\w`),
	varying(`\bevt_`, `\w+`),
	// On the page, an id needs a digit and a letter to tell it from a number or a word.
	{regexp.MustCompile(`(\b)(?:\d{5,}[a-f][\da-f]*|(?:\d+[a-f]|[a-f]+\d)[\da-f]{4,})\b`), `[\da-f]{6,}`},
	varying(`\b`, `(?:`+number+`(?:[nµm]?s|m|h))+\b|`+number+` m?s\b`),
	varying(`\b`, `(?:a moment|`+wordySpan+`) ago`),
	varying(`\b(?:in|for|after) `, wordySpan),
	varying(`(?:_ms|_us|_s|_seconds|retry_after|reset)": ?"?`, number),
	varying(`(?i:retry-after: |-reset: |content-length: |;t=|;a=\d+;w=)`, number),
}

// Matches reports whether the output is what the page shows, but for what [alwaysVarying] lists. Any white space
// stands for any other, and an `…` of the page for any text. The items of [Shown.Varies] allow more:
//
//	numbers   any number stands for any other
//	order     the lines may come in any order
//	REGEXP    where the page matches it, any other match may stand
func (s Shown) Matches(have string) bool {
	if !slices.Contains(s.Varies, "order") {
		return s.pattern(s.Want).MatchString(singleSpaced(have))
	}
	unmatched := filledLines(have)
	for _, line := range filledLines(s.Want) {
		i := slices.IndexFunc(unmatched, s.pattern(line).MatchString)
		if i < 0 {
			return false
		}
		unmatched = slices.Delete(unmatched, i, i+1)
	}
	return len(unmatched) == 0
}

// variables returns all that may differ in this command's output.
func (s Shown) variables() (all []variable) {
	for _, item := range s.Varies {
		if item != "numbers" && item != "order" {
			all = append(all, varying("", item))
		}
	}
	all = append(all, alwaysVarying...)
	if slices.Contains(s.Varies, "numbers") {
		all = append(all, varying(`\b`, number+`\b`))
	}
	return all
}

// pattern returns what matches the outputs that a text of the page stands for.
func (s Shown) pattern(shown string) *regexp.Regexp {
	// Each variable first becomes a private-use character, which neither later variables nor the quoting touch.
	const firstPlaceholder = '\uE000'
	shown = singleSpaced(shown)
	replacements := []string{"…", ".*"}
	for i, v := range s.variables() {
		placeholder := string(firstPlaceholder + rune(i))
		shown = v.shown.ReplaceAllString(shown, "${1}"+placeholder)
		replacements = append(replacements, placeholder, "(?:"+v.printed+")")
	}
	return regexp.MustCompile("^" + strings.NewReplacer(replacements...).Replace(regexp.QuoteMeta(shown)) + "$")
}

// jsonSpaces removes the space that protojson prints after a comma in some builds, and not in others.
var jsonSpaces = strings.NewReplacer(`, "`, `,"`, `, {`, `,{`)

func singleSpaced(text string) string {
	return jsonSpaces.Replace(strings.Join(strings.Fields(text), " "))
}

// filledLines returns the lines of a text that are not blank, single-spaced.
func filledLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = singleSpaced(line); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}
