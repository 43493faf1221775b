// Package sheet reads tables as billing systems and spreadsheets save them, as CSV or JSON lines, and marks cells so that a
// spreadsheet takes them as text.
//
// It never guesses at a value that has two meanings. An error names the text and says how to write it.
package sheet

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Row is one row of a table, or one object.
type Row struct {
	// Line is where it begins, from 1.
	Line  int
	Cells []Cell
	// Header says that the cells have only names.
	Header bool
	// Problem says why the row has no cells.
	Problem error
}

// headBytes is how much of a file decides its format.
const headBytes = 64 << 10

// Rows returns the rows of a file, without the empty ones. known reports whether the caller looks for a column of some name: the
// line that has most of them is the header. An error ends the rows.
func Rows(file io.Reader, known func(name string) bool) iter.Seq2[Row, error] {
	return func(yield func(Row, error) bool) {
		text, head, err := decode(file)
		if err == nil {
			each := func(r Row) bool { return yield(r, nil) }
			if isJSON(head) {
				err = jsonRows(text, head[skipSpace(head)] == '[', each)
			} else {
				err = csvRows(text, head, known, each)
			}
		}
		if err != nil {
			yield(Row{}, err)
		}
	}
}

func skipSpace(text []byte) int { return len(text) - len(bytes.TrimLeft(text, " \t\r\n")) }

func isJSON(head []byte) bool {
	rest, list := bytes.CutPrefix(head[skipSpace(head):], []byte("["))
	rest = rest[skipSpace(rest):]
	return len(rest) > 0 && (rest[0] == '{' || list && rest[0] == ']')
}

// decode returns a file in UTF-8 with line feeds, and its beginning. Bytes of other encodings stay as they are.
func decode(file io.Reader) (text io.Reader, head []byte, err error) {
	raw := bufio.NewReader(file)
	first, _ := raw.Peek(4) // the next read has the error
	begins := func(prefix string) bool { return bytes.HasPrefix(first, []byte(prefix)) }
	switch text = raw; {
	case begins("PK\x03\x04"), begins("\xd0\xcf\x11\xe0"):
		return nil, nil, errors.New("it is a workbook or an archive; save the sheet as CSV UTF-8")
	case begins("\x1f\x8b"):
		return nil, nil, errors.New("it is compressed; unpack it, for example with zcat")
	case begins("\xef\xbb\xbf"):
		_, _ = raw.Discard(3) // they are there
	case begins("\xff\xfe"), len(first) == 4 && first[1] == 0 && first[3] == 0:
		text = transform.NewReader(raw, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder())
	case begins("\xfe\xff"), len(first) == 4 && first[0] == 0 && first[2] == 0:
		text = transform.NewReader(raw, unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewDecoder())
	}
	head = make([]byte, headBytes)
	n, err := io.ReadFull(text, head)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, nil, fmt.Errorf("read it: %w", err)
	}
	switch head = head[:n]; {
	case skipSpace(head) == n:
		return nil, nil, errors.New("it is empty")
	case bytes.IndexByte(head, 0) >= 0:
		return nil, nil, errors.New("it is no text in UTF-8 or UTF-16; save it as CSV UTF-8")
	case bytes.Count(head, []byte("\r")) > 2*bytes.Count(head, []byte("\n"))+1 || bytes.IndexByte(head, '\n') < 0:
		head, text = bytes.ReplaceAll(head, []byte("\r"), []byte("\n")), lineFeeds{text}
	}
	return io.MultiReader(bytes.NewReader(head), text), head, nil
}

// lineFeeds reads a text whose lines end with a carriage return.
type lineFeeds struct{ io.Reader }

func (r lineFeeds) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	for i, c := range p[:n] {
		if c == '\r' {
			p[i] = '\n'
		}
	}
	return n, err //nolint:wrapcheck // io.EOF must stay as it is
}
