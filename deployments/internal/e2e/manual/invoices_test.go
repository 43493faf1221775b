//go:build clients

package manual

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var (
	shortDate = regexp.MustCompile(`\b\d\d-\d\d\b`)
	// exportColumns are those that the samples read.
	exportColumns = strings.Fields("org budget period_start period_end closed charged limit from_balance corrected " +
		"corrected_to_balance imported unplaced shortened away_at_start away_at_end")
)

// exportOf writes rows like "tokens 01-01 02-01 charged=5 limit=1000" as Ann's export. "-" is an empty cell.
func exportOf(rows ...string) string {
	text := strings.Join(exportColumns, ",") + "\n"
	for _, row := range rows {
		words := strings.Fields(shortDate.ReplaceAllString(row, "2026-${0}T00:00:00Z"))
		cells := map[string]string{
			"org": "ann", "budget": words[0], "period_start": words[1], "period_end": words[2], "closed": "true",
			"shortened": "false", "away_at_start": "-", "away_at_end": "-",
		}
		for _, word := range words[3:] {
			name, value, _ := strings.Cut(word, "=")
			cells[name] = value
		}
		var line []string
		for _, name := range exportColumns {
			value, ok := cells[name]
			if !ok {
				value = "0"
			}
			line = append(line, strings.TrimSuffix(value, "-"))
		}
		text += strings.Join(line, ",") + "\n"
	}
	return text
}

// historyOf writes changes like "free 01-20" as Ann's history of plans. She begins with Pro.
func historyOf(changes ...string) (lines string) {
	terms := map[string]string{"free": "100,0", "team": "500,0.02", "pro": "1000,0.01", "metered": "0,0.03"}
	for _, change := range append([]string{"pro 2025-01-01T00:00:00Z"}, changes...) {
		plan, since, _ := strings.Cut(change, " ")
		if len(since) == len("01-20") {
			since = "2026-" + since + "T00:00:00Z"
		}
		lines += fmt.Sprintf("ann,%s,%s,%s\n", since, plan, terms[plan])
	}
	return lines
}

// brief joins Ann's lines, without her name, the year and the time.
func brief(lines string) string {
	return strings.NewReplacer("ann|2026-", "", " 00:00:00+00|", "|", "\n", " ").Replace(strings.TrimSpace(lines))
}

// The lines of want are the period's end, the overage, the plan, the amount, the carry and the note.
var awkwardCustomers = []struct {
	name, budget, meter string
	changes, rows       []string
	want                string
}{
	{"the balance has paid for a crashed call", "tokens", "billed", nil, []string{
		"tokens 01-01 02-01 limit=1000 charged=1200 from_balance=200", "billed 01-01 02-01 charged=1000",
		"tokens 02-01 03-01 limit=1000 charged=1300 from_balance=100", "billed 02-01 03-01 charged=1300",
	}, "02-01|0|pro|0.00|200| 03-01|0|pro|0.00|0|"},
	{"a call spans the end, and returns credit that an invoice has counted", "tokens", "billed", nil, []string{
		"tokens 01-01 02-01 limit=1000 charged=1900 from_balance=400", "billed 01-01 02-01 charged=1500",
		"tokens 02-01 03-01 limit=1000 corrected=300 corrected_to_balance=300", "billed 02-01 03-01 charged=100",
		"tokens 03-01 04-01 limit=1000 charged=1300 from_balance=300", "billed 03-01 04-01 charged=1300",
	}, "02-01|100|pro|1.00|0| 03-01|0|pro|0.00|-300| 04-01|300|pro|3.00|0|"},
	{"each period lacks one of the rows", "tokens", "billed", nil, []string{
		"tokens 01-01 02-01 limit=1000 charged=1200", "billed 02-01 03-01 charged=1200",
	}, "02-01|0|pro|0.00|0| 03-01|200|pro|2.00|0|"},
	{"a move to Free within the month", "tokens", "billed", []string{"free 01-20"}, []string{
		"tokens 01-01 02-01 limit=100 charged=800", "billed 01-01 02-01 charged=800",
		"tokens 02-01 03-01 limit=100 charged=130", "billed 02-01 03-01 charged=130",
	}, "02-01|0|pro|0.00|0| 03-01|0|free|0.00|0|30 waived"},
	{"a move to Team within the month", "tokens", "billed", []string{"team 01-20"}, []string{
		"tokens 01-01 02-01 limit=500 charged=1100", "billed 01-01 02-01 charged=1100",
	}, "02-01|100|pro|1.00|0|"},
	{"a move to Team just after the end", "tokens", "billed", []string{"team 2026-02-01T01:05:00+01:00"}, []string{
		"tokens 02-01 03-01 limit=500 charged=600", "billed 02-01 03-01 charged=600",
	}, "03-01|100|team|2.00|0|"},
	{"no request has named the new plan", "tokens", "billed", []string{"team 01-01", "pro 02-20"}, []string{
		"tokens 01-01 02-01 limit=1000 charged=20", "billed 01-01 02-01 charged=600",
		"tokens 02-01 03-01 limit=500 charged=900", "billed 02-01 03-01 charged=900",
	}, "02-01|100|team|2.00|0| 03-01|0|pro|0.00|0|"},
	{"custom limits: higher, lower, and that of an old plan", "tokens", "none", []string{"team 01-01"}, []string{
		"tokens 01-01 02-01 limit=2000 charged=2001", "tokens 02-01 03-01 limit=100 charged=102",
		"tokens 04-01 05-01 limit=1000 charged=1004",
	}, "02-01|1|team|0.02|0| 03-01|2|team|0.04|0|400 less included than in the plan 05-01|4|team|0.08|0|"},
	{"imported usage, decimals, and another budget", "tokens", "billed", nil, []string{
		"tokens 01-01 02-01 limit=1000 charged=712.5 imported=300", "billed 01-01 02-01 charged=712.5",
		"- 01-05 02-05 charged=999 from_balance=999",
	}, "02-01|12.5|pro|0.13|0|"},
	{"no meter, a budget without a name, and a late refund", "", "none", nil, []string{
		"- 01-01 02-01 limit=1000 charged=1200 from_balance=50",
		"- 02-01 03-01 limit=1000 corrected=80 corrected_to_balance=50",
	}, "02-01|150|pro|1.50|0| 03-01|0|pro|0.00|30|30 credited for refunds of earlier periods"},
	{"only a meter", "none", "billed", nil, []string{"billed 01-01 02-01 charged=1200"}, "02-01|200|pro|2.00|0|"},
	{"a plan that includes 0, under the limit of the one before", "tokens", "none", []string{"metered 01-01"}, []string{
		"tokens 01-01 02-01 limit=1000 charged=300",
	}, "02-01|300|metered|9.00|0|"},
	{"usage is imported into the budget and the meter", "tokens", "billed", nil, []string{
		"tokens 01-01 02-01 limit=1000 charged=400 imported=700", "billed 01-01 02-01 charged=400 imported=700",
	}, "02-01|100|pro|1.00|0|"},
	{"usage is imported, and there is only a meter", "none", "billed", nil, []string{
		"billed 01-01 02-01 charged=400 imported=700",
	}, "02-01|100|pro|1.00|0|"},
	{"a prepaid budget, whose first month lacks a start", "tokens", "billed", []string{"metered 01-01"}, []string{
		"tokens - 02-01 charged=70 from_balance=70", "billed 01-01 02-01 charged=70",
	}, "02-01|0|metered|0.00|0|"},
	{"lost usage and unplaced refunds", "tokens", "none", nil, []string{
		"tokens 01-01 02-01 limit=1000 charged=1200 unplaced=9 shortened=true",
	}, "02-01|200|pro|2.00|0|9 of refunds unplaced, a restore has lost usage"},
}

func TestInvoicesOfAwkwardCustomers(t *testing.T) {
	t.Parallel()
	server := postgres(t)
	for i, c := range awkwardCustomers {
		t.Run(c.name, func(t *testing.T) {
			in := newInvoicer(t, server, fmt.Sprint("company", i), "org", c.budget, c.meter)
			in.setHistory(t, historyOf(c.changes...))
			in.expect(t, c.want, c.rows...)
			in.expect(t, "", c.rows...)
			in.expectOfScript(t, withoutNotes.ReplaceAllString(c.want, "|$1"), c.rows...)
		})
	}
}

// withoutNotes finds the note at the end of each line of a want.
var withoutNotes = regexp.MustCompile(`\|\d+ [a-z ,]+($| \d\d-)`)

// expect runs the job on some rows. A "…" in want stands for the rest of a reason.
func (in invoicer) expect(t *testing.T, want string, rows ...string) string {
	t.Helper()
	lines, err := in.job(exportOf(rows...))
	harness.Must(t, err)
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", "[^|]*") + "$"
	if have := brief(lines); !regexp.MustCompile(pattern).MatchString(have) {
		t.Errorf("the job prints\n%s\nwant\n%s", have, want)
	}
	return lines
}

func (in invoicer) expectOfScript(t *testing.T, want string, rows ...string) {
	t.Helper()
	lines, err := in.script(t, exportOf(rows...))
	harness.Must(t, err)
	if have := brief(withoutRemarks(lines)); have != want {
		t.Errorf("the script prints\n%s\nwant\n%s", have, want)
	}
}

// release runs the statement in the first withheld line, with an adjustment.
func (in invoicer) release(t *testing.T, lines string, adjustment int) {
	t.Helper()
	statement := regexp.MustCompile(`INSERT .*, 0\)`).FindString(lines)
	_, err := in.psql(strings.Replace(statement, ", 0)", fmt.Sprintf(", %d)", adjustment), 1))
	harness.Must(t, err)
}
