// Package listing prints lists of any length as a table, CSV, JSON or YAML.
package listing

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

const (
	// maxBuffered is how many items a List buffers. Lists up to this length are sorted, and their tables are aligned.
	maxBuffered = 50_000
	// encodeBatchSize is how many items are encoded at once. The YAML encoder needs many kilobytes for each.
	encodeBatchSize = 1000
)

// List streams a list of any length in bounded memory. The output is not valid JSON until End is called.
type List[T any] struct {
	W      io.Writer
	Format output.Format
	// Head is the enclosing object in JSON and YAML. Its last field must be the list, left empty.
	Head any
	// Header and Cells define the columns of the table or CSV.
	Header []string
	Cells  func(T) []string
	// Order sorts the items. It may be nil.
	Order func(a, b T) int

	buffered []T
	printed  int
}

func (l *List[T]) Add(item T) error {
	l.buffered = append(l.buffered, item)
	if len(l.buffered) <= maxBuffered {
		return nil
	}
	l.Order = nil
	return l.flush()
}

func (l *List[T]) Len() int { return l.printed + len(l.buffered) }

// flush prints the buffered items.
func (l *List[T]) flush() error {
	if l.Order != nil {
		slices.SortStableFunc(l.buffered, l.Order)
	}
	size := encodeBatchSize
	if l.Format == output.Table {
		size = maxBuffered + 1
	}
	for batch := range slices.Chunk(l.buffered, size) {
		if err := l.print(batch); err != nil {
			return fmt.Errorf("write the list: %w", err)
		}
		l.printed += len(batch)
	}
	l.buffered = l.buffered[:0]
	return nil
}

func (l *List[T]) print(batch []T) error {
	if l.Format == output.JSON || l.Format == output.YAML {
		return l.encode(batch)
	}
	var rows [][]string
	if l.printed == 0 {
		rows = append(rows, slices.Clone(l.Header))
	}
	for _, item := range batch {
		rows = append(rows, l.Cells(item))
	}
	if l.Format == CSV {
		return sheet.Write(l.W, rows) //nolint:wrapcheck // the callers wrap it
	}
	return output.Columns(l.W, nil, rows)
}

// encode appends a batch to the JSON or YAML list. Before the first batch it writes Head, with the list left open.
func (l *List[T]) encode(batch []T) error {
	emptyListEnd := " []\n"
	listStart := ":\n"
	if l.Format == output.JSON {
		emptyListEnd = "]\n}\n"
		listStart = "["
	}
	prefix := []byte(nil)
	if l.printed == 0 {
		head, err := l.marshal(l.Head)
		if err != nil {
			return err
		}
		prefix = bytes.TrimSuffix(head, []byte(emptyListEnd))
		if l.Format == output.YAML {
			prefix = append(prefix, '\n')
		}
	} else if l.Format == output.JSON {
		prefix = []byte(",")
	}
	text, err := l.marshal(map[string][]T{"list": batch})
	if err != nil {
		return err
	}
	_, text, _ = bytes.Cut(text, []byte(listStart))
	if l.Format == output.JSON {
		text = bytes.TrimSuffix(text, []byte("\n  ]\n}\n"))
	}
	_, err = l.W.Write(append(prefix, text...))
	return err //nolint:wrapcheck // flush wraps it
}

func (l *List[T]) marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	err := output.Write(&b, l.Format, v, nil)
	return b.Bytes(), err
}

// End flushes and closes the list. tail holds the fields that follow it in JSON and YAML, and must have at least one.
// An empty table is not printed.
func (l *List[T]) End(tail any) error {
	if err := l.flush(); err != nil || l.Format == output.Table {
		return err
	}
	if l.Format == CSV {
		return l.print(nil)
	}
	text, err := l.marshal(tail)
	if err != nil {
		return err
	}
	prefix := []byte("\n  ]\n}\n")
	if l.printed == 0 {
		prefix, err = l.marshal(l.Head)
		if err != nil {
			return err
		}
	} else if l.Format == output.YAML {
		prefix = nil
	}
	if l.Format == output.JSON {
		prefix = append(bytes.TrimSuffix(prefix, []byte("\n}\n")), ',')
		text = text[1:]
	}
	if _, err := l.W.Write(append(prefix, text...)); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	return nil
}
