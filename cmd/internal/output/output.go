// Package output prints the result of a command as a table for people, or as
// JSON or YAML for programs.
//
// Scripts depend on the field names of JSON and YAML. Both come from the struct's json tags.
package output

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

// Format is how a result is printed. It is a flag value.
type Format string

// The formats.
const (
	Table Format = "table"
	JSON  Format = "json"
	YAML  Format = "yaml"
)

// String returns the format's name.
func (f *Format) String() string { return string(*f) }

// Set accepts one of the formats.
func (f *Format) Set(s string) error {
	switch Format(s) {
	case Table, JSON, YAML:
		*f = Format(s)
		return nil
	}
	return fmt.Errorf("%q is not one of table, json, yaml", s)
}

// Type names the value in help texts.
func (f *Format) Type() string { return "table|json|yaml" }

// AddFlag adds -o/--output to flags and its completion to c.
func AddFlag(c *cobra.Command, flags *pflag.FlagSet, f *Format) {
	*f = Table
	flags.VarP(f, "output", "o", "output format")
	// It fails only if the flag has a completion already, but the flag is new.
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(
		[]cobra.Completion{"table", "json", "yaml"}, cobra.ShellCompDirectiveNoFileComp))
}

// Write prints v to w as JSON or YAML, or calls table for the table format. What table writes passes through Lines.
func Write(w io.Writer, f Format, v any, table func(io.Writer) error) error {
	switch f {
	case JSON:
		return WriteJSON(w, v, "  ")
	case YAML:
		return writeYAML(w, v)
	}
	if err := table(forPeople{w}); err != nil {
		return fmt.Errorf("write table: %w", err)
	}
	return nil
}

// writeYAML encodes v as JSON and reads that with the YAML parser. So both formats have the same
// names, numbers and order of keys.
func writeYAML(w io.Writer, v any) error {
	var b bytes.Buffer
	if err := WriteJSON(&b, v, ""); err != nil {
		return fmt.Errorf("write YAML: %w", err)
	}
	var n yaml.Node
	if err := yaml.Unmarshal(b.Bytes(), &n); err != nil {
		return fmt.Errorf("write YAML: %w", err)
	}
	unflow(&n)
	b.Reset()
	y := yaml.NewEncoder(&b)
	y.SetIndent(2)
	if err := y.Encode(&n); err != nil {
		return fmt.Errorf("write YAML: %w", err)
	}
	if err := y.Close(); err != nil {
		return fmt.Errorf("write YAML: %w", err)
	}
	if _, err := w.Write(escapeControls(b.Bytes())); err != nil {
		return fmt.Errorf("write YAML: %w", err)
	}
	return nil
}

// unflow removes the JSON style (braces and quotes) from the nodes. The encoder adds the quotes that
// YAML needs.
func unflow(n *yaml.Node) {
	multiline := strings.Contains(n.Value, "\n")
	switch {
	case strings.ContainsFunc(n.Value, needsEscape):
		n.Style = yaml.DoubleQuotedStyle
	case multiline && strings.ContainsAny(n.Value[:1], " \t\n"): // the encoder garbles such a block
		n.Style = yaml.DoubleQuotedStyle
	case multiline:
		n.Style = yaml.LiteralStyle
	default:
		n.Style = 0
	}
	for _, c := range n.Content {
		unflow(c)
	}
}

// Columns writes rows of cells in aligned columns. An empty cell is "-". It never shortens a cell.
func Columns(w io.Writer, header []string, rows [][]string) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	line := func(cells []string) {
		for i, c := range cells {
			if c == "" {
				c = "-"
			}
			if i > 0 {
				fmt.Fprint(t, "\t")
			}
			fmt.Fprint(t, Line(c))
		}
		fmt.Fprintln(t)
	}
	if len(header) > 0 {
		line(header)
	}
	for _, r := range rows {
		line(r)
	}
	if err := t.Flush(); err != nil {
		return fmt.Errorf("write columns: %w", err)
	}
	return nil
}
