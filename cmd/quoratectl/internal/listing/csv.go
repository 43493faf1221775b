package listing

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/customerlist"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
)

// Guard marks the cells of text in a list, so that they stay text for its audience.
type Guard struct {
	Audience sheet.Audience
	// Terminal says that the list goes to a terminal, which gets no control character at all.
	Terminal bool
	// marked and encoded count the keys that it has changed.
	marked, encoded int
}

// Text returns a value for a cell of text.
func (g *Guard) Text(value string) string { return g.Audience.Text(g.encode(value)) }

func (g *Guard) encode(value string) string {
	if g.Audience.NeedsEncoding(value) || g.Terminal && strings.ContainsFunc(value, output.IsControl) {
		return sheet.EncodeControls(value)
	}
	return value
}

// KeyCells returns the first cells of a row: a value for each name.
func (g *Guard) KeyCells(names []string, keys map[string]string) []string {
	cells := make([]string, len(names))
	for i, name := range names {
		value := g.encode(keys[name])
		if value != keys[name] {
			g.encoded++
		}
		cells[i] = g.Audience.Text(value)
		if cells[i] != value {
			g.marked++
		}
	}
	return cells
}

// Header returns a column for each key, and then the others. A key that could be taken for one of these, or for one
// that an import reads, gets a prefix.
func (g *Guard) Header(keys, others []string) (header []string) {
	taken := slices.Concat(others, customerlist.TermColumns)
	for _, key := range keys {
		if name := customerlist.PlainName(key); slices.Contains(taken, name) || slices.Contains(taken, key) {
			key = sheet.KeyPrefix + key
		}
		header = append(header, g.Text(key))
	}
	header = append(header, others...)
	if g.Audience == sheet.Spreadsheet {
		header[0] = "\ufeff" + header[0] // without this mark, Excel does not take CSV for UTF-8
	}
	return header
}

// Warn says that keys were changed, unless that was asked for.
func (g *Guard) Warn(w io.Writer) {
	if g.encoded > 0 {
		fmt.Fprintf(w, "warning: control characters are percent-encoded in %s; "+
			"the account column identifies each customer exactly\n", show.Plural(g.encoded, "key"))
	}
	if g.Audience == sheet.Anybody && g.marked > 0 {
		fmt.Fprintf(w, "warning: added a ' to %s to prevent formula injection in spreadsheets; "+
			"--for program leaves keys unchanged\n", show.Plural(g.marked, "key"))
	}
}

// CSV is the format of the commands that list customers for other systems.
const CSV output.Format = "csv"
