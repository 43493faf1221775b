package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// formatOrCSV is the --output flag of a command that also supports CSV.
type formatOrCSV struct{ *output.Format }

// Set implements pflag.Value.
func (f formatOrCSV) Set(text string) error {
	if text == string(listing.CSV) {
		*f.Format = listing.CSV
	} else if f.Format.Set(text) != nil {
		return fmt.Errorf("%q is not one of table, csv, json, yaml", text)
	}
	return nil
}

// Type implements pflag.Value.
func (formatOrCSV) Type() string { return "table|csv|json|yaml" }

// allowCSV adds support for -o csv to a command.
func (t *tool) allowCSV(c *cobra.Command) {
	c.Flags().VarP(formatOrCSV{&t.format}, "output", "o", "output format")
	c.Flags().Var(&t.csv.Audience, "for",
		"consumer of the CSV: program leaves keys unescaped, and spreadsheet marks keys like 007 as text")
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		t.csv.Terminal = logging.Terminal(c.OutOrStdout())
		if t.csv.Audience != sheet.Anybody && t.format != listing.CSV {
			return cli.Usagef("--for needs -o csv")
		}
		return nil
	}
	c.PostRun = func(c *cobra.Command, _ []string) { t.csv.Warn(c.ErrOrStderr()) }
	// Registration fails only for a flag that already has a completion, and this flag is new.
	formats := []cobra.Completion{"table", "csv", "json", "yaml"}
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp))
}
