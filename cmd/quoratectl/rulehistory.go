package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/rulesview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) rulesHistory() *cobra.Command {
	return &cobra.Command{
		Use:   "history",
		Short: "Show the audit log of rules and regions",
		Args:  cobra.NoArgs, SuggestFor: []string{"log"},
		Long: "Lists the last 50 changes to rules and the last 50 region changes and rule resets, newest first.\n" +
			"A user name with a question mark was supplied by quoratectl, and not authenticated by a certificate.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListEdits, &quoratev1.ListEditsRequest{})
			if err != nil {
				return err
			}
			result := rulesview.ToHistory(a)
			return t.print(c, result, result.Draw)
		},
	}
}

func (t *tool) rulesShow() *cobra.Command {
	var dir string
	c := &cobra.Command{
		Use: "show VERSION", Short: "Print the rule documents of an earlier version", Args: oneVersion,
		RunE: func(c *cobra.Command, args []string) error {
			a, err := t.earlierRules(c, args)
			if err != nil {
				return err
			}
			result := struct {
				RulesVersion uint64    `json:"rules_version"`
				Documents    documents `json:"documents"`
			}{a.GetRulesVersion(), toDocuments(a)}
			if err := result.Documents.write(dir); err != nil {
				return err
			}
			return t.print(c, result, func(io.Writer) error { return result.Documents.draw(c.OutOrStdout(), dir) })
		},
	}
	addDir(c, &dir)
	return c
}

func (t *tool) rulesRollback() *cobra.Command {
	var o applyOptions
	var target ruleTarget
	c := &cobra.Command{
		Use: "rollback VERSION", Short: "Roll one domain or all rules back to an earlier version", Args: oneVersion,
		Long: "Restores the rules of an earlier version as a new version, and prints the changes. Changes to\n" +
			"regions are not rolled back. Without --domain or a scoped certificate, it restores all domains.",
		Example: "  quoratectl rules rollback 7 --domain shop",
		RunE: func(c *cobra.Command, args []string) error {
			if err := target.validate(c); err != nil {
				return err
			}
			a, err := t.earlierRules(c, args)
			if err != nil {
				return err
			}
			sources := protoconv.ToSources(a.GetSources())
			if o.message == "" {
				o.message = "rollback to version " + args[0]
			}
			return t.applyEdit(c, o, func() (ruleEdit, error) { return t.rollbackEdit(c.Context(), sources, target) })
		},
	}
	target.addDomainFlag(c)
	o.addFlags(c)
	return c
}

// rollbackEdit returns the edit that restores the target from earlier sources.
func (t *tool) rollbackEdit(ctx context.Context, sources []quota.Source, target ruleTarget) (ruleEdit, error) {
	inForce, old, err := t.currentRules(ctx)
	if err != nil {
		return ruleEdit{}, err
	}
	domain, err := target.confinedTo(inForce)
	if err != nil {
		return ruleEdit{}, err
	}
	stored := protoconv.ToSources(inForce.GetSources())
	changed, unknown := rules.ChangedDomains(stored, sources)
	switch {
	case domain == "":
	case unknown == nil && !slices.Contains(changed, domain):
		sources = stored
	default:
		if sources, err = rules.ReplaceDomains(stored, sources, domain); err != nil {
			return ruleEdit{}, cannotMerge(err)
		}
	}
	set, _, err := rules.Input{InForce: old}.Parse(sources)
	if err != nil {
		return ruleEdit{}, cli.Fail(cli.Usage, fmt.Errorf("the documents are no longer valid:\n%w", err), "")
	}
	e := newRuleEdit(inForce, sources, old, set)
	e.rebases = domain != ""
	e.domain = domain
	e.verbatim = true
	if domain == "" && len(changed) > 1 {
		e.warnings = []string{"this rolls back the domains " + show.Some(changed) + "; --domain rolls back only one"}
	}
	return e, checkDomainEdit(domain, old, set)
}

// oneVersion checks that the only argument is a version of the rules.
func oneVersion(c *cobra.Command, args []string) error {
	if len(args) == 1 {
		if v, err := strconv.ParseUint(args[0], 10, 64); err == nil && v > 0 {
			return nil
		}
	}
	return cli.Fail(cli.Usage, fmt.Errorf("expected one rules version, got %q", args),
		"quoratectl rules history lists the versions.")
}

// earlierRules reads the version of the rules that args names.
func (t *tool) earlierRules(c *cobra.Command, args []string) (*quoratev1.GetRulesResponse, error) {
	if err := t.load(); err != nil {
		return nil, err
	}
	version, err := strconv.ParseUint(args[0], 10, 64)
	if err != nil {
		return nil, err
	}
	return ask(c.Context(), t, reads, quoratev1.AdminClient.GetRules, &quoratev1.GetRulesRequest{RulesVersion: version})
}
