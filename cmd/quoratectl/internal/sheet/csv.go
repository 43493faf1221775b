package sheet

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// maxTitle is how many lines can be above the header.
const maxTitle = 30

// layout says where the header of a file is, and what separates the cells.
type layout struct {
	lines, bytes int // above the header
	separator    rune
}

func (l layout) reader(text io.Reader) *csv.Reader {
	r := csv.NewReader(text)
	r.Comma, r.FieldsPerRecord, r.TrimLeadingSpace = l.separator, -1, l.separator != '\t'
	return r
}

// findLayout returns the first line and separator that give the most known names. If none is known, it is the first line.
func findLayout(head []byte, known func(string) bool) layout {
	best, bestKnown, bestCells := layout{separator: ','}, 0, 0
	var at layout
	for line := range bytes.Lines(head) {
		for _, at.separator = range ",;\t|" {
			names, _ := at.reader(bytes.NewReader(head[at.bytes:])).Read() // a title need not be CSV
			cells := len(names)
			n := len(slices.DeleteFunc(names, func(name string) bool { return !known(strings.TrimSpace(name)) }))
			if n > bestKnown || n == bestKnown && at.lines == best.lines && cells > bestCells {
				best, bestKnown, bestCells = at, n, cells
			}
		}
		if at.lines, at.bytes = at.lines+1, at.bytes+len(line); at.lines > maxTitle {
			break
		}
	}
	return best
}

func csvRows(text io.Reader, head []byte, known func(string) bool, yield func(Row) bool) error {
	l := findLayout(head, known)
	_, _ = io.CopyN(io.Discard, text, int64(l.bytes)) // the head has them
	r := l.reader(text)
	var names []string
	for {
		texts, err := r.Read()
		var row Row
		var syntax *csv.ParseError
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case errors.As(err, &syntax):
			row = Row{Line: l.lines + syntax.StartLine, Problem: errors.New(`a quote is out of place or not closed; put a cell that has quotes into quotes, and double them: "5"" disk"`)}
		case err != nil:
			return fmt.Errorf("read it: %w", err)
		case isBlank(texts), slices.Equal(texts, names): // files that were joined repeat their header
			continue
		default:
			if row.Header = names == nil; row.Header {
				names = texts
			}
			row.Line, _ = r.FieldPos(0)
			row.Line += l.lines
			row.Cells, row.Problem = l.cells(names, texts)
		}
		if !yield(row) {
			return nil
		}
	}
}

func isBlank(texts []string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return strings.TrimSpace(text) != "" })
}

// cells gives the texts of a row their names. A row that is too short may be the end of a file that was cut off, and one that is too
// long has a separator in a cell.
func (l layout) cells(names, texts []string) ([]Cell, error) {
	if n := len(texts); n < len(names) && !isBlank(names[n:]) {
		return nil, fmt.Errorf("the row has %d of the header's %d cells; is it cut off? An empty cell needs its separator, too", n, len(names))
	}
	named := len(names)
	for named > 0 && strings.TrimSpace(names[named-1]) == "" {
		named--
	}
	if len(texts) > len(names) && (!isBlank(texts[named:]) || l.separator == ',' && hasSplitNumber(texts)) {
		return nil, fmt.Errorf(`the row has %d cells, and the header %d; put a cell with %q into quotes, like "20%c000"`, len(texts), len(names), l.separator, l.separator)
	}
	kind := typedText
	if l.separator == ';' {
		kind = decimalComma
	}
	cells := make([]Cell, min(len(names), len(texts)))
	for i := range cells {
		cells[i] = Cell{Name: strings.TrimSpace(names[i]), text: texts[i], kind: kind}
	}
	return cells, nil
}

// hasSplitNumber reports whether two cells look like a number with a comma that has no quotes.
func hasSplitNumber(texts []string) bool {
	for i := 1; i < len(texts); i++ {
		if before := texts[i-1]; len(texts[i]) == 3 && before != "" && len(before) <= 3 && isDigits(before+texts[i]) {
			return true
		}
	}
	return false
}
