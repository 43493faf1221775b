package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/sim/mutants"
)

func mutantsCommand() *cobra.Command {
	var format output.Format
	var seeds int
	var list bool
	c := &cobra.Command{
		Use:   "mutants [NAME...]",
		Short: "Run mutation tests: inject bugs, and report which check finds each",
		Long: `mutants injects known bugs, one at a time, and runs randomized simulations until a
guarantee is violated. Some bugs are checked by their package's tests instead: those in
adapters, which the simulator replaces, and those that simulations rarely trigger. A
surviving mutant means that a fault or a checker is missing.

The bugs are edits of the source code. They are compiled with go build -overlay, so the
source tree does not change. Run the command inside the source tree. It needs Go, and for
some bugs a redis-server.

Exit codes: 0 all were detected, 1 one survived, 2 bad usage, 3 the run failed.`,
		Example: `  quorate-sim mutants
  quorate-sim mutants --list
  quorate-sim mutants missing-is-full refund-on-expiry --seeds 500 -o json`,
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return mutantNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(c *cobra.Command, names []string) error {
			if seeds < 1 {
				return cli.Usagef("--seeds %d: must be at least 1", seeds)
			}
			chosen, err := choose(names)
			if err != nil {
				return err
			}
			if list {
				return listMutants(c.OutOrStdout(), format, chosen)
			}
			return huntMutants(c.Context(), c.OutOrStdout(), c.ErrOrStderr(), format, seeds, chosen)
		},
	}
	f := c.Flags()
	f.IntVar(&seeds, "seeds", 5000, "maximum number of simulation runs per bug")
	f.BoolVar(&list, "list", false, "only list the bugs and what they break")
	output.AddFlag(c, f, &format)
	return c
}

func mutantNames() (names []string) {
	for _, m := range mutants.All() {
		names = append(names, m.Name)
	}
	return names
}

// choose returns the mutants with the names, or all mutants if there are no names.
func choose(names []string) ([]mutants.Mutant, error) {
	if len(names) == 0 {
		return mutants.All(), nil
	}
	var chosen []mutants.Mutant
	for _, name := range names {
		m, ok := mutants.Find(name)
		if !ok {
			return nil, cli.Fail(cli.Usage, fmt.Errorf("unknown mutant %q", name), "quorate-sim mutants --list lists them.")
		}
		chosen = append(chosen, m)
	}
	return chosen, nil
}

// mutantInfo is the JSON of a mutant.
type mutantInfo struct {
	Mutant string   `json:"mutant"`
	Breaks string   `json:"breaks"`
	Files  []string `json:"files"`
	Test   string   `json:"test,omitempty"`
}

func listMutants(w io.Writer, format output.Format, chosen []mutants.Mutant) error {
	all, rows := []mutantInfo{}, [][]string{}
	for _, m := range chosen {
		l := mutantInfo{Mutant: m.Name, Breaks: m.Breaks, Test: m.Test.Name}
		for _, e := range m.Edits {
			if !slices.Contains(l.Files, e.File) {
				l.Files = append(l.Files, e.File)
			}
		}
		all, rows = append(all, l), append(rows, []string{m.Name, m.Breaks})
	}
	return output.Write(w, format, all, func(w io.Writer) error {
		return output.Columns(w, []string{"MUTANT", "BREAKS"}, rows)
	})
}

// huntMutants hunts one mutant after the other and prints the results. If it is interrupted, it
// prints the results that it has.
func huntMutants(ctx context.Context, w, stderr io.Writer, format output.Format, seeds int, chosen []mutants.Mutant) error {
	h, err := mutants.OpenFor(ctx, seeds, chosen)
	if errors.Is(err, mutants.ErrNoTree) {
		return cli.Fail(cli.Usage, err, "Install Go, clone the repository, and run `go run ./cmd/quorate-sim mutants` in it.")
	}
	if err != nil {
		return cli.Fail(cli.Unavailable, err, "")
	}
	defer h.Close() //nolint:errcheck // only a temporary directory would be left
	began := time.Now()
	findings := []mutants.Finding{}
	missed := false
	var failed error
	for i, m := range chosen {
		fmt.Fprintf(stderr, "%d/%d %s: ", i+1, len(chosen), m.Name)
		start := time.Now()
		f, err := h.Mutant(ctx, m)
		if err != nil {
			if ctx.Err() != nil {
				err = errors.New("interrupted: the remaining mutants were not tested")
			}
			fmt.Fprintln(stderr, "no answer")
			failed = cli.Fail(cli.Unavailable, err, "")
			break
		}
		findings = append(findings, f)
		missed = missed || !f.Found
		fmt.Fprintf(stderr, "%s (%v)\n", verdict(f), time.Since(start).Round(time.Second/10))
	}
	fmt.Fprintf(stderr, "%d of %d tested in %v\n", len(findings), len(chosen), time.Since(began).Round(time.Second))
	if err := output.Write(w, format, findings, func(w io.Writer) error { return drawFindings(w, findings) }); err != nil {
		return err
	}
	switch {
	case failed != nil:
		return failed
	case missed:
		return cli.Fail(cli.No, errors.New("a mutant survived: a fault or a checker is missing"), "")
	}
	return nil
}

// verdict says which checker found a mutant.
func verdict(f mutants.Finding) string {
	switch {
	case !f.Found:
		return "NOT FOUND"
	case f.Seeds == 0:
		return "found by " + f.Checker
	}
	return fmt.Sprintf("found by %s at seed %d", f.Checker, f.Seeds)
}

func drawFindings(w io.Writer, findings []mutants.Finding) error {
	rows := [][]string{}
	for _, f := range findings {
		by, seeds := f.Checker, ""
		if !f.Found {
			by = "NOT FOUND"
		}
		if f.Seeds > 0 {
			seeds = strconv.Itoa(f.Seeds)
		}
		rows = append(rows, []string{f.Mutant, by, seeds})
	}
	return output.Columns(w, []string{"MUTANT", "FOUND BY", "SEEDS"}, rows)
}
