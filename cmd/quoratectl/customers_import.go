package main

import (
	"context"
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/cmd/quoratectl/internal/importer"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) customersImport() *cobra.Command {
	var config importer.Config
	c := &cobra.Command{
		Use: "import --domain DOMAIN FILE", Short: "Set the records of many customers from CSV or JSON",
		Long: "Sets a record for each row of a file, or of standard input for -. The file is CSV, JSON, or a table\n" +
			"of a database's shell. The columns are the keys of the descriptor, and at least one of limit, anchor,\n" +
			"rate, balance and used; budget names one of several budgets. Other columns are named and ignored.\n" +
			"An empty cell leaves the record as it is, and \"rule\" goes back to the rule. Balance and used are\n" +
			"added once. Customers that the file lacks stay as they are. All rows are checked first, and nothing\n" +
			"is changed if one is wrong. After a failure, run the same command again. See docs/import.md.",
		Example: "  quoratectl customers import --domain shop customers.csv --dry-run\n" +
			"  quoratectl customers import --domain shop stripe.csv --column customer='Customer ID' --column anchor='Start Date (UTC)'",
		RunE: func(c *cobra.Command, args []string) error {
			if err := t.load(); err != nil {
				return err
			}
			if config.Domain == "" || len(args) != 1 {
				return cli.Fail(cli.Usage, errors.New("want --domain and one file"), "See "+c.CommandPath()+" --help.")
			}
			file, name, err := openList(c, args[0])
			if err != nil {
				return err
			}
			defer file.Close()
			result, err := importer.Run(c.Context(), importLeader{t}, config, file, name, c.ErrOrStderr())
			if err != nil {
				return err
			}
			return t.print(c, result, result.Draw)
		},
	}
	f := c.Flags()
	f.StringVar(&config.Domain, "domain", "", "domain of the budgets")
	f.StringVar(&config.Flags.Budget, "budget", "", "name of the limit or the counter, for the rows that name none")
	f.StringVar(&config.Reason, "reason", "", "why, for customers get and the log of the coordinators")
	f.BoolVar(&config.DryRun, "dry-run", false, "only check the file, and say what would change")
	f.StringArrayVar(&config.Flags.Columns, "column", nil,
		"NAME=HEADER reads the column HEADER as a key, limit, anchor, rate, budget, balance or used; can be repeated")
	f.StringArrayVar(&config.Flags.Ignore, "ignore", nil,
		"header of a column that must not be read although its name has a meaning; can be repeated")
	f.StringArrayVar(&config.Flags.Where, "where", nil,
		"HEADER=A,B takes only the rows with one of these values, and HEADER!=A,B only the others; can be repeated")
	f.StringArrayVar(&config.Flags.Plans, "plan", nil,
		"NAME=LIMIT gives the limit for the name of a plan in the column limit; can be repeated")
	f.StringVar(&config.Flags.DateOrder, "date-order", "", "how to read a date like 3/4/26: dmy, mdy or ymd")
	f.StringVar(&config.Flags.DecimalMark, "decimal-mark", "",
		"how to read a number like 20.000: the sign before decimals, . or ,")
	f.StringVar(&config.Flags.TimeZone, "time-zone", "",
		"zone of the times that name none, like UTC (default that of the rule)")
	f.StringVar(&config.Flags.Encoding, "encoding", "",
		"encoding of the file, unless it is UTF-8, UTF-16 or Windows-1252")
	return c
}

// importLeader is the leader as an import needs it.
type importLeader struct{ t *tool }

// Import implements importer.Leader.
func (l importLeader) Import(
	ctx context.Context, q *quoratev1.ImportCustomersRequest,
) (*quoratev1.ImportCustomersResponse, error) {
	return askCustomers(ctx, l.t, reads, quoratev1.CustomersClient.ImportCustomers, q)
}

// DropsBalances implements importer.Leader.
func (l importLeader) DropsBalances(ctx context.Context) bool {
	s := l.t.askAll(ctx)
	return slices.ContainsFunc(s.Nodes, func(n health.Node) bool {
		return n.Reachable && n.Node == s.Leader && n.Protocol < uint32(quota.InvoiceVersion)
	})
}
