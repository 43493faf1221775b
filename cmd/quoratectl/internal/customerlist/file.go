// Package customerlist turns the file of `quoratectl customers import` into records. Package sheet reads its cells;
// this one knows what the columns mean, and which rows are wanted.
package customerlist

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Flags say how to read the file of an import.
type Flags struct {
	Columns, Ignore, Where, Plans    []string
	DateOrder, DecimalMark, TimeZone string
	Encoding, Budget                 string
}

// File turns the file of an import into records, in two passes: Load judges the columns and keeps their cells,
// and Records reads these.
type File struct {
	budget  string
	options sheet.Options
	columns *columns
	filter  rowFilter
	cells   *cellReader
	spool   sheet.Spool
	// deciding has the answers of decidesOnRow.
	deciding map[string]bool

	sums sheet.Sums
	// digests are those of the records so far.
	digests map[[16]byte]bool
	// saidEncoding says that a warning has named Windows-1252.
	saidEncoding bool

	// Filtered counts the rows that --where has left out, and Repeated those that equal an earlier one.
	Filtered, Repeated int
	Problems, Warnings sheet.Notes
	// withLimit and withoutLimit count the records, and foreignBalance sums the balances that quoratectl did not list.
	withLimit, withoutLimit int
	foreignBalance          float64
}

// New takes the flags, and the keys of the domain's budgets and of its rates.
func New(flags Flags, keys, rateKeys []string) (f *File, err error) {
	f = &File{budget: flags.Budget, deciding: map[string]bool{}, digests: map[[16]byte]bool{}}
	f.columns, err = newColumns(keys, rateKeys, flags.Columns, flags.Ignore)
	if err != nil {
		return nil, err
	}
	f.filter, err = newRowFilter(flags.Where)
	if err != nil {
		return nil, err
	}
	for _, c := range f.filter {
		f.columns.expect("--where", c.header)
	}
	f.cells, err = newCellReader(flags, f.columns.meanings)
	if err != nil {
		return nil, err
	}
	f.options = sheet.Options{Known: f.columns.known, Paths: f.columns.paths()}
	f.options.Encoding, err = sheet.Encoding(flags.Encoding)
	if err != nil {
		return nil, cli.Usagef("--encoding: %w", err)
	}
	return f, nil
}

// Load reads the whole file. An error is about the file, not about some of its rows.
func (f *File) Load(file io.Reader) error {
	for row, err := range sheet.Rows(file, f.options) {
		switch {
		case err != nil:
		case row.Problem != nil:
			f.Problems.Add(row.Line, row.Problem.Error())
		case row.Header:
			err = f.checkHeader(row)
		default:
			err = f.keep(row)
		}
		if err != nil {
			return err
		}
	}
	return f.columns.checkFlags()
}

func (f *File) checkHeader(row sheet.Row) error {
	_, problem := f.columns.bind(row.Cells)
	if err := cmp.Or(f.columns.checkFlags(), problem); err != nil {
		return fmt.Errorf("line %d: %w", row.Line, err)
	}
	return nil
}

// keep puts the cells of a row that the second pass needs into the spool.
func (f *File) keep(row sheet.Row) error {
	meanings, problem := f.columns.bind(row.Cells)
	if problem != nil {
		if f.filter.passes(row.Cells) {
			f.Problems.Add(row.Line, problem.Error())
		} else {
			f.Filtered++
		}
		return nil
	}
	needed := row.Cells[:0]
	for i, c := range row.Cells {
		f.cells.observe(meanings[i], c)
		if meanings[i] != "" || f.decidesOnRow(c.Name) {
			needed = append(needed, c)
		}
	}
	return f.spool.Add(sheet.Row{Line: row.Line, Cells: needed})
}

// decidesOnRow reports whether a column without a meaning says if a row belongs into the import.
func (f *File) decidesOnRow(name string) bool {
	decides, known := f.deciding[name]
	if known {
		return decides
	}
	const mostNames = 10_000 // each line of JSON can have others
	if len(f.deciding) == mostNames {
		clear(f.deciding)
	}
	f.deciding[name] = f.filter.reads(name) || tellsEnd(name) && !f.columns.isGiven(PlainName(name))
	return f.deciding[name]
}

// Records passes each record that is wanted and right to take, once. It notes the wrong rows.
func (f *File) Records(take func(line int, m *quoratev1.CustomerRow) error) error {
	for row := range f.spool.Drain() {
		m, problem := f.cells.row(row.Cells)
		wanted := f.filter.passes(row.Cells)
		m.Budget = cmp.Or(m.GetBudget(), f.budget)
		f.sums.Add(sheet.Entry{
			Line: row.Line, Key: f.cells.firstKey(row.Cells),
			Amounts: []float64{float64(m.GetLimit()), m.GetBalance(), m.GetUsed()},
			Empty:   !setsSomething(m),
			Exempt:  !wanted || problem != nil || m.GetAccount() != "",
		})
		switch {
		case !wanted:
			f.Filtered++
		case problem != nil:
			f.Problems.Add(row.Line, problem.Error())
		case f.isRepeated(m):
			f.Repeated++
		default:
			f.count(m)
			f.warnOf(row, m)
			if err := take(row.Line, m); err != nil {
				return err
			}
		}
	}
	for _, e := range f.sums.Found() {
		f.Problems.Add(e.Line, fmt.Sprintf("%s: %s looks like a sum of the other rows; remove the row, "+
			"or write %s if it is a customer", e.Key.Name, e.Key, e.Key.Exactly()))
	}
	f.digests = nil
	return nil
}

func setsSomething(m *quoratev1.CustomerRow) bool {
	return m.Limit != nil || m.GetClearLimit() || m.Anchor != nil || m.Balance != nil || m.Used != nil
}

// isRepeated reports whether an earlier row has said the same, as an export with a row for each item does.
func (f *File) isRepeated(m *quoratev1.CustomerRow) bool {
	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		return false // it fails again when it is sent
	}
	sum := sha256.Sum256(encoded)
	digest := [16]byte(sum[:])
	seen := f.digests[digest]
	f.digests[digest] = true
	return seen
}
