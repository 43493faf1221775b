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

// Guard escapes the text cells of a CSV export, so that its audience does not interpret them as formulas or numbers.
type Guard struct {
	Audience sheet.Audience
	// Terminal is set if the output is a terminal. All control characters are then encoded.
	Terminal bool
	// marked and encoded count the keys that were prefixed with an apostrophe, and percent-encoded.
	marked, encoded int
}

// Text escapes a value for a text cell.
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

// Header returns a column for each key, followed by others. A key is prefixed if its name collides with one of those,
// or with a column that an import reads.
func (g *Guard) Header(keys, others []string) (header []string) {
	reserved := slices.Concat(others, customerlist.TermColumns)
	for _, key := range keys {
		if name := customerlist.PlainName(key); slices.Contains(reserved, name) || slices.Contains(reserved, key) {
			key = sheet.KeyPrefix + key
		}
		header = append(header, g.Text(key))
	}
	header = append(header, others...)
	if g.Audience == sheet.Spreadsheet {
		header[0] = "\ufeff" + header[0] // Excel needs a byte order mark to detect UTF-8
	}
	return header
}

// Warn reports keys that were escaped, unless the user asked for that.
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

// CSV is the additional output format of the commands that export customers.
const CSV output.Format = "csv"
