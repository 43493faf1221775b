package sheet

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"unicode/utf8"

	"github.com/tidwall/gjson"
)

// lineCounter tells the lines of offsets in what is read through it. The offsets must not go back, and it reads only
// about maxRow bytes beyond the last one.
type lineCounter struct {
	io.Reader
	read  int64
	asked int64   // the last offset
	feeds []int64 // those after the last offset
	line  int
}

func (c *lineCounter) Read(p []byte) (int, error) {
	if c.read-c.asked > maxRow+headBytes {
		return 0, errRowTooLong
	}
	n, err := c.Reader.Read(p[:min(len(p), headBytes)])
	for i, b := range p[:n] {
		if b == '\n' {
			c.feeds = append(c.feeds, c.read+int64(i))
		}
	}
	c.read += int64(n)
	return n, err //nolint:wrapcheck // io.EOF must stay as it is
}

func (c *lineCounter) lineAt(offset int64) int {
	c.asked = offset
	for len(c.feeds) > 0 && c.feeds[0] < offset {
		c.feeds, c.line = c.feeds[1:], c.line+1
	}
	return 1 + c.line
}

var (
	errRowTooLong = errors.New("the row is too long")
	// listing begins what customers ls writes.
	listing = regexp.MustCompile(`^\s*\{\s*"customers"\s*:\s*\[`)
)

// jsonRows reads objects that follow each other, a list of them, or a listing.
func jsonRows(text io.Reader, head []byte, paths []string, yield func(Row) bool) error {
	isListing := listing.Match(head)
	list := isListing || head[skipSpace(head)] == '['
	lines := &lineCounter{Reader: text}
	d := json.NewDecoder(lines)
	broken := func(err error) error {
		if lines.read-lines.asked > maxRow+headBytes {
			return tooLong(lines.lineAt(d.InputOffset() + 1))
		}
		rest, _ := io.ReadAll(d.Buffered()) // it is in memory
		return fmt.Errorf("line %d: invalid JSON: %w", lines.lineAt(d.InputOffset()+int64(skipSpace(rest))), err)
	}
	if isListing {
		_, _ = d.Token() // the head has the brace, the name and the bracket
		_, _ = d.Token()
	}
	if list {
		_, _ = d.Token()
	}
	for d.More() {
		var object json.RawMessage
		if err := d.Decode(&object); err != nil {
			return broken(err)
		}
		row := Row{Line: lines.lineAt(d.InputOffset() - int64(len(object)))}
		row.Cells, row.Problem = appendMembers(nil, object)
		row.Cells = appendPaths(row.Cells, object, paths)
		if !yield(row) {
			return nil
		}
	}
	if list && !skipTo(d, ']') || isListing && !skipTo(d, '}') {
		return broken(io.ErrUnexpectedEOF)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return broken(errors.Join(err, errors.New("unexpected data after the last row")))
	}
	return nil
}

// skipTo reads up to a bracket or a brace, and reports whether there is one.
func skipTo(d *json.Decoder, end json.Delim) bool {
	for {
		if token, err := d.Token(); err != nil || token == end {
			return err == nil
		}
	}
}

// appendPaths appends the values that an object has at some paths, unless it has members of these names.
func appendPaths(cells []Cell, object []byte, paths []string) []Cell {
	for _, path := range paths {
		value := gjson.GetBytes(object, path)
		if value.Raw != "" && !slices.ContainsFunc(cells, func(c Cell) bool { return c.Name == path }) {
			cells = append(cells, jsonCell(path, []byte(value.Raw)))
		}
	}
	return cells
}

// jsonCell returns the cell of a value that is valid JSON.
func jsonCell(name string, value []byte) Cell {
	c := Cell{Name: name, text: string(value), kind: jsonNumber}
	switch value[0] {
	case '"':
		c.kind = exactText
		_ = json.Unmarshal(value, &c.text)
		if !utf8.Valid(value) { // decoding has hidden the other bytes
			c.flaw = foreign
		}
	case 'n':
		c.text, c.kind = "", exactText
	case '{', '[', 't', 'f':
		c.kind = jsonOther
	}
	return c
}

// appendMembers appends the members of an object that is valid JSON, and those of its member `keys`.
func appendMembers(cells []Cell, object []byte) ([]Cell, error) {
	if object[0] != '{' {
		return nil, errors.New(`expected an object, like {"customer": "ann", "limit": 20000}`)
	}
	d := json.NewDecoder(bytes.NewReader(object))
	_, _ = d.Token() // valid JSON has no errors, here and below
	for d.More() {
		name, _ := d.Token()
		var value json.RawMessage
		_ = d.Decode(&value)
		c := jsonCell(fmt.Sprint(name), value)
		if c.Name == "keys" && value[0] == '{' {
			from := len(cells)
			cells, _ = appendMembers(cells, value)
			for i := from; i < len(cells); i++ {
				cells[i].Name = KeyPrefix + cells[i].Name
			}
			continue
		}
		cells = append(cells, c)
	}
	return cells, nil
}
