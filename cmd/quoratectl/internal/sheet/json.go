package sheet

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"
)

// lineCounter tells the lines of offsets in what is read through it. The offsets must not go back.
type lineCounter struct {
	io.Reader
	read  int64
	feeds []int64 // those after the last offset
	line  int
}

func (c *lineCounter) Read(p []byte) (int, error) {
	n, err := c.Reader.Read(p)
	for i, b := range p[:n] {
		if b == '\n' {
			c.feeds = append(c.feeds, c.read+int64(i))
		}
	}
	c.read += int64(n)
	return n, err //nolint:wrapcheck // io.EOF must stay as it is
}

func (c *lineCounter) lineAt(offset int64) int {
	for len(c.feeds) > 0 && c.feeds[0] < offset {
		c.feeds, c.line = c.feeds[1:], c.line+1
	}
	return 1 + c.line
}

// jsonRows reads objects that follow each other, or a list of them.
func jsonRows(text io.Reader, list bool, yield func(Row) bool) error {
	lines := &lineCounter{Reader: text}
	d := json.NewDecoder(lines)
	broken := func(err error) error {
		rest, _ := io.ReadAll(d.Buffered()) // it is in memory
		return fmt.Errorf("line %d: it is no JSON: %w", lines.lineAt(d.InputOffset()+int64(skipSpace(rest))), err)
	}
	if list {
		_, _ = d.Token() // the caller has seen the bracket
	}
	for d.More() {
		var object json.RawMessage
		if err := d.Decode(&object); err != nil {
			return broken(err)
		}
		row := Row{Line: lines.lineAt(d.InputOffset() - int64(len(object)))}
		if row.Cells, row.Problem = appendMembers(nil, object); !yield(row) {
			return nil
		}
	}
	if list {
		if _, err := d.Token(); err != nil {
			return broken(io.ErrUnexpectedEOF)
		}
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return broken(errors.Join(err, errors.New("the rows end before the file does")))
	}
	return nil
}

// appendMembers appends the members of an object that is valid JSON, and those of its member `keys`.
func appendMembers(cells []Cell, object []byte) ([]Cell, error) {
	if object[0] != '{' {
		return nil, errors.New(`want an object, like {"customer": "ann", "limit": 20000}`)
	}
	d := json.NewDecoder(bytes.NewReader(object))
	_, _ = d.Token() // valid JSON has no errors, here and below
	for d.More() {
		name, _ := d.Token()
		var value json.RawMessage
		_ = d.Decode(&value)
		c := Cell{Name: fmt.Sprint(name), text: string(value), kind: jsonNumber}
		switch value[0] {
		case '"':
			if c.kind = exactText; utf8.Valid(value) { // decoding would hide other bytes
				_ = json.Unmarshal(value, &c.text)
			}
		case 'n':
			c.text, c.kind = "", exactText
		case '{', '[', 't', 'f':
			c.kind = jsonOther
		}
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
