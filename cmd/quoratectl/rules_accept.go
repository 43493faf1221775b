package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/rulesview"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) rulesAccept() *cobra.Command {
	q := &quoratev1.AcceptRulesRequest{}
	c := &cobra.Command{
		Use: "accept", Short: "Apply a held edit from a directory or xDS, although it strands accounts", Args: cobra.NoArgs,
		Long: "The leader holds an edit from its directory or xDS servers if no budget would count some customers'\n" +
			"records, balances or usage afterwards. This applies that edit, and prints what it strands.",
		Example: "  quoratectl rules accept --dry-run",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			return t.acceptRules(c, q)
		},
	}
	c.Flags().BoolVar(&q.DryRun, "dry-run", false, "print the held changes, without applying them")
	messageFlag(c, &q.Message)
	return c
}

func (t *tool) acceptRules(c *cobra.Command, q *quoratev1.AcceptRulesRequest) error {
	current, old, err := t.currentRules(c.Context())
	if err != nil {
		return err
	}
	q.IfVersion = current.GetRulesVersion()
	kind := changes
	if q.GetDryRun() {
		kind = reads
	}
	patient := t.patientWith(ruleEdit{sources: protoconv.ToSources(current.GetSources())})
	a, err := askService(c.Context(), patient, kind,
		quoratev1.NewHeldRulesClient, quoratev1.HeldRulesClient.AcceptRules, q)
	if err != nil {
		return err
	}
	accepted, err := rules.Accepted(protoconv.ToSources(a.GetSources()))
	if err != nil {
		return fmt.Errorf("read the accepted rules: %w", err)
	}
	result := rulesview.ToApplied(a.GetEffect(), rules.Diff(old, accepted), "", q.GetDryRun())
	for _, text := range a.GetEffect().GetWarnings() {
		fmt.Fprintln(c.ErrOrStderr(), "warning:", output.Line(text))
	}
	return t.print(c, result, result.Draw)
}
