//go:build clients

package manual

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	// exportHeader has the columns that the job reads, and a key whose name is SQL.
	exportHeader = `org,account,budget,period_start,period_end,closed,overage_plan,overage,` +
		`""" text); DROP TABLE invoices; --"` + "\n"
	january = "2026-01-01T00:00:00Z,2026-02-01T00:00:00Z"
)

// nights are runs of the job on one database. want has no year and no time.
var nights = []struct{ name, before, rows, arguments, want string }{
	{name: "an empty export"},
	{name: "only closed periods of the budget", want: "ann|02-01|pro|12.5|0.13\n", rows: `
ann,a,tokens,` + january + `,true,pro,12.5,
ann,a,tokens,2026-02-01T00:00:00Z,2026-03-01T00:00:00Z,false,pro,7,
ann,m,,` + january + `,true,,999,`},
	{name: "a period is invoiced once", rows: `ann,a,tokens,` + january + `,true,pro,12.5,`},
	{
		name: "a restore has reopened it", rows: `ann,a,tokens,2026-01-01T00:00:00Z,2026-02-05T00:00:00Z,true,pro,20,`,
		want: "ann|02-05|pro|20|skipped: the period was invoiced with another end\n",
	},
	{
		name: "no statement", rows: `bo,b,tokens,` + january + `,true,,,`,
		want: "bo|02-01|||skipped: the period has no statement\n",
	},
	{name: "since", rows: `bo,b,tokens,` + january + `,true,,,`, arguments: "-v since=2026-02-01"},
	{
		name: "no price", rows: `cy,c,tokens,` + january + `,true,max,3,`,
		want: "cy|02-01|max|3|skipped: quorate.prices lacks the plan\n",
	},
	{
		name: "the price is added", before: "INSERT INTO quorate.prices VALUES ('max', 2), ('', 1)",
		rows: `cy,c,tokens,` + january + `,true,max,3,`, want: "cy|02-01|max|3|6.00\n",
	},
	{
		name: "a meter without a name, in a period without a start", rows: `di,d,,,2026-02-01T00:00:00Z,true,,4,`,
		arguments: "-v budget=", want: "di|02-01||4|4.00\n",
	},
	{
		name: "two periods with one start", rows: `
fay,f,tokens,2026-01-01T00:00:00Z,2026-01-01T00:00:00Z,true,pro,0,
fay,f,tokens,` + january + `,true,pro,100,
gus,g,tokens,` + january + `,true,pro,200,`,
		want: "fay|01-01|pro|0|skipped: another period has the same start\nfay|02-01|pro|100|1.00\ngus|02-01|pro|200|2.00\n",
	},
	{
		name: "a key stays text", rows: "\"x\x1b[2J\u009b|0\nann'); --\",e,tokens," + january + ",true,pro,0,",
		want: "x?[2J??0?ann'); --|02-01|pro|0|0.00\n",
	},
}

// The company has a table called invoices too, and a backup reads all tables meanwhile.
func TestInvoicesOverSeveralNights(t *testing.T) {
	t.Parallel()
	in := newInvoicer(t, postgres(t), "company", "('pro', 0.01)")
	in.query(t, "CREATE TABLE invoices AS SELECT 9 AS total")
	in.holdLocks(t, "LOCK quorate.invoices, quorate.prices IN ACCESS SHARE MODE; LOCK invoices")
	for _, night := range nights {
		if night.before != "" {
			in.query(t, night.before)
		}
		lines, err := in.job(t, exportHeader+strings.TrimSpace(night.rows), strings.Fields(night.arguments)...)
		have := strings.NewReplacer("2026-", "", " 00:00:00+00", "").Replace(lines)
		if err != nil || have != night.want {
			t.Errorf("%s: have %q, %v; want %q", night.name, have, err, night.want)
		}
	}
	if have, want := in.query(t, "SELECT count(*), sum(amount) FROM quorate.invoices"), "6|13.13\n"; have != want {
		t.Errorf("the table has %q, want %q", have, want)
	}
	_, err := in.job(t, exportHeader+"ann,a,calls,"+january+",true,pro,1,")
	if err == nil || !strings.Contains(err.Error(), "-v budget=NAME") {
		t.Errorf("an export without the budget gives %v", err)
	}
}

// holdLocks keeps a transaction with some statements open until the test ends.
func (in invoicer) holdLocks(t *testing.T, statements string) {
	t.Helper()
	psql := in.command("psql", "-XqAt", "-v", "ON_ERROR_STOP=on")
	stdin, err := psql.StdinPipe()
	harness.Must(t, err)
	stdout, err := psql.StdoutPipe()
	harness.Must(t, err)
	harness.Must(t, psql.Start())
	t.Cleanup(func() {
		_ = stdin.Close() // psql then ends
		_ = psql.Wait()
	})
	_, err = io.WriteString(stdin, "BEGIN; "+statements+"; SELECT 'locked';\n")
	harness.Must(t, err)
	_, err = bufio.NewReader(stdout).ReadString('\n')
	harness.Must(t, err)
}
