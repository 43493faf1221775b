package main

import (
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	"github.com/quorate/quorate/coordinator/transport/dns"
)

// tool has the settings and the connection data that all commands need.
type tool struct {
	Endpoints []string      `key:"endpoints" usage:"gRPC addresses of the coordinators; one is enough, except for doctor and cluster status"`
	Timeout   time.Duration `key:"timeout" usage:"request timeout"`
	TLS       tlsFiles

	format   output.Format
	csv      listing.Guard
	settings *settings.Settings
	names    *dns.Cache
	creds    credentials.TransportCredentials
	expiry   map[string]time.Time // of the certificates in the files of TLS
	// acceptsLeader is set once checkLeaderRelease has passed. Copies of the tool share it.
	acceptsLeader *atomic.Bool
}

func newRoot() *cobra.Command {
	t := &tool{Endpoints: []string{"localhost:7600"}, Timeout: 5 * time.Second, names: dns.System()}
	t.acceptsLeader = new(atomic.Bool)
	root := cli.Root("quoratectl", "Inspect and manage a quorate cluster",
		"Inspects a quorate cluster, and manages its rate limits, quotas, customers and regions.\n\n"+
			"Exit codes: 0 success or no difference, 1 negative result, 2 bad usage or input, 3 unreachable or failed,\n"+
			"4 conflict with a concurrent change, 5 permission denied.")
	root.Example = "  quoratectl rules apply rules/\n" +
		"  quoratectl doctor\n" +
		"  quoratectl explain --domain api user=ann\n" +
		"  quoratectl customers set --domain api user=ann --rate 300/minute"
	t.settings = settings.New(t).WithoutFile()
	t.settings.Attach(root)
	output.AddFlag(root, root.PersistentFlags(), &t.format)
	addGroup(root, "Rule and Limit Commands:",
		t.rulesCommand(), t.limitsCommand(), t.shadowCommand(), t.blockCommand(), t.unblockCommand(), t.blocksCommand())
	addGroup(root, "Troubleshooting Commands:",
		t.doctorCommand(), t.explainCommand(), t.topCommand(), t.leasesCommand(), t.consoleCommand())
	addGroup(root, "Customer and Billing Commands:", t.usageCommand(), t.customersCommand(), t.eventsCommand())
	addGroup(root, "Cluster Commands:", t.initCommand(), t.certsCommand(), t.clusterCommand(), t.regionsCommand())
	root.AddCommand(helmHookCommand(&net.Resolver{StrictErrors: true}))
	return root
}

// addGroup adds commands that --help lists under one title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title})
	for _, c := range commands {
		c.GroupID = title
		root.AddCommand(c)
	}
}

// load reads the settings. Every command that calls the cluster needs it first.
func (t *tool) load() error {
	if err := t.settings.Load(); err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	if len(t.Endpoints) == 0 {
		return cli.Fail(cli.Usage, errNoEndpoints, "Pass --endpoints HOST:PORT,… or set QUORATE_ENDPOINTS.")
	}
	if t.Timeout <= 0 {
		return cli.Usagef("--timeout: must be positive, got %s", t.Timeout)
	}
	var err error
	if t.creds, t.expiry, err = t.TLS.credentials(); err != nil {
		return err
	}
	if end, ok := t.expiry[t.TLS.Cert]; ok && end.Before(time.Now()) {
		return cli.Fail(cli.Usage, fmt.Errorf("the certificate %s expired on %s", t.TLS.Cert, end.Format(time.DateOnly)),
			"Reissue it: quoratectl certs issue ROLE/NAME --force")
	}
	return nil
}

// print writes a result in the format of the flag --output.
func (t *tool) print(c *cobra.Command, v any, table func(io.Writer) error) error {
	return output.Write(c.OutOrStdout(), t.format, v, table)
}
