package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/quoratectl/internal/doctor"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// These warnings follow a successful change, so they are skipped on any error, and never fail the command.

// warnOfSizeWith warns if the cluster exceeds the supported sizes with these rules.
func (t *tool) warnOfSizeWith(c *cobra.Command, sources []quota.Source) {
	set, err := rules.Accepted(sources)
	if err != nil {
		return
	}
	regions, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	if err != nil {
		return
	}
	if warning := doctor.SizeWarning(set, regions.GetRegions()); warning != "" {
		fmt.Fprintln(c.ErrOrStderr(), "warning:", warning)
	}
}

// warnOfSize is warnOfSizeWith for the rules in effect.
func (t *tool) warnOfSize(c *cobra.Command) {
	inEffect, err := ask(c.Context(), t, reads, quoratev1.AdminClient.GetRules, &quoratev1.GetRulesRequest{})
	if err == nil {
		t.warnOfSizeWith(c, protoconv.ToSources(inEffect.GetSources()))
	}
}
