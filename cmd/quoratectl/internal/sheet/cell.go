package sheet

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// KeyPrefix begins the name of a column that is a key of the descriptor, whatever its name means otherwise.
const KeyPrefix = "key:"

// Cell is the text in one column of a row.
type Cell struct {
	// Name is that of the column.
	Name string
	text string
	kind kind
	flaw flaw
}

// kind says how a cell was written.
type kind uint8

const (
	typedText    kind = iota // by a person or a spreadsheet
	decimalComma             // typedText between semicolons, as countries with a decimal comma save it
	betweenTabs              // or bars: by a database, or a spreadsheet of any country
	exactText
	jsonNumber
	jsonOther
)

// flaw says why the text of a cell may not be what was meant.
type flaw uint8

const (
	flawless  flaw = iota
	western        // it is read as Windows-1252, and looks like that
	foreign        // it is neither that nor UTF-8
	misquoted      // it begins with a quote that does not enclose it
)

func newCell(name, text string, k kind) Cell {
	c := Cell{Name: name, text: text, kind: k}
	if utf8.ValidString(text) {
		return c
	}
	c.text = toUTF8(text)
	c.flaw = foreign
	if looksWestern(text) {
		c.flaw = western
	}
	return c
}

// Typed returns a cell with a text that somebody has typed.
func Typed(text string) Cell { return Cell{text: text} }

// With returns a cell of the same column and file that has a part of the text.
func (c Cell) With(part string) Cell {
	c.text = part
	return c
}

// InUTF8 reports whether the file has the cell in UTF-8, or in an encoding that was named.
func (c Cell) InUTF8() bool { return c.flaw != western && c.flaw != foreign }

// Blank reports whether the cell has nothing but space.
func (c Cell) Blank() bool { return strings.TrimSpace(c.text) == "" }

// Raw returns the text as the file has it, in UTF-8.
func (c Cell) Raw() string { return c.text }

// Plain returns the text without the space and the text guard around it.
func (c Cell) Plain() string {
	text := strings.TrimSpace(c.text)
	if inner, ok := cutFormula(text); ok {
		return strings.TrimSpace(inner)
	}
	return strings.TrimPrefix(text, "'")
}

// Is reports whether the cell has one of some words in lower case, in any case.
func (c Cell) Is(words ...string) bool { return slices.Contains(words, strings.ToLower(c.Plain())) }

// Missing reports whether the cell is blank, or has what databases write for that.
func (c Cell) Missing() bool { return c.Is("", "null", `\n`) }

// InWindows1252 reports whether the cell is not in UTF-8, and was read as Windows-1252.
func (c Cell) InWindows1252() bool { return c.flaw == western }

// String returns the cell for a message: on one line, and not too long.
func (c Cell) String() string {
	quoted := fmt.Sprintf("%.60q", strings.TrimSpace(c.text))
	return "`" + strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(quoted[1:len(quoted)-1]) + "`"
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
