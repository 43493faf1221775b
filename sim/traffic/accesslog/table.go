package accesslog

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/text/textfile"
)

// table is a format whose columns have their names from a line above: CSV, or the W3C format of CloudFront and IIS.
type table struct {
	format string
	comma  string // empty for a tab or a space, whichever the line has
	names  []string
	cells  []string // memory for those of a line
}

const (
	formatCSV = "CSV"
	formatW3C = "the W3C format of CloudFront"
)

var (
	// cloudFrontLine finds a line of CloudFront whose header is gone, as after grep.
	cloudFrontLine    = regexp.MustCompile(`^\d{4}-\d\d-\d\d\t\d\d:\d\d:\d\d\t[A-Z]{3}[\w-]*\t\d+\t[0-9a-fA-F.:]+\t[A-Z]+\t`)
	cloudFrontColumns = strings.Fields("date time x-edge-location sc-bytes c-ip cs-method cs(Host) cs-uri-stem sc-status cs(Referer) cs(User-Agent) " +
		"cs-uri-query cs(Cookie) x-edge-result-type x-edge-request-id x-host-header cs-protocol cs-bytes time-taken x-forwarded-for")
	columnName = regexp.MustCompile(`^[\pL@_$:][\pL\d _.:()/-]{0,60}$`)
)

// tableOf returns the table whose header a line is, or nil. A header must have one of times.
func tableOf(line string, times []string) *table {
	if names, ok := strings.CutPrefix(line, "#Fields:"); ok {
		return &table{format: formatW3C, names: strings.Fields(names)}
	}
	comma, fit := textfile.FindSeparator(" ", func(comma string) textfile.Fit {
		names, err := splitCells(nil, line, comma)
		hasTime := slices.ContainsFunc(names, func(name string) bool { return slices.Contains(times, plain(name)) })
		switch {
		case err != nil || len(names) < 2 || !hasTime:
			return textfile.Fit{}
		case comma != " ":
			return textfile.Fit{Known: 1, Cells: len(names)}
		case areNames(names):
			return textfile.Fit{Known: 1} // names can contain spaces, so any other separator is better
		}
		return textfile.Fit{}
	})
	if fit.Known == 0 || message.MatchString(line) {
		return nil
	}
	names, _ := splitCells(nil, line, comma) // it has just succeeded
	return &table{format: formatCSV, comma: comma, names: names}
}

func areNames(cells []string) bool {
	return !slices.ContainsFunc(cells, func(cell string) bool { return !columnName.MatchString(cell) })
}

// withoutTime returns the error for a line that looks like a header but has none of the names of a time, or nil.
func withoutTime(line string) error {
	for _, comma := range textfile.Separators {
		if names, err := splitCells(nil, line, comma); err == nil && len(names) > 1 && areNames(names) {
			return fmt.Errorf("no time column found; specify one with --map time=FIELD: %.300s", strings.Join(names, ", "))
		}
	}
	return nil
}

// continues reports whether a row ends in quotes, so that the next line belongs to it.
func (t *table) continues(line string) bool {
	if t.format != formatCSV || strings.Count(line, `"`)%2 == 0 {
		return false
	}
	_, err := splitCells(t.cells[:0], line, t.comma)
	return err != nil
}

func (t *table) read(line string, r *record) (err error) {
	switch {
	case t.format == formatCSV:
		t.cells, err = splitCells(t.cells[:0], line, t.comma)
	case strings.HasPrefix(line, "#"):
		return errOther
	case strings.Contains(line, "\t"):
		t.cells = strings.SplitN(line, "\t", maxNames)
	default:
		t.cells = strings.SplitN(line, " ", maxNames)
	}
	filled := len(t.cells)
	for filled > 0 && t.cells[filled-1] == "" {
		filled--
	}
	switch {
	case err != nil:
		return err
	case filled == 0:
		return errOther
	case filled > len(t.names) && t.format == formatCSV:
		return fmt.Errorf("it has %d columns but the header has %d; quote values that contain %q", filled, len(t.names),
			t.comma)
	}
	for i, cell := range t.cells[:min(filled, len(t.names))] {
		r.set(t.names[i], cell)
	}
	return nil
}

// splitCells appends the cells of a line to dst, without the spaces around them. In quotes, two quotes stand for one.
func splitCells(dst []string, line string, comma string) ([]string, error) {
	for more := true; more && len(dst) < maxNames; {
		var cell string
		if line = strings.TrimLeft(line, " "); strings.HasPrefix(line, `"`) {
			end := closingQuote(line)
			if end < 0 {
				return dst, errUnfinished
			}
			cell = strings.ReplaceAll(line[1:end], `""`, `"`)
			_, line, more = strings.Cut(line[end+1:], comma)
		} else {
			cell, line, more = strings.Cut(line, comma)
		}
		dst = append(dst, strings.TrimSpace(cell))
	}
	return dst, nil
}

// closingQuote returns where the quotes end with which a line begins, -1 if they do not.
func closingQuote(line string) int {
	for i := 1; i < len(line); i++ {
		switch {
		case line[i] != '"':
		case i+1 < len(line) && line[i+1] == '"':
			i++
		default:
			return i
		}
	}
	return -1
}
