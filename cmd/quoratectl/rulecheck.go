package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/rulesview"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) rulesDiff() *cobra.Command {
	var flags ruleFlags
	var target ruleTarget
	c := &cobra.Command{
		Use: "diff FILE|DIR...", Short: "Show what rules apply would change",
		Long: "Shows what `rules apply` would change with the same arguments. It compares the parsed rules, not\n" +
			"their text. Exit code 1 means that there are changes.",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			docs, given, err := target.read(c, &flags, args)
			if err != nil {
				return err
			}
			if err := t.warnOfRegions(c, given); err != nil {
				return err
			}
			return retryConflicts(c.Context(), func() error {
				e, err := t.editRules(c.Context(), docs, given, target)
				if err != nil {
					return err
				}
				a, err := t.preview(c.Context(), e)
				if err != nil {
					return err
				}
				e.warnings = append(e.warnings, a.GetWarnings()...)
				e.printWarnings(c, map[string]bool{})
				return t.printDiff(c, e, a)
			})
		},
	}
	flags.add(c)
	target.addFlags(c)
	return c
}

func (t *tool) printDiff(c *cobra.Command, e ruleEdit, a *quoratev1.ApplyRulesResponse) error {
	result := rulesview.ToDifference(a, e.version, e.changes)
	err := t.print(c, result, func(w io.Writer) error { return rulesview.DrawChanges(w, result.Changes) })
	if err != nil {
		return err
	}
	e.printKept(c.ErrOrStderr())
	e.warnOfShortages(c)
	if len(e.changes) == 0 {
		fmt.Fprintf(c.ErrOrStderr(), "no difference from rules version %d\n", e.version)
		return nil
	}
	if e.loses() {
		fmt.Fprintln(c.ErrOrStderr(), e.loss(a.GetLostKeys()))
	}
	result.KeysEffect.Draw(c.ErrOrStderr())
	fmt.Fprintf(c.ErrOrStderr(), "%s to rules version %d\n", plural(len(e.changes), "change"), e.version)
	return cli.Answer(cli.No)
}

func (t *tool) rulesValidate() *cobra.Command {
	var flags ruleFlags
	c := &cobra.Command{
		Use: "validate FILE|DIR...", Short: "Validate rule documents offline",
		Long: "Checks rule documents on this machine and lists every problem with file and line.\nExit code 1 means that there are problems.",
		RunE: func(c *cobra.Command, args []string) error {
			docs, err := flags.read(c, args)
			if err != nil {
				return err
			}
			set, _, err := flags.parse(docs.Sources, rules.Defaults{})
			if err == nil {
				err = rules.VetParts(set)
			}
			var found rules.Problems
			if err != nil && !errors.As(err, &found) {
				return cli.Fail(cli.Usage, err, "")
			}
			return t.printProblems(c, docs, set, found)
		},
	}
	flags.add(c)
	return c
}

func (t *tool) printProblems(c *cobra.Command, docs rulefiles.Found, set *rules.Set, found rules.Problems) error {
	result := rulesview.ToValidation(set, found, docs.Skipped)
	err := t.print(c, result, result.Draw)
	if err != nil {
		return err
	}
	if !result.Valid {
		fmt.Fprintf(c.ErrOrStderr(), "%s in %s\n", plural(len(found), "problem"), plural(len(docs.Sources), "document"))
		return cli.Answer(cli.No)
	}
	output.Warnings(c.ErrOrStderr(), lint.Doubts(set))
	fmt.Fprintf(c.ErrOrStderr(), "valid: %s in %s\n", plural(result.Rules, "rule"), plural(len(docs.Sources), "document"))
	return nil
}
