package rules

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// A value matches as it is written, and only `*` means more. This file recognises what other programs would read as
// more than a text, so that rules and blocks can warn of it. It changes no meaning.

// notation is what a value looks like.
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

// lookalike is a value in some notation.
type lookalike struct {
	notation notation
	// meant has the values, patterns or networks that say the same. It is empty if they are not known.
	meant []string
}

const httpMethod = `(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT|TRACE)`

var (
	variable = regexp.MustCompile(`\$\{[^{}]+\}|\$\(\w+\)|\{\{.+\}\}|(?:^|[^\w$])\$[A-Z][A-Z_\d]+\b|^\$[a-z]+_\w+$|` +
		`%[A-Z_]{3,}(?:\(.*\))?%|^<[\w -]+>$|^\{[A-Za-z_]\w*\}$|^__[A-Z_]+__$`)
	// parameter is a part of a route as OpenAPI, Go, Express, Flask or Next.js write it.
	parameter = regexp.MustCompile(`\{[*+]?[A-Za-z_][\w.-]*(?:[:=](?:[^{}]|\{[\d,]+\})*)?[*?]?\}|` +
		`<[A-Za-z_][\w:]*>|/:[A-Za-z_]\w*(?:\([^()]*\))?[*+?]?|/\[\[?(?:\.\.\.)?[A-Za-z_]{2}\w*\]\]?`)
	// regexpSign is found in few texts but regular expressions.
	regexpSign = regexp.MustCompile(`^\^|^~\*? ?[/^\\]|^(?i:regexp?|re):|/.*\$$|\.\+|(?:^|[^\w*])\.\*|\\[dwsDWS][+*{]|` +
		`/\\d|\\[./]|\[\^?(?:\w-\w|/)[^\]]*\]|\[\d{2,}\]|\([^()]*\|[^()]*\)|\(\?|[)/]\?$`)
	regexpPrefix = regexp.MustCompile(`^(?:~\*? ?|(?i:regexp?|re): ?)`)
	// dottedKey has values in which a dot before a star is meant as a dot, like api.* for hosts.
	dottedKey = regexp.MustCompile(`(?i)host|authority|domain|site|server|topic|event|subject|file|method|service|` +
		`action|scope|version|model|name`)
	braces      = regexp.MustCompile(`^([^{}]*)\{([^{}":]+,[^{}":]+)\}([^{}]*)$`)
	methodList  = regexp.MustCompile(`^` + httpMethod + `(?:[ /+&]+` + httpMethod + `)+$`)
	listItem    = regexp.MustCompile(`^[^\s=()"]*[^\s=()".]$`)
	wordOrPath  = regexp.MustCompile(`^(?:[\pL_*-]+|/\S*)$`)
	otherComma  = regexp.MustCompile(`\s*[|;]\s*|\s+(?:or|OR)\s+`)
	twoNumbers  = regexp.MustCompile(`^([1-9]\d{0,4}|0) ?(?:[-–]|\.\.) ?([1-9]\d{0,4})$`)
	comparisons = regexp.MustCompile(`^[<>]=? ?\d+$`)
)

// lookOf returns what the value of a key looks like.
func lookOf(key, value string) lookalike {
	isSign := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	if !strings.ContainsFunc(value, isSign) {
		return lookalike{} // like most values, and without the cost of the patterns
	}
	if _, ok := normal.ParseNetwork(value); ok {
		return lookalike{}
	}
	if variable.MatchString(value) {
		return lookalike{notation: unexpanded}
	}
	if visible := strings.TrimSpace(strings.Map(keepVisible, value)); visible != value {
		return lookalike{strayCharacter, []string{visible}}
	}
	if networks, ok := normal.ParseRange(value); ok && !strings.Contains(value, "*") {
		return lookalike{addressSpan, networkTexts(networks)}
	}
	if meant, ok := numbersIn(value); ok {
		return lookalike{numberSpan, meant}
	}
	pattern := value
	if strings.Contains(value, "/") {
		pattern = parameter.ReplaceAllStringFunc(value, starFor)
	}
	switch items := itemsOf(pattern); {
	case isRegexp(key, pattern):
		return lookalike{regularExpression, patternsFor(regexpPrefix.ReplaceAllString(pattern, ""))}
	case items != nil:
		return lookalike{valueList, items}
	case pattern != value:
		return lookalike{routeTemplate, []string{pattern}}
	case strings.HasPrefix(value, "!") && len(value) > 1:
		return lookalike{negation, []string{strings.TrimLeft(value, "!= ")}}
	}
	return lookalike{}
}

func keepVisible(r rune) rune {
	if !unicode.IsGraphic(r) {
		return -1
	}
	return r
}

func networkTexts(networks []normal.Network) (all []string) {
	for _, network := range networks {
		all = append(all, network.String())
	}
	return all
}

// starFor returns the pattern for a match of parameter.
func starFor(match string) string {
	if match[0] == '/' {
		return "/*"
	}
	return "*"
}

func isRegexp(key, value string) bool {
	if regexpSign.MatchString(value) {
		return true
	}
	// /api.* and curl.* are hardly about a dot, but 10.9.* and com.shop.* are.
	before, _, found := strings.Cut(value, ".*")
	return found && !strings.ContainsAny(before, ".*") && strings.Trim(before, "0123456789") != "" &&
		!dottedKey.MatchString(key)
}

// numbersIn reads a range like 500-599. It returns the pattern for a whole hundred, like 5*.
func numbersIn(value string) (meant []string, ok bool) {
	m := twoNumbers.FindStringSubmatch(value)
	if m == nil {
		return nil, comparisons.MatchString(value)
	}
	first, _ := strconv.Atoi(m[1]) // the pattern has a few digits
	last, _ := strconv.Atoi(m[2])
	if first > 0 && first%100 == 0 && last == first+99 {
		meant = []string{strconv.Itoa(first/100) + "*"}
	}
	return meant, first < last
}

// itemsOf returns the items of a list like POST,PUT or /{a,b}/c, and nil for other values, like "Lee, Bo & Co." or
// auth0|17.
func itemsOf(value string) []string {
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
	if items = otherComma.Split(value, -1); isListOf(items, wordOrPath.MatchString) || isListOf(items, isAddress) {
		return items
	}
	isPath := func(item string) bool { return item[0] == '/' }
	if items = strings.Fields(value); isListOf(items, isPath) || isListOf(items, isAddress) {
		return items
	}
	return nil
}

func isListOf(items []string, fits func(string) bool) bool {
	return len(items) > 1 && !slices.ContainsFunc(items, func(item string) bool { return !fits(item) })
}
