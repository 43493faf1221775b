package rules

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Values match literally, except for the `*` wildcard. This file detects syntax that other tools would interpret, such
// as regular expressions and lists, so that rules and blocks can warn about it. It does not affect matching.

// notation is the syntax that a value appears to use.
type notation uint8

const (
	plainText notation = iota
	unexpanded
	strayCharacter
	addressSpan
	numberSpan
	routeTemplate
	regularExpression
	valueList
	negation
)

func (n notation) String() string {
	return [...]string{
		"text", "an unexpanded variable", "a string with surrounding whitespace or an invisible character",
		"a range of addresses", "a range of numbers", "a route template", "a regular expression", "a list", "a negation",
	}[n]
}

// notationGuess is a value's detected notation, with suggested replacements.
type notationGuess struct {
	notation notation
	// suggestions holds equivalent values, patterns or networks, if any are known.
	suggestions []string
}

const httpMethod = `(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT|TRACE)`

var (
	variable = regexp.MustCompile(`\$\{[^{}]+\}|\$\(\w+\)|\{\{.+\}\}|(?:^|[^\w$])\$[A-Z][A-Z_\d]+\b|^\$[a-z]+_\w+$|` +
		`%[A-Z_]{3,}(?:\(.*\))?%|^<[\w -]+>$|^\{[A-Za-z_]\w*\}$|^__[A-Z_]+__$`)
	// routeParameter matches a route parameter in OpenAPI, Go, Express, Flask or Next.js syntax.
	routeParameter = regexp.MustCompile(`\{[*+]?[A-Za-z_][\w.-]*(?:[:=](?:[^{}]|\{[\d,]+\})*)?[*?]?\}|` +
		`<[A-Za-z_][\w:]*>|/:[A-Za-z_]\w*(?:\([^()]*\))?[*+?]?|/\[\[?(?:\.\.\.)?[A-Za-z_]{2}\w*\]\]?`)
	// regexpSyntax matches syntax that rarely occurs outside regular expressions.
	regexpSyntax = regexp.MustCompile(`^\^|^~\*? ?[/^\\]|^(?i:regexp?|re):|/.*\$$|\.\+|(?:^|[^\w*])\.\*|\\[dwsDWS][+*{]|` +
		`/\\d|\\[./]|\[\^?(?:\w-\w|/)[^\]]*\]|\[\d{2,}\]|\([^()]*\|[^()]*\)|\(\?|[)/]\?$`)
	regexpPrefix = regexp.MustCompile(`^(?:~\*? ?|(?i:regexp?|re): ?)`)
	// dottedKey matches keys for which ".*" usually means a literal dot and a wildcard, like the host api.*.
	dottedKey = regexp.MustCompile(`(?i)host|authority|domain|site|server|topic|event|subject|file|method|service|` +
		`action|scope|version|model|name`)
	braces        = regexp.MustCompile(`^([^{}]*)\{([^{}":]+,[^{}":]+)\}([^{}]*)$`)
	methodList    = regexp.MustCompile(`^` + httpMethod + `(?:[ /+&]+` + httpMethod + `)+$`)
	listItem      = regexp.MustCompile(`^[^\s=()"]*[^\s=()".]$`)
	wordOrPath    = regexp.MustCompile(`^(?:[\pL_*-]+|/\S*)$`)
	listSeparator = regexp.MustCompile(`\s*[|;]\s*|\s+(?:or|OR)\s+`)
	twoNumbers    = regexp.MustCompile(`^([1-9]\d{0,4}|0) ?(?:[-–]|\.\.) ?([1-9]\d{0,4})$`)
	comparisons   = regexp.MustCompile(`^[<>]=? ?\d+$`)
)

// guessNotation guesses the notation of a key's value.
func guessNotation(key, value string) notationGuess {
	isSymbol := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	if !strings.ContainsFunc(value, isSymbol) {
		return notationGuess{} // fast path for most values
	}
	if _, ok := normal.ParseNetwork(value); ok {
		return notationGuess{}
	}
	if variable.MatchString(value) {
		return notationGuess{notation: unexpanded}
	}
	if visible := strings.TrimSpace(strings.Map(keepVisible, value)); visible != value {
		return notationGuess{strayCharacter, []string{visible}}
	}
	if networks, ok := normal.ParseRange(value); ok && !strings.Contains(value, "*") {
		return notationGuess{addressSpan, formatNetworks(networks)}
	}
	if suggestions, ok := parseNumberRange(value); ok {
		return notationGuess{numberSpan, suggestions}
	}
	pattern := value
	if strings.Contains(value, "/") {
		pattern = routeParameter.ReplaceAllStringFunc(value, wildcardFor)
	}
	switch items := splitList(pattern); {
	case isRegexp(key, pattern):
		return notationGuess{regularExpression, regexpToGlobs(regexpPrefix.ReplaceAllString(pattern, ""))}
	case items != nil:
		return notationGuess{valueList, items}
	case pattern != value:
		return notationGuess{routeTemplate, []string{pattern}}
	case strings.HasPrefix(value, "!") && len(value) > 1:
		return notationGuess{negation, []string{strings.TrimLeft(value, "!= ")}}
	}
	return notationGuess{}
}

func keepVisible(r rune) rune {
	if !unicode.IsGraphic(r) {
		return -1
	}
	return r
}

func formatNetworks(networks []normal.Network) (all []string) {
	for _, network := range networks {
		all = append(all, network.String())
	}
	return all
}

// wildcardFor returns the wildcard that replaces a route parameter.
func wildcardFor(match string) string {
	if match[0] == '/' {
		return "/*"
	}
	return "*"
}

func isRegexp(key, value string) bool {
	if regexpSyntax.MatchString(value) {
		return true
	}
	// The dot is probably a metacharacter in /api.* and curl.*, but literal in 10.9.* and com.shop.*.
	before, _, found := strings.Cut(value, ".*")
	return found && !strings.ContainsAny(before, ".*") && strings.Trim(before, "0123456789") != "" &&
		!dottedKey.MatchString(key)
}

// parseNumberRange parses a numeric range like 500-599. For a full hundred it suggests a pattern, like 5*.
func parseNumberRange(value string) (suggestions []string, ok bool) {
	m := twoNumbers.FindStringSubmatch(value)
	if m == nil {
		return nil, comparisons.MatchString(value)
	}
	first, _ := strconv.Atoi(m[1]) // the regexp allows at most five digits
	last, _ := strconv.Atoi(m[2])
	if first > 0 && first%100 == 0 && last == first+99 {
		suggestions = []string{strconv.Itoa(first/100) + "*"}
	}
	return suggestions, first < last
}

// splitList returns the items of a list like POST,PUT or /{a,b}/c, and nil for other values, like "Lee, Bo & Co." or
// auth0|17.
func splitList(value string) []string {
	if m := braces.FindStringSubmatch(value); m != nil {
		var items []string
		for item := range strings.SplitSeq(m[2], ",") {
			items = append(items, m[1]+strings.TrimSpace(item)+m[3])
		}
		return items
	}
	if methodList.MatchString(value) {
		return strings.FieldsFunc(value, func(r rune) bool { return !unicode.IsLetter(r) })
	}
	items := strings.Split(strings.Trim(value, "[],"), ",")
	for i := range items {
		items[i] = strings.Trim(items[i], ` "'`)
	}
	if isListOf(items, listItem.MatchString) {
		return items
	}
	isAddress := func(item string) bool {
		_, ok := normal.ParseRange(item)
		return ok
	}
	items = listSeparator.Split(value, -1)
	if isListOf(items, wordOrPath.MatchString) || isListOf(items, isAddress) {
		return items
	}
	isPath := func(item string) bool { return item[0] == '/' }
	items = strings.Fields(value)
	if isListOf(items, isPath) || isListOf(items, isAddress) {
		return items
	}
	return nil
}

func isListOf(items []string, isItem func(string) bool) bool {
	return len(items) > 1 && !slices.ContainsFunc(items, func(item string) bool { return !isItem(item) })
}
