package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/budgetview"
	"github.com/quorate/quorate/cmd/quoratectl/internal/customerlist"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// chunkRows and chunkBytes bound what an import sends at once. The leader holds its lock while it applies a chunk.
	chunkRows, chunkBytes = 2000, 256 << 10
	// progressEvery is how often an import says how far it is.
	progressEvery = time.Second
)

func (t *tool) customersImport() *cobra.Command {
	im := &importer{t: t}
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
			if im.domain == "" || len(args) != 1 {
				return cli.Fail(cli.Usage, errors.New("want --domain and one file"), "See "+c.CommandPath()+" --help.")
			}
			file, name, err := openList(c, args[0])
			if err != nil {
				return err
			}
			defer file.Close()
			im.name = name
			im.stderr, im.said = c.ErrOrStderr(), time.Now()
			if err := im.run(c.Context(), file); err != nil {
				return err
			}
			return t.print(c, im.result, im.result.Draw)
		},
	}
	f := c.Flags()
	f.StringVar(&im.domain, "domain", "", "domain of the budgets")
	f.StringVar(&im.flags.Budget, "budget", "", "name of the limit or the counter, for the rows that name none")
	f.StringVar(&im.reason, "reason", "", "why, for customers get and the log of the coordinators")
	f.BoolVar(&im.result.DryRun, "dry-run", false, "only check the file, and say what would change")
	f.StringArrayVar(&im.flags.Columns, "column", nil,
		"NAME=HEADER reads the column HEADER as a key, limit, anchor, rate, budget, balance or used; can be repeated")
	f.StringArrayVar(&im.flags.Ignore, "ignore", nil,
		"header of a column that must not be read although its name has a meaning; can be repeated")
	f.StringArrayVar(&im.flags.Where, "where", nil,
		"HEADER=A,B takes only the rows with one of these values, and HEADER!=A,B only the others; can be repeated")
	f.StringArrayVar(&im.flags.Plans, "plan", nil,
		"NAME=LIMIT gives the limit for the name of a plan in the column limit; can be repeated")
	f.StringVar(&im.flags.DateOrder, "date-order", "", "how to read a date like 3/4/26: dmy, mdy or ymd")
	f.StringVar(&im.flags.DecimalMark, "decimal-mark", "",
		"how to read a number like 20.000: the sign before decimals, . or ,")
	f.StringVar(&im.flags.TimeZone, "time-zone", "",
		"zone of the times that name none, like UTC (default that of the rule)")
	f.StringVar(&im.flags.Encoding, "encoding", "", "encoding of the file, unless it is UTF-8, UTF-16 or Windows-1252")
	return c
}

// importer checks a file chunk by chunk, and then applies the chunks. It keeps them encoded meanwhile, about 40 bytes a row: a
// second reading could find another file, and standard input has none.
type importer struct {
	t                    *tool
	domain, reason, name string
	flags                customerlist.Flags
	stderr               io.Writer
	said                 time.Time
	file                 *customerlist.File

	rows  []*quoratev1.CustomerRow // of the next chunk
	lines []int
	bytes int

	checked [][]byte
	lineOf  map[string]int // by the ids of customers
	// brought counts the rows with a balance or use.
	brought int
	// withRate counts the rows with a rate, and ratesAdded how many more own rates there will be.
	withRate, ratesAdded int
	result               budgetview.ImportResult
}

func (im *importer) run(ctx context.Context, file io.Reader) error {
	start, err := im.send(ctx, &quoratev1.ImportCustomersRequest{DryRun: true})
	if err != nil {
		return err
	}
	if len(start.GetKeyNames())+len(start.GetRateKeyNames()) == 0 {
		return cli.Usagef("the domain %s has no budget for each customer: a limit by the day or longer, on a key without a fixed value", im.domain)
	}
	im.file, err = customerlist.New(im.flags, start.GetKeyNames(), start.GetRateKeyNames())
	if err != nil {
		return err
	}
	if err := im.check(ctx, file); err != nil {
		return err
	}
	im.report()
	switch room, problems := int(start.GetRoom()), &im.file.Problems; {
	case problems.Len() > 0:
		err := fmt.Errorf("nothing is changed, because of %s:\n%s", plural(problems.Len(), "wrong row"),
			problems.Text(im.name))
		return cli.Fail(cli.Usage, err, im.file.Hint())
	case im.result.Rows == 0 && im.result.Filtered > 0:
		return cli.Usagef("nothing is changed, because --where leaves out all rows")
	case im.brought > 0 && im.leaderDropsBalances(ctx):
		err := errors.New("nothing is changed: the leader is of a release that cannot import balance and used")
		return cli.Fail(cli.No, err, upgradeHint+" Or leave these columns out with --ignore.")
	case im.withRate > 0 && im.leaderDropsBalances(ctx):
		err := errors.New("nothing is changed: the leader is of a release without own rates")
		return cli.Fail(cli.No, err, upgradeHint+" Or leave the column out with --ignore.")
	case im.ratesAdded > int(start.GetRateRoom()):
		err := fmt.Errorf("nothing is changed: the file has %d new own rates, and the cluster has room for %d more",
			im.ratesAdded, start.GetRateRoom())
		return cli.Fail(cli.No, err, "Give a rate that many customers share a plan in the rules.")
	case im.result.Created > room:
		return cli.Fail(cli.No, fmt.Errorf("nothing is changed: the file has %d new customers, and the cluster has room for %d more of its %d records", im.result.Created, room, budget.MaxRecords),
			"Leave out those who have the rule's limit and periods, or remove records with quoratectl customers rm.")
	case im.result.DryRun:
		return nil
	}
	return im.apply(ctx)
}

// send may repeat a request, as it may a read: the same rows give the same records.
func (im *importer) send(ctx context.Context, q *quoratev1.ImportCustomersRequest) (*quoratev1.ImportCustomersResponse, error) {
	q.Domain, q.Reason = im.domain, im.reason
	return askCustomers(ctx, im.t, reads, quoratev1.CustomersClient.ImportCustomers, q)
}

func (im *importer) progress(format string, args ...any) {
	if time.Since(im.said) >= progressEvery {
		im.said = time.Now()
		fmt.Fprintf(im.stderr, format+"\n", args...)
	}
}

// leaderDropsBalances reports whether the leader is of a release that would skip these fields without a word.
func (im *importer) leaderDropsBalances(ctx context.Context) bool {
	s := im.t.askAll(ctx)
	return slices.ContainsFunc(s.Nodes, func(n health.Node) bool {
		return n.Reachable && n.Node == s.Leader && n.Protocol < uint32(quota.InvoiceVersion)
	})
}

// report says what of the file is left out, and what may not be read as it was meant.
func (im *importer) report() {
	im.result.IgnoredColumns = im.file.IgnoredColumns()
	im.result.Filtered = im.file.Filtered
	im.result.Repeated = im.file.Repeated
	im.file.Report(im.stderr, im.name)
}

// check reads the whole file, and notes its wrong rows.
func (im *importer) check(ctx context.Context, file io.Reader) error {
	if err := im.file.Load(file); err != nil {
		return cli.Usagef("%s: %s", im.name, output.Line(err.Error()))
	}
	im.lineOf = map[string]int{}
	err := im.file.Records(func(line int, m *quoratev1.CustomerRow) error {
		if im.result.Rows == budget.MaxRecords {
			return cli.Fail(cli.No, fmt.Errorf("nothing is changed: the file has more than %d rows, "+
				"and a cluster has at most so many records", budget.MaxRecords), "")
		}
		im.take(line, m)
		if len(im.rows) < chunkRows && im.bytes <= chunkBytes {
			return nil
		}
		return im.checkChunk(ctx)
	})
	if err != nil {
		return err
	}
	return im.checkChunk(ctx)
}

// take adds a row to the next chunk.
func (im *importer) take(line int, m *quoratev1.CustomerRow) {
	im.result.Rows++
	if m.Balance != nil || m.Used != nil {
		im.brought++
	}
	if m.Rate != nil {
		im.withRate++
	}
	im.rows = append(im.rows, m)
	im.lines = append(im.lines, line)
	im.bytes += proto.Size(m) + len(im.domain)
}

func (im *importer) checkChunk(ctx context.Context) error {
	if len(im.rows) == 0 {
		return nil
	}
	q := &quoratev1.ImportCustomersRequest{Rows: im.rows}
	encoded, err := proto.Marshal(q)
	if err != nil {
		return fmt.Errorf("encode the rows from line %d on: %w", im.lines[0], err)
	}
	q.DryRun = true
	a, err := im.send(ctx, q)
	if err != nil {
		return err
	}
	wrong := map[int]string{}
	for _, p := range a.GetProblems() {
		wrong[int(p.GetRow())] = p.GetMessage()
	}
	for i, id := range a.GetIds() {
		if first, twice := im.lineOf[id]; twice {
			wrong[i] = fmt.Sprintf("line %d has the same customer, with other values; keep one of them", first)
		} else if id != "" {
			im.lineOf[id] = im.lines[i]
		}
	}
	for i, text := range wrong {
		im.file.Problems.Add(im.lines[i], text)
	}
	for _, p := range a.GetWarnings() {
		im.file.Warnings.Add(im.lines[p.GetRow()], p.GetMessage())
	}
	im.result.Count(a)
	im.ratesAdded += int(a.GetRatesAdded())
	im.checked, im.rows, im.lines, im.bytes = append(im.checked, encoded), nil, nil, 0
	im.progress("checked %d rows", im.result.Rows)
	return nil
}

func (im *importer) apply(ctx context.Context) error {
	r, done := &im.result, 0
	r.Created, r.Updated, r.Unchanged, im.lineOf = 0, 0, 0, nil
	for _, encoded := range im.checked {
		q := &quoratev1.ImportCustomersRequest{}
		if err := proto.Unmarshal(encoded, q); err != nil {
			return fmt.Errorf("decode the rows: %w", err)
		}
		a, err := im.send(ctx, q)
		if err != nil {
			return cli.Fail(cli.CodeOf(err), err, fmt.Sprintf("The first %d of %d rows are imported, and perhaps some more. The same command imports the rest.", done, r.Rows))
		}
		r.Count(a)
		done += len(q.GetRows())
		im.progress("imported %d of %d rows", done, r.Rows)
	}
	return nil
}
