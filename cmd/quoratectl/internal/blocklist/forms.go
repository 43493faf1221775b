package blocklist

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

var (
	// addressHeading matches the name of an IP address column, after normalizeHeading.
	addressHeading = regexp.MustCompile(`^(?:client|source|src|remote|blocked|banned)?` +
		`(?:ip(?:v[46])?s?(?:addr(?:ess|esses|esse)?)?|addr(?:ess|esses)?|cidrs?|networks?)$`)
	// extentHeading matches a column that extends an address to a range, such as a netmask.
	extentHeading = regexp.MustCompile(`mask|^prefix|^bits$|^cidr$|^(?:end|last|to)(?:ip|addr(?:ess)?)?$`)
	// otherHeading matches a first line that is more likely a heading than a value.
	otherHeading = regexp.MustCompile(`(?i)^(?:id|name|key|value|e-?mail|login|(?:user|customer|account|tenant|client|` +
		`org|api)[ _-]?(?:id|name|key)?)s?$|^\w+:$`)
)

func normalizeHeading(name string) string {
	return strings.NewReplacer(" ", "", "-", "", "_", "").Replace(strings.ToLower(name))
}

// isHeading reports whether the column with this name holds the values of key.
func isHeading(name, key string) bool {
	name = normalizeHeading(strings.TrimPrefix(name, sheet.KeyPrefix))
	return name == normalizeHeading(key) || normal.IsAddressKey(key) && addressHeading.MatchString(name)
}

// extractItems finds the values in a file: in the table column named after the key, in a JSON array, or one per line.
func (l *List) extractItems(lines []string, key string) ([]item, error) {
	text := strings.Join(lines, "\n")
	if items, ok := parseJSONArray(text); ok {
		return items, nil
	}
	options := sheet.Options{Known: func(name string) bool { return isHeading(name, key) }}
	if sheet.IsJSON(text) || hasHeader(text, lines, options) {
		return l.column(text, lines, key, options)
	}
	items := slices.DeleteFunc(lineItems(lines), func(it item) bool { return it.text() == "---" }) // YAML document marker
	if len(items) > 0 && isHeading(strings.Trim(items[0].text(), `":,;`), key) {
		return items[1:], nil
	}
	if len(items) > 1 && otherHeading.MatchString(items[0].text()) {
		c := items[0].cell
		l.Problems.Add(items[0].line, fmt.Sprintf("%s looks like a heading; remove it, or write %s if it is a value",
			c, c.Exactly()))
		return items[1:], nil
	}
	return items, nil
}

// hasHeader reports whether text is a table whose header has the wanted column, and either other columns or a
// horizontal rule below it.
func hasHeader(text string, lines []string, o sheet.Options) bool {
	for row, err := range sheet.Rows(strings.NewReader(text), o) {
		if err != nil {
			break // not a table
		}
		isWanted := func(c sheet.Cell) bool { return o.Known(c.Name) }
		isRuled := row.Line < len(lines) && sheet.IsRule(lines[row.Line])
		return row.Header && slices.ContainsFunc(row.Cells, isWanted) && (len(row.Cells) > 1 || isRuled)
	}
	return false
}

// column returns the cells in the key's column of a table.
func (l *List) column(text string, lines []string, key string, o sheet.Options) (items []item, err error) {
	isFirst := true
	for row, err := range sheet.Rows(strings.NewReader(text), o) {
		if err != nil {
			return nil, err
		}
		if isMetadata(row, key) {
			continue
		}
		c, problem := keyCell(row, key)
		switch {
		case problem != nil && row.Header:
			return nil, fmt.Errorf("line %d: %w", row.Line, problem)
		case problem != nil:
			l.Problems.Add(row.Line, problem.Error())
		case !row.Header:
			items = append(items, item{line: row.Line, cell: c})
		}
		if isFirst && problem == nil {
			isFirst = false
			l.warnIgnored(row, c.Name, lines)
		}
	}
	return items, nil
}

// isMetadata reports whether a row describes the list itself, like the last line of Spamhaus's JSON lists.
func isMetadata(row sheet.Row, key string) bool {
	isMetadataType := func(c sheet.Cell) bool { return c.Name == "type" && c.Plain() == "metadata" }
	isWanted := func(c sheet.Cell) bool { return isHeading(c.Name, key) }
	return slices.ContainsFunc(row.Cells, isMetadataType) && !slices.ContainsFunc(row.Cells, isWanted)
}

// keyCell returns the cell that holds the key's value. It fails if another cell could change the value's meaning, as a
// netmask or an "allow" action would.
func keyCell(row sheet.Row, key string) (found sheet.Cell, problem error) {
	if row.Problem != nil {
		return found, row.Problem
	}
	for _, c := range row.Cells {
		switch isWanted := isHeading(c.Name, key); {
		case isWanted && found.Name != "":
			return found, fmt.Errorf("the columns %q and %q both match the key; remove one", found.Name, c.Name)
		case isWanted:
			found = c
		case normal.IsAddressKey(key) && extentHeading.MatchString(normalizeHeading(c.Name)):
			return found, fmt.Errorf("the column %q may belong to the address; "+
				"write both in one cell, like 203.0.113.0/24", c.Name)
		case !row.Header && allowWord.MatchString(c.Plain()):
			return found, fmt.Errorf("its %s is %s; remove the rows that must not be blocked", c.Name, c)
		}
	}
	if found.Name == "" {
		return found, fmt.Errorf("no field is named %s; export the values as a single CSV column", key)
	}
	return found, nil
}

// warnIgnored warns about the ignored columns of a table, and about any lines above its header.
func (l *List) warnIgnored(first sheet.Row, name string, lines []string) {
	var others []string
	for _, c := range first.Cells {
		if c.Name != name && c.Name != "" {
			others = append(others, c.Name)
		}
	}
	if len(others) > 0 {
		l.Warnings.Add(first.Line, fmt.Sprintf("only the column %q is read, not %.200q", name, others))
	}
	for _, it := range lineItems(lines[:first.Line-1]) {
		if first.Header && !sheet.IsRule(it.text()) {
			l.Warnings.Add(it.line, fmt.Sprintf("%s is above the header, and is skipped", it.cell))
		}
	}
}

// parseJSONArray parses a flat array like ["a", "b"]. ok is false for any other text.
func parseJSONArray(text string) (items []item, ok bool) {
	var raw []json.RawMessage
	if !strings.HasPrefix(strings.TrimSpace(text), "[") || json.Unmarshal([]byte(text), &raw) != nil {
		return nil, false
	}
	line := 1
	for _, value := range raw {
		if bytes.IndexAny(value, "{[") == 0 {
			return nil, false
		}
		before, after, _ := strings.Cut(text, string(value))
		line += strings.Count(before, "\n")
		text = after
		plain := string(value)
		_ = json.Unmarshal(value, &plain) // on error, a number keeps its literal form
		items = append(items, item{line: line, cell: sheet.Typed(plain)})
	}
	return items, true
}
