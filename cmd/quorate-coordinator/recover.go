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
		Long: "Stop a surviving node, and run this with its settings. Choose the node with the highest APPLIED\n" +
			"in the last `quoratectl cluster status`, because changes that were not replicated to it are\n" +
			"lost. It becomes the only member of the cluster. Start it, start the others with empty data\n" +
			"directories, and add each of them with `quoratectl cluster add`.\n\n" +
			"Without --yes this is a dry run. The command fails if the other nodes still have a quorum, or if\n" +
			"a node accepts connections but does not respond. Name such hung nodes with --lost. They must\n" +
			"never run again with their data.\n\n" +
			"On Kubernetes, the chart runs this command: see docs/kubernetes.md#quorum-is-lost.",
		Example: "  quorate-coordinator recover --config coordinator.yaml\n" +
			"  quorate-coordinator recover --config coordinator.yaml --lost n1,n2 --yes",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.Load(); err != nil {
				return cli.Fail(cli.Usage, err, "See quorate-coordinator recover --help.")
			}
			o.Insecure = true // a recovery opens no port
			n, err := o.node(slog.New(slog.DiscardHandler), nil)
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
				fmt.Fprintf(c.OutOrStdout(), "%s has the log up to entry %d. It would become the only member, "+
					"instead of %s.\nAdd --yes to proceed.\n", o.Node, r.Index, others)
				return cli.Answer(cli.No)
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "%s is now the only member of the cluster, instead of %s.\n"+
				"Next: start it, start the others with empty data directories, and add each with `quoratectl cluster add`.\n",
				o.Node, others)
			return err
		},
	}
	c.Flags().BoolVar(&yes, "yes", false, "perform the recovery, instead of a dry run")
	c.Flags().StringSliceVar(&lost, "lost", nil, "hung nodes that will never run again with their data, as NODE,NODE")
	return c
}
