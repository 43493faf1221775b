package blocklist

import (
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules"
)

var (
	bullet = regexp.MustCompile(`^\s*(?:[-*•·‣◦–]|\d+[.)])[ \t\x{a0}]+(?:\[ \] +)?`)
	// count matches the prefix that uniq -c adds to a line, and bareCount the same without padding.
	count     = regexp.MustCompile(`^ +\d+ `)
	bareCount = regexp.MustCompile(`^\d+ `)
	// extraColumn matches the start of another column or a comment after a value.
	extraColumn = regexp.MustCompile(`[,;\t]|  | [#|(]| // | - | -- |^[|│]`)

	errNotUTF8 = errors.New("the line is not valid UTF-8; save the file as UTF-8 plain text")
	errColumns = errors.New("the line has several columns or a comment. Keep only the values, " +
		"or add a header that names the key. A value with a comma, a semicolon or a bracket needs double quotes")
)

// nameParser parses values other than IP addresses, such as user names, API keys and paths.
type nameParser struct {
	key string
	// prefix matches what all lines start with, such as a bullet. It is nil if there is no common prefix.
	prefix *regexp.Regexp
	// mayBeCounted is set if all lines start with a number.
	mayBeCounted bool
	keys         sheet.Keys
}

// nameReader detects the format of the items, and returns a function that parses one of them.
func (l *List) nameReader(key string, items []item) func(item) ([]string, error) {
	allStartWith := func(prefix *regexp.Regexp) bool {
		for _, it := range items {
			if !it.isLine || !prefix.MatchString(it.cell.Raw()) {
				return false
			}
		}
		return true
	}
	n := &nameParser{key: key, mayBeCounted: allStartWith(bareCount)}
	if allStartWith(bullet) {
		n.prefix = bullet
	} else if allStartWith(count) {
		n.prefix = count
	}
	for _, it := range items {
		c, _ := n.cellOf(it) // read reports the error later
		n.keys.Observe(c)
	}
	warned := false
	return func(it item) ([]string, error) {
		value, err := n.read(it)
		if err == nil && !warned && it.isLine && strings.Contains(value, " ") && !strings.Contains(it.text(), `"`) {
			warned = true
			l.Warnings.Add(it.line, fmt.Sprintf("%s is read as one value, including its spaces, as are similar lines",
				sheet.Typed(value)))
		}
		return []string{value}, err
	}
}

func (n *nameParser) read(it item) (string, error) {
	c, err := n.cellOf(it)
	if err != nil {
		return "", err
	}
	for _, separator := range []string{"=", ": "} {
		if strings.HasPrefix(c.Plain(), n.key+separator) && !isGuarded(c.Raw()) {
			return "", fmt.Errorf("the line starts with %s%s; remove that, or write %[1]s=VALUE and omit --key", n.key,
				strings.TrimSpace(separator))
		}
	}
	if rules.IsTypedDigest(c.Plain()) {
		return c.Plain(), nil
	}
	return parseValue(&n.keys, c)
}

// cellOf returns an item's value, without the line's prefix, quotes and trailing separators.
func (n *nameParser) cellOf(it item) (sheet.Cell, error) {
	if !it.isLine {
		return it.cell, nil
	}
	text := it.cell.Raw()
	if n.prefix != nil {
		text = n.prefix.ReplaceAllString(text, "")
	}
	if n.prefix == bullet {
		text = sheet.Rendered(text)
	}
	isMarked := n.prefix == nil && (bullet.MatchString(text) || count.MatchString(text) || n.mayBeCounted)
	c := sheet.Typed(strings.TrimSpace(strings.TrimRight(text, ",; \t"))) // drop empty columns
	text = c.Raw()
	switch {
	case isGuarded(text):
		return c, nil
	case strings.HasPrefix(text, `"`):
		if row, err := csv.NewReader(strings.NewReader(text)).Read(); err == nil && len(row) == 1 {
			return sheet.Typed(row[0]), nil
		}
		return c, errColumns
	case isMarked:
		return c, fmt.Errorf("%s begins with a bullet or a number; remove that, "+
			"or put the line in double quotes if it is the value", c)
	case extraColumn.MatchString(text):
		return c, errColumns
	case strings.Contains(text, " ") && hasAddress(text):
		return c, fmt.Errorf("%s contains an IP address, but few other lines do; keep only the value, "+
			"or put the line in double quotes", c)
	case len(text) > 1 && text[0] == '\'' && strings.HasSuffix(text, "'"), strings.Trim(text, "[]{}()") == "":
		return c, fmt.Errorf("%s looks like part of a list in source code; keep only the values, without quotes", c)
	}
	return c, nil
}

func isGuarded(text string) bool {
	text = strings.TrimSpace(text)
	return len(text) > 2 && strings.HasPrefix(text, `="`) && strings.HasSuffix(text, `"`)
}

// parseValue parses a cell the way an import parses a customer's key. It accepts only UTF-8, because these commands
// have no --encoding flag.
func parseValue(keys *sheet.Keys, c sheet.Cell) (string, error) {
	if !c.InUTF8() {
		return "", errNotUTF8
	}
	return keys.Value(c)
}
