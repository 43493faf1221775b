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

// lineCounter is a reader that maps byte offsets to line numbers. Offsets must be queried in increasing order. It
// refuses to read much more than maxRow bytes past the last one.
type lineCounter struct {
	io.Reader
	read       int64
	lastOffset int64   // the last offset queried
	newlines   []int64 // offsets of the line feeds after lastOffset
	line       int
}

func (c *lineCounter) Read(p []byte) (int, error) {
	if c.read-c.lastOffset > maxRow+headBytes {
		return 0, errRowTooLong
	}
	n, err := c.Reader.Read(p[:min(len(p), headBytes)])
	for i, b := range p[:n] {
		if b == '\n' {
			c.newlines = append(c.newlines, c.read+int64(i))
		}
	}
	c.read += int64(n)
	return n, err //nolint:wrapcheck // io.EOF must not be wrapped
}

func (c *lineCounter) lineAt(offset int64) int {
	c.lastOffset = offset
	for len(c.newlines) > 0 && c.newlines[0] < offset {
		c.newlines = c.newlines[1:]
		c.line = c.line + 1
	}
	return 1 + c.line
}

var (
	errRowTooLong = errors.New("the row is too long")
	// listing matches the start of the JSON output of `customers ls`.
	listing = regexp.MustCompile(`^\s*\{\s*"customers"\s*:\s*\[`)
)

// jsonRows parses a stream of objects, an array of objects, or the output of `customers ls`.
func jsonRows(text io.Reader, head []byte, paths []string, yield func(Row) bool) error {
	isListing := listing.Match(head)
	isArray := isListing || head[skipSpace(head)] == '['
	lines := &lineCounter{Reader: text}
	d := json.NewDecoder(lines)
	parseError := func(err error) error {
		if lines.read-lines.lastOffset > maxRow+headBytes {
			return tooLong(lines.lineAt(d.InputOffset() + 1))
		}
		rest, _ := io.ReadAll(d.Buffered()) // reading from memory cannot fail
		return fmt.Errorf("line %d: invalid JSON: %w", lines.lineAt(d.InputOffset()+int64(skipSpace(rest))), err)
	}
	if isListing {
		_, _ = d.Token() // cannot fail: the pattern matched these tokens
		_, _ = d.Token()
	}
	if isArray {
		_, _ = d.Token()
	}
	for d.More() {
		var object json.RawMessage
		if err := d.Decode(&object); err != nil {
			return parseError(err)
		}
		row := Row{Line: lines.lineAt(d.InputOffset() - int64(len(object)))}
		row.Cells, row.Problem = appendMembers(nil, object)
		row.Cells = appendPaths(row.Cells, object, paths)
		if !yield(row) {
			return nil
		}
	}
	if isArray && !skipTo(d, ']') || isListing && !skipTo(d, '}') {
		return parseError(io.ErrUnexpectedEOF)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return parseError(errors.Join(err, errors.New("unexpected data after the last row")))
	}
	return nil
}

// skipTo consumes tokens up to and including end, and reports whether it was found.
func skipTo(d *json.Decoder, end json.Delim) bool {
	for {
		if token, err := d.Token(); err != nil || token == end {
			return err == nil
		}
	}
}

// appendPaths appends the nested values at the given paths, unless the object has a member with that literal name.
func appendPaths(cells []Cell, object []byte, paths []string) []Cell {
	for _, path := range paths {
		value := gjson.GetBytes(object, path)
		if value.Raw != "" && !slices.ContainsFunc(cells, func(c Cell) bool { return c.Name == path }) {
			cells = append(cells, jsonCell(path, []byte(value.Raw)))
		}
	}
	return cells
}

// jsonCell converts a valid JSON value to a cell.
func jsonCell(name string, value []byte) Cell {
	c := Cell{Name: name, text: string(value), kind: jsonNumber}
	switch value[0] {
	case '"':
		c.kind = jsonString
		_ = json.Unmarshal(value, &c.text)
		if !utf8.Valid(value) { // Unmarshal has silently replaced the invalid bytes
			c.text = string(value[1 : len(value)-1])
		}
	case 'n':
		c.text = ""
		c.kind = jsonString
	case '{', '[', 't', 'f':
		c.kind = jsonOther
	}
	return c
}

// appendMembers appends a cell for each member of a valid JSON object, flattening its `keys` member.
func appendMembers(cells []Cell, object []byte) ([]Cell, error) {
	if object[0] != '{' {
		return nil, errors.New(`expected an object, like {"customer": "ann", "limit": 20000}`)
	}
	d := json.NewDecoder(bytes.NewReader(object))
	_, _ = d.Token() // the input is valid, so decoding cannot fail here or below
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
