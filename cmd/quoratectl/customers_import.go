package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/budget"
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
	var renamed, ignore []string
	c := &cobra.Command{
		Use: "import --domain DOMAIN FILE", Short: "Set the records of many customers from CSV or JSON lines",
		Long: "Sets a record for each row of a file, or of standard input for -. The columns are the keys of the descriptor, and\n" +
			"limit, anchor or both; budget names one of several budgets. Other columns are named and ignored. An empty cell\n" +
			"leaves the record as it is, and \"rule\" goes back to the rule. Customers that the file lacks stay as they are.\n" +
			"All rows are checked first, and nothing is changed if one is wrong. After a failure, run the same command again.",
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
			if err := im.run(c.Context(), file, renamed, ignore); err != nil {
				return err
			}
			return t.print(c, im.result, im.result.draw)
		},
	}
	c.Flags().StringVar(&im.domain, "domain", "", "domain of the budgets")
	c.Flags().StringVar(&im.budget, "budget", "", "name of the limit or the counter, for the rows that name none")
	c.Flags().StringVar(&im.reason, "reason", "", "why, for customers get and the log of the coordinators")
	c.Flags().BoolVar(&im.result.DryRun, "dry-run", false, "only check the file, and say what would change")
	c.Flags().StringArrayVar(&renamed, "column", nil, "NAME=HEADER reads the column HEADER as a key, limit, anchor or budget; can be repeated")
	c.Flags().StringArrayVar(&ignore, "ignore", nil, "header of a column that must not be read although it has the name of a key; can be repeated")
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
	t                            *tool
	domain, budget, reason, name string
	stderr                       io.Writer
	said                         time.Time

	rows  []*quoratev1.CustomerRow // of the next chunk
	lines []int
	bytes int

	checked            [][]byte
	lineOf             map[string]int // by the ids of customers
	withLimit          int
	problems, warnings lineNotes
	result             importResult
}

func (im *importer) run(ctx context.Context, file io.Reader, renamed, ignore []string) error {
	start, err := im.send(ctx, &quoratev1.ImportCustomersRequest{DryRun: true})
	if err != nil {
		return err
	}
	if len(start.GetKeyNames()) == 0 {
		return cli.Usagef("the domain %s has no budget for each customer: a limit by the day or longer, on a key without a fixed value", im.domain)
	}
	cs, err := newColumns(start.GetKeyNames(), renamed, ignore)
	if err != nil {
		return err
	}
	if err := im.check(ctx, file, cs); err != nil {
		return err
	}
	if im.result.IgnoredColumns = cs.ignored; len(cs.ignored) > 0 {
		fmt.Fprintln(im.stderr, "columns that are ignored:", output.Line(strings.Join(cs.ignored, ", ")))
	}
	if n := im.result.Rows - im.withLimit; im.withLimit > 0 && n > 0 && im.problems.count == 0 {
		fmt.Fprintf(im.stderr, "rows without a limit, which leave it as it is: %d\n", n)
	}
	fmt.Fprint(im.stderr, im.warnings.text("warning: "+im.name))
	switch room := int(start.GetRoom()); {
	case im.problems.count > 0:
		return cli.Fail(cli.Usage, fmt.Errorf("nothing is changed, because of %s:\n%s", plural(im.problems.count, "wrong row"), im.problems.text(im.name)), cs.hint())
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

// check reads the whole file, and notes its wrong rows.
func (im *importer) check(ctx context.Context, file io.Reader, cs *columns) error {
	im.lineOf = map[string]int{}
	for row, err := range sheet.Rows(file, cs.known) {
		if err == nil && row.Header {
			if err = cs.check(row.Cells); err != nil {
				err = fmt.Errorf("line %d: %w", row.Line, err)
			}
		}
		if err != nil {
			return cli.Usagef("%s: %s", im.name, output.Line(err.Error()))
		}
		if row.Header {
			continue
		}
		if im.result.Rows++; im.result.Rows > budget.MaxRecords {
			return cli.Fail(cli.No, fmt.Errorf("nothing is changed: the file has more than %d rows, and a cluster has at most so many records", budget.MaxRecords), "")
		}
		if im.take(row, cs); len(im.rows) == chunkRows || im.bytes > chunkBytes {
			if err := im.checkChunk(ctx); err != nil {
				return err
			}
		}
	}
	return im.checkChunk(ctx)
}

// take adds a row to the next chunk, or notes what is wrong with it.
func (im *importer) take(row sheet.Row, cs *columns) {
	var m *quoratev1.CustomerRow
	err := row.Problem
	if err == nil {
		m, err = cs.row(row.Cells)
	}
	if err != nil {
		im.problems.add(row.Line, err.Error())
		return
	}
	if m.Limit != nil || m.GetClearLimit() {
		im.withLimit++
	}
	m.Budget = cmp.Or(m.GetBudget(), im.budget)
	im.rows, im.lines, im.bytes = append(im.rows, m), append(im.lines, row.Line), im.bytes+proto.Size(m)+len(im.domain)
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
			wrong[i] = fmt.Sprintf("line %d has the same customer; keep one of them", first)
		} else if id != "" {
			im.lineOf[id] = im.lines[i]
		}
	}
	for i, text := range wrong {
		im.problems.add(im.lines[i], text)
	}
	for _, p := range a.GetWarnings() {
		im.warnings.add(im.lines[p.GetRow()], p.GetMessage())
	}
	im.result.count(a)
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
