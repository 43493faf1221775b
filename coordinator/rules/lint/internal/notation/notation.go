// Package notation detects syntax in a descriptor's value that other tools would interpret, such as regular expressions
// and lists. In quorate, values match literally, except for the `*` wildcard, so rules, keys and blocks warn about such
// syntax. The package does not affect matching.
package notation

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Kind is the syntax that a value appears to use.
type Kind uint8

// The kinds of notation.
const (
	PlainText Kind = iota
	Unexpanded
	StrayCharacter
	AddressRange
	NumberRange
	RouteTemplate
	Regexp
	List
	Negation
	Blank
)

// String names the kind, to follow "looks like".
func (k Kind) String() string {
	return [...]string{
		"text", "an unexpanded variable", "a string with surrounding whitespace or an invisible character",
		"a range of addresses", "a range of numbers", "a route template", "a regular expression", "a list", "a negation",
		"a blank",
	}[k]
}

// Guess is a value's detected notation, with suggested replacements.
type Guess struct {
	Kind Kind
	// Suggestions holds equivalent values, patterns or networks, if any are known.
	Suggestions []string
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

// IsUnexpandedName reports whether the name of a domain or key contains a variable, like ${TENANT}.
func IsUnexpandedName(name string) bool {
	return strings.ContainsAny(name, "$%{<") && variable.MatchString(name)
}

// Of guesses the notation of a key's value.
func Of(key, value string) Guess {
	isSymbol := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	if !strings.ContainsFunc(value, isSymbol) {
		return Guess{} // fast path for most values
	}
	if _, ok := normal.ParseNetwork(value); ok {
		return Guess{}
	}
	if variable.MatchString(value) {
		return Guess{Kind: Unexpanded}
	}
	visible := strings.TrimSpace(strings.Map(keepVisible, value))
	if visible == "" {
		return Guess{Kind: Blank}
	}
	if visible != value {
		return Guess{StrayCharacter, []string{visible}}
	}
	if networks, ok := normal.ParseRange(value); ok && !strings.Contains(value, "*") {
		return Guess{AddressRange, FormatNetworks(networks)}
	}
	if suggestions, ok := parseNumberRange(value); ok {
		return Guess{NumberRange, suggestions}
	}
	pattern := value
	if strings.Contains(value, "/") {
		pattern = routeParameter.ReplaceAllStringFunc(value, wildcardFor)
	}
	switch items := splitList(pattern); {
	case isRegexp(key, pattern):
		return Guess{Regexp, regexpToGlobs(regexpPrefix.ReplaceAllString(pattern, ""))}
	case items != nil:
		return Guess{List, items}
	case pattern != value:
		return Guess{RouteTemplate, []string{pattern}}
	case strings.HasPrefix(value, "!") && len(value) > 1:
		return Guess{Negation, []string{strings.TrimLeft(value, "!= ")}}
	}
	return Guess{}
}

func keepVisible(r rune) rune {
	if !unicode.IsGraphic(r) {
		return -1
	}
	return r
}

// FormatNetworks returns networks as the suggestions for an AddressRange.
func FormatNetworks(networks []normal.Network) (all []string) {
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
