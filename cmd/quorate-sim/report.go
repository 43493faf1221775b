package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/sim/report"
)

func reportCommand() *cobra.Command {
	var format output.Format
	c := &cobra.Command{
		Use:   "report FILE...",
		Short: "Summarize the JSON of a sweep, or of its parts",
		Long: `report prints the result of ` + "`quorate-sim sweep -o json`" + ` as text: the number of runs,
violations, faults, and which states were reached. FILE is - for standard input.
Several files are the parts of one sweep, in any order. They must have the same commit,
and their seeds must have no gap and no overlap.

Exit code 1 means that a guarantee was violated.`,
		Example: `  quorate-sim sweep --for 10m -o json > sweep.json; quorate-sim report sweep.json
  quorate-sim report part-1.json part-2.json -o json > sweep.json`,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Fail(cli.Usage, errors.New("specify the JSON file of a sweep"), "See quorate-sim report --help.")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			var parts []report.Sweep
			for _, file := range args {
				part, err := readSweep(file, c.InOrStdin())
				if err != nil {
					return cli.Fail(cli.Usage, err, "Create the file with quorate-sim sweep -o json.")
				}
				parts = append(parts, part)
			}
			s, err := report.Merge(parts)
			if err != nil {
				return cli.Fail(cli.Usage, err, "Check the first_seed and the number of seeds of each part.")
			}
			if err := output.Write(c.OutOrStdout(), format, s, s.Write); err != nil {
				return err
			}
			if s.Broken() {
				return cli.Answer(cli.No)
			}
			return nil
		},
	}
	output.AddFlag(c, c.Flags(), &format)
	return c
}

// maxSweep bounds the file of a sweep.
const maxSweep = 64 << 20

func readSweep(file string, stdin io.Reader) (s report.Sweep, err error) {
	var data []byte
	if file == "-" {
		data, err = smallfile.ReadAll(stdin, "stdin", maxSweep)
	} else {
		data, err = smallfile.Read(file, maxSweep)
	}
	if err != nil {
		return s, fmt.Errorf("read sweep: %w", err)
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(&s); err != nil {
		return s, fmt.Errorf("read sweep %s: %w", file, err)
	}
	if s.Seeds == 0 {
		return s, fmt.Errorf("read sweep %s: %w", file, errors.New("it has no seeds"))
	}
	return s, nil
}
