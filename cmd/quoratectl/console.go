package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/console"
)

func (t *tool) consoleCommand() *cobra.Command {
	var address string
	c := &cobra.Command{
		Use: "console", Short: "Serve the web console", Args: cobra.NoArgs,
		Long: "Serves a read-only web UI until Ctrl-C. It shows how the regions share each limit, what is\n" +
			"admitted and denied, and why. It has no authentication of its own, so anyone who can reach it\n" +
			"sees what your certificate may read.",
		Example: "  quoratectl console",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			page, err := console.Start(address, console.Config{Cluster: console.NewCluster(t.creds, t.Endpoints...)})
			if err != nil {
				return cli.Fail(cli.Usage, err, "Give --listen HOST:PORT.")
			}
			defer page.Close()
			fmt.Fprintf(c.ErrOrStderr(), "open %s in your browser; Ctrl-C ends it\n", page.URL)
			<-c.Context().Done()
			return nil
		},
	}
	c.Flags().StringVar(&address, "listen", "127.0.0.1:7690",
		"listen `ADDRESS`; falls back to a free port if it is in use")
	return c
}
