package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/doctor"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) doctorCommand() *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Troubleshoot a running cluster", Args: cobra.NoArgs,
		Long: "Queries all --endpoints, and prints one line per check: ok, warning, or WRONG with a suggested fix.\n" +
			"Exit code 1 means that a check is WRONG; warnings do not change it.\n\n" +
			"For a region's Redis, it checks only that all agents reach the same server, that it is not\n" +
			"overloaded and cannot evict keys, and that it has appendonly on where limits need it;\n" +
			"see the agents' logs and metrics for more.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			report := doctor.Examine(t.gatherFacts(c.Context()))
			err := t.print(c, report, report.Draw)
			if err == nil && !report.Healthy {
				return cli.Answer(cli.No)
			}
			return err
		},
	}
}

// gatherFacts asks the cluster for all that the checks look at.
func (t *tool) gatherFacts(ctx context.Context) doctor.Facts {
	f := doctor.Facts{
		Now: time.Now(), Endpoints: t.Endpoints, HasTLS: t.TLS.CA != "", Expiry: t.expiry, Status: t.askMembers(ctx),
		CAFile: t.TLS.CA,
	}
	f.Regions, f.RegionsError = ask(ctx, t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	if f.RegionsError == nil {
		// If this fails, other checks say why.
		f.Rules, _ = ask(ctx, t, reads, quoratev1.AdminClient.GetRules, &quoratev1.GetRulesRequest{})
		limits, _ := ask(ctx, t, reads, quoratev1.AdminClient.ListLimits, &quoratev1.ListLimitsRequest{})
		f.Limits = limits.GetLimits()
	}
	return f
}
