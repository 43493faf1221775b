package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// csvFormat is the format of the commands that list customers for other systems.
const csvFormat output.Format = "csv"

// formatOrCSV is the flag --output of such a command.
type formatOrCSV struct{ *output.Format }

// Set implements pflag.Value.
func (f formatOrCSV) Set(text string) error {
	if text == string(csvFormat) {
		*f.Format = csvFormat
	} else if f.Format.Set(text) != nil {
		return fmt.Errorf("%q is none of table, csv, json, yaml", text)
	}
	return nil
}

// Type implements pflag.Value.
func (formatOrCSV) Type() string { return "table|csv|json|yaml" }

// allowCSV lets a command take -o csv.
func (t *tool) allowCSV(c *cobra.Command) {
	c.Flags().VarP(formatOrCSV{&t.format}, "output", "o", "output format")
	c.Flags().Var(&t.csv.audience, "for",
		"who reads the CSV: a program gets all keys unchanged, and a spreadsheet gets keys like 007 marked as text")
	c.PreRunE = func(*cobra.Command, []string) error {
		if t.csv.audience != sheet.Anybody && t.format != csvFormat {
			return cli.Usagef("--for needs -o csv")
		}
		return nil
	}
	c.PostRun = func(c *cobra.Command, _ []string) { t.csv.warn(c.ErrOrStderr()) }
	// It fails only if the flag has a completion already, but the flag is new.
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]cobra.Completion{"table", "csv", "json", "yaml"}, cobra.ShellCompDirectiveNoFileComp))
}

const (
	// heldItems is how many items a listing holds. So a list up to this length is sorted, and its table is aligned.
	heldItems = 50_000
	// encodedItems is how many items are encoded at once. The encoder of YAML needs many kilobytes for each.
	encodedItems = 1000
)

// listing prints a list of any length with little memory. A listing that is not ended is no valid JSON.
type listing[T any] struct {
	w      io.Writer
	format output.Format
	// head is the object of JSON and YAML. Its last field is the list, empty.
	head any
	// header and cells are those of the table or the CSV.
	header []string
	cells  func(T) []string
	// order may be nil.
	order func(a, b T) int

	held    []T
	printed int
}

func (l *listing[T]) add(item T) error {
	if l.held = append(l.held, item); len(l.held) <= heldItems {
		return nil
	}
	l.order = nil
	return l.flush()
}

func (l *listing[T]) len() int { return l.printed + len(l.held) }

// flush prints the items that are held.
func (l *listing[T]) flush() error {
	if l.order != nil {
		slices.SortStableFunc(l.held, l.order)
	}
	size := encodedItems
	if l.format == output.Table {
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

func (l *listing[T]) print(part []T) error {
	if l.format == output.JSON || l.format == output.YAML {
		return l.encode(part)
	}
	var rows [][]string
	if l.printed == 0 {
		rows = append(rows, slices.Clone(l.header))
	}
	for _, item := range part {
		rows = append(rows, l.cells(item))
	}
	if l.format == csvFormat {
		return sheet.Write(l.w, rows) //nolint:wrapcheck // the callers wrap it
	}
	return output.Columns(l.w, nil, rows)
}

// encode continues the list in the head with some items.
func (l *listing[T]) encode(part []T) error {
	empty, opened := " []\n", ":\n"
	if l.format == output.JSON {
		empty, opened = "]\n}\n", "["
	}
	before := []byte(nil)
	if l.printed == 0 {
		head, err := l.encoded(l.head)
		if err != nil {
			return err
		}
		if before = bytes.TrimSuffix(head, []byte(empty)); l.format == output.YAML {
			before = append(before, '\n')
		}
	} else if l.format == output.JSON {
		before = []byte(",")
	}
	text, err := l.encoded(map[string][]T{"list": part})
	if err != nil {
		return err
	}
	_, text, _ = bytes.Cut(text, []byte(opened))
	if l.format == output.JSON {
		text = bytes.TrimSuffix(text, []byte("\n  ]\n}\n"))
	}
	_, err = l.w.Write(append(before, text...))
	return err //nolint:wrapcheck // flush wraps it
}

func (l *listing[T]) encoded(v any) ([]byte, error) {
	var b bytes.Buffer
	err := output.Write(&b, l.format, v, nil)
	return b.Bytes(), err
}

// end prints the rest. tail has the fields that follow the list in JSON and YAML, at least one. An empty table is not printed.
func (l *listing[T]) end(tail any) error {
	if err := l.flush(); err != nil || l.format == output.Table {
		return err
	}
	if l.format == csvFormat {
		return l.print(nil)
	}
	text, err := l.encoded(tail)
	if err != nil {
		return err
	}
	before := []byte("\n  ]\n}\n")
	if l.printed == 0 {
		if before, err = l.encoded(l.head); err != nil {
			return err
		}
	} else if l.format == output.YAML {
		before = nil
	}
	if l.format == output.JSON {
		before, text = append(bytes.TrimSuffix(before, []byte("\n}\n")), ','), text[1:]
	}
	if _, err := l.w.Write(append(before, text...)); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	return nil
}

// printLine prints a value as one line of JSON.
func printLine(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	return nil
}
