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
	// heldItems is how many items a listing holds. So a list up to this length is sorted, and its table is aligned.
	heldItems = 50_000
	// encodedItems is how many items are encoded at once. The encoder of YAML needs many kilobytes for each.
	encodedItems = 1000
)

// List prints a list of any length with little memory. A listing that is not ended is no valid JSON.
type List[T any] struct {
	W      io.Writer
	Format output.Format
	// Head is the object of JSON and YAML. Its last field is the list, empty.
	Head any
	// Header and cells are those of the table or the CSV.
	Header []string
	Cells  func(T) []string
	// Order may be nil.
	Order func(a, b T) int

	held    []T
	printed int
}

func (l *List[T]) Add(item T) error {
	if l.held = append(l.held, item); len(l.held) <= heldItems {
		return nil
	}
	l.Order = nil
	return l.flush()
}

func (l *List[T]) Len() int { return l.printed + len(l.held) }

// flush prints the items that are held.
func (l *List[T]) flush() error {
	if l.Order != nil {
		slices.SortStableFunc(l.held, l.Order)
	}
	size := encodedItems
	if l.Format == output.Table {
		size = heldItems + 1
	}
	for part := range slices.Chunk(l.held, size) {
		if err := l.print(part); err != nil {
			return fmt.Errorf("write the list: %w", err)
		}
		l.printed += len(part)
	}
	l.held = l.held[:0]
	return nil
}

func (l *List[T]) print(part []T) error {
	if l.Format == output.JSON || l.Format == output.YAML {
		return l.encode(part)
	}
	var rows [][]string
	if l.printed == 0 {
		rows = append(rows, slices.Clone(l.Header))
	}
	for _, item := range part {
		rows = append(rows, l.Cells(item))
	}
	if l.Format == CSV {
		return sheet.Write(l.W, rows) //nolint:wrapcheck // the callers wrap it
	}
	return output.Columns(l.W, nil, rows)
}

// encode continues the list in the head with some items.
func (l *List[T]) encode(part []T) error {
	empty, opened := " []\n", ":\n"
	if l.Format == output.JSON {
		empty, opened = "]\n}\n", "["
	}
	before := []byte(nil)
	if l.printed == 0 {
		head, err := l.encoded(l.Head)
		if err != nil {
			return err
		}
		if before = bytes.TrimSuffix(head, []byte(empty)); l.Format == output.YAML {
			before = append(before, '\n')
		}
	} else if l.Format == output.JSON {
		before = []byte(",")
	}
	text, err := l.encoded(map[string][]T{"list": part})
	if err != nil {
		return err
	}
	_, text, _ = bytes.Cut(text, []byte(opened))
	if l.Format == output.JSON {
		text = bytes.TrimSuffix(text, []byte("\n  ]\n}\n"))
	}
	_, err = l.W.Write(append(before, text...))
	return err //nolint:wrapcheck // flush wraps it
}

func (l *List[T]) encoded(v any) ([]byte, error) {
	var b bytes.Buffer
	err := output.Write(&b, l.Format, v, nil)
	return b.Bytes(), err
}

// End prints the rest. tail has the fields that follow the list in JSON and YAML, at least one. An empty table is
// not printed.
func (l *List[T]) End(tail any) error {
	if err := l.flush(); err != nil || l.Format == output.Table {
		return err
	}
	if l.Format == CSV {
		return l.print(nil)
	}
	text, err := l.encoded(tail)
	if err != nil {
		return err
	}
	before := []byte("\n  ]\n}\n")
	if l.printed == 0 {
		if before, err = l.encoded(l.Head); err != nil {
			return err
		}
	} else if l.Format == output.YAML {
		before = nil
	}
	if l.Format == output.JSON {
		before, text = append(bytes.TrimSuffix(before, []byte("\n}\n")), ','), text[1:]
	}
	if _, err := l.W.Write(append(before, text...)); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	return nil
}
