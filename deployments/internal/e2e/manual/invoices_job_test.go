//go:build clients

package manual

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// invoicer runs a company's copies of invoices.sql and of the billing guide's script.
type invoicer struct {
	dir, server, database string
	key, budget, meter    string
}

// newInvoicer gives a company a database, and puts its names into the script as the guide says.
func newInvoicer(t *testing.T, server, database, key, budget, meter string) invoicer {
	t.Helper()
	in := invoicer{t.TempDir(), server, database, key, budget, meter}
	harness.Run(t, in.dir, "createdb", "-h", server, "-U", "test", database)
	harness.Write(t, in.dir, "invoices.sql", harness.Read(t, "usage-history/invoices.sql"))
	names := strings.ReplaceAll(fmt.Sprintf("%q, %q, %q", key, budget, meter), `"none"`, "None")
	saveFiles(t, in.dir, readPage(t, "../docs/billing.md").edited(t, `"org", "tokens", "billed"`, names))
	return in
}

func (in invoicer) psql(input string, arguments ...string) (string, error) {
	connection := []string{"-XqAt", "-v", "ON_ERROR_STOP=on", "-h", in.server, "-U", "test", "-d", in.database}
	psql := exec.Command("psql", append(connection, arguments...)...)
	psql.Dir = in.dir
	psql.Env = append(psql.Environ(), "PGTZ=UTC")
	psql.Stdin = strings.NewReader(input)
	out, _, err := harness.Output(psql)
	return string(out), err
}

// setHistory replaces the history of plans. Its lines are like acme,2026-01-01T00:00:00Z,pro,1000,0.01.
func (in invoicer) setHistory(t *testing.T, lines string) {
	t.Helper()
	harness.Write(t, in.dir, "plan-history.csv", in.key+",since,plan,included,price\n"+lines)
	_, err := in.psql(`DROP TABLE IF EXISTS plan_history;
CREATE TABLE plan_history (org text, since timestamptz, plan text, included numeric, price numeric);
\copy plan_history FROM plan-history.csv WITH (FORMAT csv, HEADER)`)
	harness.Must(t, err)
}

// job returns what invoices.sql prints for an export.
func (in invoicer) job(export string) (string, error) {
	header, _, _ := strings.Cut(export, "\n")
	columns := `"` + strings.ReplaceAll(header, ",", `" text,"`) + `" text`
	return in.psql(export, "-v", "columns="+columns, "-v", "key="+in.key, "-v", "budget="+in.budget,
		"-v", "meter="+in.meter, "-f", "invoices.sql")
}

var (
	scriptLine     = regexp.MustCompile(`(?m)^(.+) until (\S+)T(\S+)Z: `)
	scriptAmounts  = regexp.MustCompile(`(?m)(\S+) extra tokens on (\S+), \$(\S+), carry (\S+)$`)
	noteOfTheLine  = regexp.MustCompile(`(?m)^((?:[^|\n]*\|){6}).*$`)
	reasonToBeHeld = regexp.MustCompile(`withheld: .*`)
)

// script returns what the guide's script prints for an export, in the format of the job.
func (in invoicer) script(t *testing.T, export string) (string, error) {
	t.Helper()
	harness.Write(t, in.dir, "usage.csv", export)
	python := exec.Command("python3", "invoice.py")
	python.Dir = in.dir
	out, _, err := harness.Output(python)
	text := scriptLine.ReplaceAllString(string(out), "$1|$2 $3+00|")
	return scriptAmounts.ReplaceAllString(text, "$1|$2|$3|$4|"), err
}

// withoutRemarks removes the notes and reasons, which the job and the script do not share.
func withoutRemarks(lines string) string {
	return reasonToBeHeld.ReplaceAllString(noteOfTheLine.ReplaceAllString(lines, "$1"), "withheld")
}
