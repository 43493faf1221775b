package manual

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// figures is the text of a file of results.
type figures struct {
	t          *testing.T
	path, text string
}

func results(t *testing.T, name string) figures {
	t.Helper()
	path := "../sim/results/" + name
	return figures{t, path, readPage(t, path).text}
}

// all returns the groups of each match. There is at least one.
func (f figures) all(pattern string) [][]string {
	f.t.Helper()
	found := regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(f.text, -1)
	if found == nil {
		f.t.Fatalf("%s has no %s: if its form has changed, change the pattern in this test", f.path, pattern)
	}
	return found
}

// one returns the first group of the first match.
func (f figures) one(pattern string) string { return f.all(pattern)[0][1] }

// sum adds the first groups of all matches.
func (f figures) sum(pattern string) (sum float64) {
	for _, m := range f.all(pattern) {
		sum += f.number(m[1])
	}
	return sum
}

func (f figures) number(text string) float64 {
	f.t.Helper()
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		f.t.Fatalf("%s: %v", f.path, err)
	}
	return n
}

// grouped puts commas between the thousands of a whole number.
func grouped(digits string) string {
	if len(digits) <= 3 {
		return digits
	}
	return grouped(digits[:len(digits)-3]) + "," + digits[len(digits)-3:]
}

var cellGap = regexp.MustCompile(`  +`)

// cells splits a line of an aligned table.
func cells(line string) []string { return cellGap.Split(strings.TrimSpace(line), -1) }

// columns returns the cells of the first row with this name that follows the text after, without the name.
func (f figures) columns(after, name string) []string {
	row := f.one(regexp.QuoteMeta(after) + `(?s:.*?)^ *` + regexp.QuoteMeta(name) + `  +([\d-].*)$`)
	if strings.Contains(row, "NOT CLEAN") || strings.Contains(f.text, "warm-up ended") {
		f.t.Errorf("%s: the rounds of %q do not measure their job; record it again", f.path, name)
	}
	return cells(row)
}

// ofJob returns a figure of a system in a job of bench-agent, by the heading of its column.
func (f figures) ofJob(job, system, column string) float64 {
	f.t.Helper()
	f.text = f.one(`^` + regexp.QuoteMeta(job) + `:.*\n((?:.+\n)+)`)
	headings, _, _ := strings.Cut(f.text, "\n")
	i := slices.Index(cells(headings), column)
	if i < 0 {
		f.t.Fatalf("%s: %q has no column %q", f.path, job, column)
	}
	return f.number(f.columns("", system)[i])
}

var recordedCommit = regexp.MustCompile(`commit (\w{8}).*(\d{4}-\d\d-\d\d)`)

// citation links to the file, which a page finds at target, and says when it was recorded.
func (f figures) citation(target string) string {
	text := fmt.Sprintf("[%s](%s)", path.Base(f.path), target)
	if m := recordedCommit.FindStringSubmatch(f.text); m != nil {
		text += fmt.Sprintf(" (commit %s, %s)", m[1], m[2])
	}
	return text
}

// rounded writes a number without decimals, and with commas between its thousands.
func rounded(n float64) string { return grouped(fmt.Sprintf("%.0f", n)) }
