package blocklist

import (
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules"
)

var (
	bullet = regexp.MustCompile(`^\s*(?:[-*•·‣◦–]|\d+[.)])[ \t\x{a0}]+(?:\[ \] +)?`)
	// count is what uniq -c puts before a line, and bareCount the same without its padding.
	count     = regexp.MustCompile(`^ +\d+ `)
	bareCount = regexp.MustCompile(`^\d+ `)
	// furtherColumn begins a column or a comment after a value.
	furtherColumn = regexp.MustCompile(`[,;\t]|  | [#|(]| // | - | -- |^[|│]`)

	errColumns = errors.New("the line has several columns or a comment. Keep only the values, " +
		"or add a header that names the key. A value with a comma, a semicolon or a bracket needs double quotes")
)

// names reads a list of values that are no addresses: users, API keys, paths.
type names struct {
	key string
	// prefix is what all lines begin with, like a bullet. It is nil if they have none in common.
	prefix *regexp.Regexp
	// mayBeCounted says that all lines begin with a number.
	mayBeCounted bool
	keys         sheet.Keys
}

// nameReader judges some items, and returns the function that reads each.
func (l *List) nameReader(key string, items []item) func(item) ([]string, error) {
	allBegin := func(prefix *regexp.Regexp) bool {
		for _, it := range items {
			if !it.whole || !prefix.MatchString(it.cell.Raw()) {
				return false
			}
		}
		return true
	}
	n := &names{key: key, mayBeCounted: allBegin(bareCount)}
	if allBegin(bullet) {
		n.prefix = bullet
	} else if allBegin(count) {
		n.prefix = count
	}
	for _, it := range items {
		c, _ := n.cellOf(it) // reading it finds the error again
		n.keys.Observe(c)
	}
	warned := false
	return func(it item) ([]string, error) {
		value, err := n.read(it)
		if err == nil && !warned && it.whole && strings.Contains(value, " ") && !strings.Contains(it.text(), `"`) {
			warned = true
			l.Warnings.Add(it.line, fmt.Sprintf("%s is read as one value, including its spaces, as are similar lines",
				sheet.Typed(value)))
		}
		return []string{value}, err
	}
}

func (n *names) read(it item) (string, error) {
	c, err := n.cellOf(it)
	if err != nil {
		return "", err
	}
	for _, sign := range []string{"=", ": "} {
		if strings.HasPrefix(c.Plain(), n.key+sign) && !isGuarded(c.Raw()) {
			return "", fmt.Errorf("the line starts with %s%s; remove that, or write %[1]s=VALUE and omit --key", n.key,
				strings.TrimSpace(sign))
		}
	}
	if rules.DigestIn(c.Plain()) != "" {
		return c.Plain(), nil
	}
	return valueOf(&n.keys, c)
}

// cellOf returns the value in an item, without what its line has around it.
func (n *names) cellOf(it item) (sheet.Cell, error) {
	if !it.whole {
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
	c := sheet.Typed(strings.TrimSpace(strings.TrimRight(text, ",; \t"))) // without empty columns
	switch text = c.Raw(); {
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
	case furtherColumn.MatchString(text):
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

// valueOf reads a cell as an import reads a customer's key. It takes no other encoding, because no flag could name it.
func valueOf(keys *sheet.Keys, c sheet.Cell) (string, error) {
	if !c.InUTF8() || !utf8.ValidString(c.Raw()) {
		return "", errors.New("the line is not valid UTF-8; save the file as UTF-8 plain text")
	}
	return keys.Value(c)
}
