package main

import (
	"fmt"
	"log/slog"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/settings"
)

const lostWarning = "warning: after a recovery, %s must never run again with the old data. A second cluster would\n" +
	"hand out the same quota (split brain). Disable their services, and empty their data directories.\n"

func recoverCommand(o *options, s *settings.Settings) *cobra.Command {
	var yes bool
	var lost []string
	c := &cobra.Command{
		Use: "recover", Short: "Recover from a permanent loss of quorum", Args: cobra.NoArgs,
		Long: "Run this with the settings of a node that still has its data, while the node is stopped.\n" +
			"Choose the node with the highest APPLIED in the last `quoratectl cluster status`: changes\n" +
			"that only the lost nodes had are lost. The node becomes the only member of the cluster.\n" +
			"Start it, start the others with empty data directories, and admit each of them with\n" +
			"`quoratectl cluster add`.\n\n" +
			"Without --yes the command changes nothing and says what it would do. It refuses if enough\n" +
			"nodes run to go on without it, or if a node accepts connections but does not answer. Name\n" +
			"such nodes with --lost. They must never run again with their data.",
		Example: "  quorate-coordinator recover --config coordinator.yaml\n" +
			"  quorate-coordinator recover --config coordinator.yaml --lost n1,n2 --yes",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.Load(); err != nil {
				return cli.Fail(cli.Usage, err, "See quorate-coordinator recover --help.")
			}
			n, err := o.node(slog.New(slog.DiscardHandler))
			if err != nil {
				return err
			}
			r, err := n.RecoverWithout(c.Context(), lost, !yes)
			if err != nil {
				return cli.Fail(cli.No, err, "")
			}
			if len(lost) > 0 {
				fmt.Fprintf(c.ErrOrStderr(), lostWarning, strings.Join(lost, ", "))
			}
			others := strings.Join(r.Members, ", ")
			if !yes {
				fmt.Fprintf(c.OutOrStdout(), "%s has the log up to entry %d. It would go on alone instead of %s.\nAdd --yes to do it.\n", o.Node, r.Index, others)
				return cli.Answer(cli.No)
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s is the only member of the cluster now, instead of %s.\n"+
				"Next: start it, start the others with empty data directories, and admit each with `quoratectl cluster add`.\n", o.Node, others)
			return err
		},
	}
	c.Flags().BoolVar(&yes, "yes", false, "do it")
	c.Flags().StringSliceVar(&lost, "lost", nil, "nodes that hang and will never run again with their data, as NODE,NODE")
	return c
}
