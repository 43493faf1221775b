package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/cmd/quoratectl/internal/customerlist"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// csvGuard marks the cells of text in a list, so that they stay text for its audience.
type csvGuard struct {
	audience sheet.Audience
	// marked counts the keys that it has changed.
	marked int
}

// Text returns a value for a cell of text.
func (g *csvGuard) Text(value string) string { return g.audience.Text(value) }

// keyCells returns the first cells of a row: a value for each name.
func (g *csvGuard) keyCells(names []string, keys map[string]string) []string {
	cells := make([]string, len(names))
	for i, name := range names {
		cells[i] = g.Text(keys[name])
		if cells[i] != keys[name] {
			g.marked++
		}
	}
	return cells
}

// header returns a column for each key, and then the others. A key that could be taken for one of these, or for one
// that an import reads, gets a prefix.
func (g *csvGuard) header(keys, others []string) (header []string) {
	taken := slices.Concat(others, customerlist.TermColumns)
	for _, key := range keys {
		if name := customerlist.PlainName(key); slices.Contains(taken, name) || slices.Contains(taken, key) {
			key = sheet.KeyPrefix + key
		}
		header = append(header, g.Text(key))
	}
	header = append(header, others...)
	if g.audience == sheet.Spreadsheet {
		header[0] = "\ufeff" + header[0] // without this mark, Excel does not take CSV for UTF-8
	}
	return header
}

// warn says that keys were changed, unless that was asked for.
func (g *csvGuard) warn(w io.Writer) {
	if g.audience == sheet.Anybody && g.marked > 0 {
		fmt.Fprintf(w, "warning: %s got a ' so that no spreadsheet runs a formula; "+
			"--for program leaves keys unchanged\n", plural(g.marked, "key"))
	}
}
