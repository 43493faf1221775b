package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// chunkRows and chunkBytes bound what an import sends at once. The leader holds its lock while it applies a chunk.
	chunkRows, chunkBytes = 2000, 256 << 10
	// namedLines is how many wrong rows an import names, and how many warnings.
	namedLines = 100
	// progressEvery is how often an import says how far it is.
	progressEvery = time.Second
)

func (t *tool) customersImport() *cobra.Command {
	im := &importer{t: t}
	c := &cobra.Command{
		Use: "import --domain DOMAIN FILE", Short: "Set the records of many customers from CSV or JSON",
		Long: "Sets a record for each row of a file, or of standard input for -. The file is CSV, JSON, or a table\n" +
			"of psql or mysql. The columns are the keys of the descriptor, and at least one of limit, anchor,\n" +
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
			file := c.InOrStdin()
			if im.name = "standard input"; args[0] != "-" {
				f, err := os.Open(args[0])
				if err != nil {
					return cli.Fail(cli.Usage, err, "")
				}
				defer f.Close()
				file, im.name = f, args[0]
			}
			im.stderr, im.said = c.ErrOrStderr(), time.Now()
			if err := im.run(c.Context(), file); err != nil {
				return err
			}
			return t.print(c, im.result, im.result.draw)
		},
	}
	f := c.Flags()
	f.StringVar(&im.domain, "domain", "", "domain of the budgets")
	f.StringVar(&im.flags.budget, "budget", "", "name of the limit or the counter, for the rows that name none")
	f.StringVar(&im.reason, "reason", "", "why, for customers get and the log of the coordinators")
	f.BoolVar(&im.result.DryRun, "dry-run", false, "only check the file, and say what would change")
	f.StringArrayVar(&im.flags.renamed, "column", nil,
		"NAME=HEADER reads the column HEADER as a key, limit, anchor, rate, budget, balance or used; can be repeated")
	f.StringArrayVar(&im.flags.ignore, "ignore", nil,
		"header of a column that must not be read although its name has a meaning; can be repeated")
	f.StringArrayVar(&im.flags.where, "where", nil,
		"HEADER=A,B takes only the rows with one of these values, and HEADER!=A,B only the others; can be repeated")
	f.StringArrayVar(&im.flags.plans, "plan", nil,
		"NAME=LIMIT gives the limit for the name of a plan in the column limit; can be repeated")
	f.StringVar(&im.flags.dateOrder, "date-order", "", "how to read a date like 3/4/26: dmy, mdy or ymd")
	f.StringVar(&im.flags.decimalMark, "decimal-mark", "",
		"how to read a number like 20.000: the sign before decimals, . or ,")
	f.StringVar(&im.flags.timeZone, "time-zone", "",
		"zone of the times that name none, like UTC (default that of the rule)")
	f.StringVar(&im.flags.encoding, "encoding", "", "encoding of the file, unless it is UTF-8, UTF-16 or Windows-1252")
	return c
}

// importResult is the answer of `customers import`. Scripts depend on the JSON names.
type importResult struct {
	DryRun         bool     `json:"dry_run"`
	Rows           int      `json:"rows"`
	Created        int      `json:"created"`
	Updated        int      `json:"updated"`
	Unchanged      int      `json:"unchanged"`
	IgnoredColumns []string `json:"ignored_columns"`
	// Filtered rows are left out by --where, and Repeated ones equal an earlier row. Rows counts neither.
	Filtered int `json:"filtered"`
	Repeated int `json:"repeated"`
}

func (r *importResult) count(a *quoratev1.ImportCustomersResponse) {
	r.Created, r.Updated, r.Unchanged = r.Created+int(a.GetCreated()), r.Updated+int(a.GetUpdated()), r.Unchanged+int(a.GetUnchanged())
}

func (r importResult) draw(w io.Writer) error {
	end := ""
	if r.DryRun {
		end = "; a dry run changes nothing"
	}
	fmt.Fprintf(w, "%s: %d new, %d changed, %d as before%s\n", plural(r.Rows, "customer"), r.Created, r.Updated, r.Unchanged, end)
	return nil
}

// lineNotes are what an import says about lines of its file.
type lineNotes struct {
	first []lineNote
	count int
}

type lineNote struct {
	line int
	text string
}

// add keeps the first lines, though the notes on a chunk come after those that reading it has found.
func (n *lineNotes) add(line int, text string) {
	n.count++
	i, _ := slices.BinarySearchFunc(n.first, line+1, func(x lineNote, line int) int { return cmp.Compare(x.line, line) })
	n.first = slices.Insert(n.first, i, lineNote{line, text})
	n.first = n.first[:min(len(n.first), namedLines)]
}

func (n *lineNotes) text(file string) string {
	var b strings.Builder
	for _, note := range n.first {
		fmt.Fprintln(&b, output.Line(fmt.Sprintf("%s:%d: %s", file, note.line, note.text)))
	}
	if more := n.count - len(n.first); more > 0 {
		fmt.Fprintf(&b, "and %d more\n", more)
	}
	return b.String()
}

// importer checks a file chunk by chunk, and then applies the chunks. It keeps them encoded meanwhile, about 40 bytes a row: a
// second reading could find another file, and standard input has none.
type importer struct {
	t                    *tool
	domain, reason, name string
	flags                importFlags
	stderr               io.Writer
	said                 time.Time
	file                 *customerFile

	rows  []*quoratev1.CustomerRow // of the next chunk
	lines []int
	bytes int

	checked   [][]byte
	lineOf    map[string]int // by the ids of customers
	withLimit int
	// brought counts the rows with a balance or use, and foreignBalance sums the balances that quoratectl has not
	// listed.
	brought        int
	foreignBalance float64
	// withRate counts the rows with a rate, and ratesAdded how many more own rates there will be.
	withRate, ratesAdded int
	result               importResult
}

func (im *importer) run(ctx context.Context, file io.Reader) error {
	start, err := im.send(ctx, &quoratev1.ImportCustomersRequest{DryRun: true})
	if err != nil {
		return err
	}
	if len(start.GetKeyNames())+len(start.GetRateKeyNames()) == 0 {
		return cli.Usagef("the domain %s has no budget for each customer: a limit by the day or longer, on a key without a fixed value", im.domain)
	}
	im.file, err = newCustomerFile(im.flags, start.GetKeyNames(), start.GetRateKeyNames())
	if err != nil {
		return err
	}
	if err := im.check(ctx, file); err != nil {
		return err
	}
	im.report()
	switch room, problems := int(start.GetRoom()), im.file.problems; {
	case problems.count > 0:
		err := fmt.Errorf("nothing is changed, because of %s:\n%s", plural(problems.count, "wrong row"),
			problems.text(im.name))
		return cli.Fail(cli.Usage, err, im.file.hint())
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
	f, r := im.file, &im.result
	r.IgnoredColumns = f.columns.ignored
	r.Filtered = f.filtered
	r.Repeated = f.repeated
	say := func(when bool, format string, args ...any) {
		if when {
			fmt.Fprintln(im.stderr, output.Line(fmt.Sprintf(format, args...)))
		}
	}
	withoutLimit := r.Rows - im.withLimit
	say(len(r.IgnoredColumns) > 0, "columns that are ignored: %s", strings.Join(r.IgnoredColumns, ", "))
	say(r.Filtered > 0, "rows that --where leaves out: %d", r.Filtered)
	say(r.Repeated > 0, "rows that repeat an earlier one: %d", r.Repeated)
	say(im.withLimit > 0 && withoutLimit > 0 && f.problems.count == 0,
		"rows without a limit, which leave it as it is: %d", withoutLimit)
	say(im.foreignBalance != 0,
		"the column %s brings balances of %s requests in all; if it is money, give --ignore '%[1]s'",
		f.columns.nameOf(balanceColumn), strconv.FormatFloat(math.Round(im.foreignBalance*1e6)/1e6, 'f', -1, 64))
	for _, text := range slices.Concat(f.columns.warnings(), f.filter.warnings()) {
		say(true, "warning: %s", text)
	}
	fmt.Fprint(im.stderr, f.warnings.text("warning: "+im.name))
}

// check reads the whole file, and notes its wrong rows.
func (im *importer) check(ctx context.Context, file io.Reader) error {
	if err := im.file.load(file); err != nil {
		return cli.Usagef("%s: %s", im.name, output.Line(err.Error()))
	}
	im.lineOf = map[string]int{}
	err := im.file.records(func(line int, m *quoratev1.CustomerRow) error {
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
	if m.Limit != nil || m.GetClearLimit() {
		im.withLimit++
	}
	if m.Balance != nil || m.Used != nil {
		im.brought++
	}
	if m.Rate != nil {
		im.withRate++
	}
	if m.GetAccount() == "" {
		im.foreignBalance += m.GetBalance()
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
		im.file.problems.add(im.lines[i], text)
	}
	for _, p := range a.GetWarnings() {
		im.file.warnings.add(im.lines[p.GetRow()], p.GetMessage())
	}
	im.result.count(a)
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
		r.count(a)
		done += len(q.GetRows())
		im.progress("imported %d of %d rows", done, r.Rows)
	}
	return nil
}
