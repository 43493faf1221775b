package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) leasesCommand() *cobra.Command {
	return cli.Group("leases", "List the regions' leases", t.leasesLs())
}

func (t *tool) leasesLs() *cobra.Command {
	q := &quoratev1.ListLeasesRequest{}
	c := &cobra.Command{
		Use: "ls", Short: "List the keys with leases, and each region's part of their limit", Args: cobra.NoArgs,
		Long: "Lists the keys that hold leases, because their demand exceeded a standing share (what a region\n" +
			"may use without coordination). Regions serve all other keys locally, so these are not listed.\n\n" +
			"UNLEASED is the part of the limit that the coordinators can still hand out. PENDING is a change of\n" +
			"the lease that the region has not confirmed yet.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListLeases, q)
			if err != nil {
				return err
			}
			result := limitview.ToAccountList(a)
			fmt.Fprintf(c.ErrOrStderr(), "%d of %s\n", len(result.Accounts), plural(int(result.TotalAccounts), "key"))
			return t.print(c, result, result.Draw)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "only keys in this domain")
	c.Flags().StringVar(&q.Region, "region", "", "only keys with a lease in this region")
	c.Flags().Int32Var(&q.Limit, "limit", 1000, "list at most this many keys")
	// It fails only if the flag does not exist.
	_ = c.RegisterFlagCompletionFunc("region", t.completeRegions)
	return c
}
