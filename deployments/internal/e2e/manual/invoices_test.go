//go:build clients

package manual

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const invoiceColumns = "org,budget,period_start,period_end,closed,charged,corrected,from_balance," +
	"corrected_to_balance,limit,imported"

// Each customer is named after what happens to them:
//
//	across    reserves 4,000 from the balance in January, and settles 100 in February
//	anchored  has a meter that gets the budget's anchor only in February
//	estimate  is like across, but their meter has no row for January
//	paged     has a January that ends between two pages of the export, and has imported usage
//	prepaid   has a first month without a start
const (
	exportOfFebruary = `
across,tokens,2026-01-01,2026-02-01,true,5000,0,4000,0,1000,0
across,billed,2026-01-01,2026-02-01,true,1000,0,0,0,0,0
anchored,tokens,2025-12-17,2026-01-17,true,3000,0,2000,0,500,0
anchored,tokens,2026-01-17,2026-02-17,false,0,0,0,0,500,0
anchored,billed,2026-01-01,2026-02-01,true,3000,0,0,0,0,0
estimate,tokens,2026-01-01,2026-02-01,true,4000,0,3000,0,1000,0
paged,tokens,2026-01-01,2026-02-01,false,1500,0,500,0,1000,300
paged,billed,2026-01-01,2026-02-01,true,1500,0,0,0,0,0
prepaid,tokens,,2026-02-01,true,70,0,70,0,0,0
prepaid,billed,2026-01-01,2026-02-01,true,70,0,0,0,0,0
steady,billed,2026-01-01,2026-02-01,true,12.5,0,0,0,0,0
steady,,2026-01-05,2026-02-05,true,999,0,999,0,0,0`
	exportOfApril = `
across,tokens,2026-02-01,2026-03-01,true,0,3900,0,3900,1000,0
across,billed,2026-02-01,2026-03-01,true,100,0,0,0,0,0
anchored,tokens,2026-01-17,2026-02-17,true,40,0,0,0,500,0
anchored,billed,2026-02-01,2026-02-17,true,40,0,0,0,0,0
estimate,tokens,2026-02-01,2026-03-01,true,0,3900,0,3000,1000,0
estimate,billed,2026-02-01,2026-03-01,true,100,0,0,0,0,0
paged,tokens,2026-01-01,2026-02-01,true,1500,0,500,0,1000,300
steady,billed,2026-02-01,2026-03-01,true,0,10,0,0,0,0
steady,billed,2026-03-01,2026-04-01,true,30,0,0,0,0,0`
)

func TestUseByDayStoresEachInvoiceOnce(t *testing.T) {
	t.Parallel()
	server := postgres(t)
	shorten := strings.NewReplacer(" 00:00:00+00", "", "2026-", "", ": the periods of budget and meter differ", "")
	for _, step := range []struct{ name, export, want string }{
		{"an empty export", "", ""},
		{"February", exportOfFebruary, "across|02-01|0 estimate|02-01|0 prepaid|02-01|0 steady|02-01|12.5 " +
			"anchored|01-17|withheld paged|02-01|withheld"},
		{"February again", exportOfFebruary, "anchored|01-17|withheld paged|02-01|withheld"},
		{"April", exportOfApril, "across|03-01|0 anchored|02-17|40 estimate|03-01|0 paged|02-01|300 " +
			"steady|03-01|0 steady|04-01|30"},
		{"April again", exportOfApril, ""},
		{"an old export", exportOfFebruary, ""},
	} {
		columns := `"` + strings.ReplaceAll(invoiceColumns, ",", `" text,"`) + `" text`
		psql := exec.Command("psql", "-XqAt", "-h", server, "-U", "test", "-d", "postgres",
			"-v", "columns="+columns, "-f", "invoices.sql")
		psql.Dir = "usage-history"
		psql.Env = append(psql.Environ(), "PGTZ=UTC")
		psql.Stdin = strings.NewReader(invoiceColumns + step.export + "\n")
		out, _, err := harness.Output(psql)
		harness.Must(t, err)
		if have := strings.Join(strings.Fields(shorten.Replace(string(out))), " "); have != step.want {
			t.Errorf("%s:\nhave %s\nwant %s", step.name, have, step.want)
		}
	}
}
