//go:build clients

package manual

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// Ann has Pro, and is invoiced night after night.
func TestInvoicesOverSeveralNights(t *testing.T) {
	t.Parallel()
	server := postgres(t)
	companies := 0
	story := func(name, meter string, play func(*testing.T, invoicer)) {
		companies++
		t.Run(name, func(t *testing.T) {
			in := newInvoicer(t, server, fmt.Sprint("company", companies), "org", "tokens", meter)
			in.setHistory(t, historyOf())
			play(t, in)
		})
	}
	story("the carry outlives the export", "billed", carryOutlivesTheExport)
	story("a name matches no row", "billed", nameMatchesNoRow)
	story("no plan", "none", noPlan)
	story("different periods", "billed", differentPeriods)
	story("a partition, and the next period", "none", partitionIsAddedUp)
	story("a partition, and a release", "none", partitionIsReleased)
	story("a partition after an excess", "none", excessBeforeAPartitionStays)
	story("a partition, and an upgrade from Free", "none", partitionOnFree)
	story("a partition, and other prices", "none", partitionBetweenPrices)
	story("different periods, and an upgrade from Free", "billed", differentPeriodsOnFree)
	story("a plan that includes 0", "none", planIncludesNothing)
	story("a limit of 0", "billed", limitOfZero)
	story("a restore", "none", restoreReopensAPeriod)
	story("a database of 0.11.0", "billed", databaseOfTheRelease)
}

func carryOutlivesTheExport(t *testing.T, in invoicer) {
	january := []string{"tokens 01-01 02-01 limit=1000 charged=1200 from_balance=200", "billed 01-01 02-01 charged=1000"}
	may := []string{"tokens 05-01 06-01 limit=1000 charged=1300", "billed 05-01 06-01 charged=1300"}
	in.expect(t, "")
	in.expect(t, "02-01|0|pro|0.00|200|", january...)
	in.expect(t, "06-01|100|pro|1.00|0|", may...)
	in.expect(t, "", january...)
	in.expectOfScript(t, "")
	in.expectOfScript(t, "02-01|0|pro|0.00|200|", january...)
	in.expectOfScript(t, "06-01|100|pro|1.00|0|", may...)
	in.expectOfScript(t, "06-01|100|pro|1.00|0|", may...)
}

func nameMatchesNoRow(t *testing.T, in invoicer) {
	budget, meter := "tokens 01-01 02-01 limit=1000 charged=1200", "billed 01-01 02-01 charged=1200"
	for _, row := range []string{budget, meter} {
		_, jobErr := in.job(exportOf(row))
		_, scriptErr := in.script(t, exportOf(row))
		for _, err := range []error{jobErr, scriptErr} {
			if err == nil || !strings.Contains(err.Error(), "must name rows of the export") {
				t.Errorf("with only %s: %v", row, err)
			}
		}
	}
	in.expect(t, "02-01|200|pro|2.00|0|", budget, meter)
}

func noPlan(t *testing.T, in invoicer) {
	rows := []string{"tokens 01-01 02-01 limit=1000 charged=1100", "tokens 02-01 03-01 limit=1000 charged=1200"}
	in.setHistory(t, "ann,2026-02-01T00:00:00Z,pro,1000,0.01\n")
	in.expect(t, "02-01|withheld: plan_history has no plan…|withheld: it follows a withheld period", rows...)
	in.expectOfScript(t, "02-01|withheld 03-01|withheld", rows...)
	in.setHistory(t, historyOf())
	in.expect(t, "02-01|100|pro|1.00|0| 03-01|200|pro|2.00|0|") // the job has kept the rows
	in.expectOfScript(t, "02-01|100|pro|1.00|0| 03-01|200|pro|2.00|0|", rows...)
}

// Ann's meter gets her anchor only in February. Then her March ends between two pages of an export.
func differentPeriods(t *testing.T, in invoicer) {
	february := []string{
		"tokens - 01-17 limit=1000 charged=3000 from_balance=1000", "tokens 01-17 02-17 closed=false limit=1000",
		"billed 01-01 02-01 charged=3000",
	}
	const differ = "withheld: the periods of budget and meter differ…"
	in.expect(t, "01-17|"+differ+"|"+differ, february...)
	in.expectOfScript(t, "01-17|withheld 02-01|withheld", february...)
	in.expect(t, "02-17|40|pro|0.40|0|", "tokens 01-17 02-17 limit=1000 charged=40", "billed 02-01 02-17 charged=40")

	budget, meter := "tokens 02-17 03-17 limit=1000 charged=1500", "billed 02-17 03-17 charged=1500"
	in.expect(t, "03-17|"+differ, budget+" closed=false", meter)
	in.expect(t, "03-17|500|pro|5.00|0|", budget, meter)
}

// Ann uses 900 in January, of which eu reports 600 late, and 1,150 in February.
const (
	partitionedJanuary = "tokens 01-01 02-01 limit=1000 charged=300 away_at_end=eu"
	lateFebruary       = "tokens 02-01 03-01 limit=1000 charged=1750 away_at_start=eu"
)

func partitionIsAddedUp(t *testing.T, in invoicer) {
	in.expect(t, "02-01|withheld: eu had not reported at its end…", partitionedJanuary)
	in.expect(t, "02-01|0|pro|0.00|0| 03-01|50|pro|0.50|0|", partitionedJanuary, lateFebruary)
	in.expectOfScript(t, "02-01|withheld 03-01|withheld", partitionedJanuary, lateFebruary)
}

func partitionIsReleased(t *testing.T, in invoicer) {
	in.release(t, in.expect(t, "02-01|withheld: eu had not…", partitionedJanuary), 600)
	in.expect(t, "02-01|0|pro|0.00|0|", partitionedJanuary)
	in.release(t, in.expect(t, "03-01|withheld: it has late usage from eu…", lateFebruary), -600)
	in.expect(t, "03-01|150|pro|1.50|0|", lateFebruary)
}

// Late usage can only belong to an earlier period, so what February has left does not pay for January.
func excessBeforeAPartitionStays(t *testing.T, in invoicer) {
	in.expect(t, "02-01|500|pro|5.00|0| 03-01|0|pro|0.00|0| 04-01|100|pro|1.00|0| "+
		"05-01|0|pro|0.00|0| 06-01|7|pro|0.07|0|",
		"tokens 01-01 02-01 limit=1000 charged=1500 away_at_end=eu",
		"tokens 02-01 03-01 limit=1000 charged=200 away_at_start=eu away_at_end=eu",
		"tokens 03-01 04-01 limit=1000 charged=1900 away_at_start=eu away_at_end=eu",
		"tokens 04-01 05-01 limit=1000 charged=200 away_at_start=eu",
		"tokens 05-01 06-01 limit=1000 charged=1007")
}

func partitionOnFree(t *testing.T, in invoicer) {
	in.setHistory(t, historyOf("free 01-01", "pro 02-01", "free 03-01", "pro 04-01"))
	in.expect(t, "02-01|0|free|0.00|0|20 waived 03-01|0|pro|0.00|0|",
		"tokens 01-01 02-01 limit=100 charged=120 away_at_end=eu",
		"tokens 02-01 03-01 limit=1000 charged=1000 away_at_start=eu")

	// Any part of April's excess can be from March, and so be free.
	lines := in.expect(t, "04-01|withheld: eu had not…|withheld: it has late usage from eu…",
		"tokens 03-01 04-01 limit=100 charged=60 away_at_end=eu",
		"tokens 04-01 05-01 limit=1000 charged=1300 away_at_start=eu")
	_, april, _ := strings.Cut(lines, "\n")
	in.release(t, april, -50)
	in.expect(t, "04-01|0|free|0.00|0| 05-01|250|pro|2.50|0|")
}

// A further token costs twice as much on Team as on Pro.
func partitionBetweenPrices(t *testing.T, in invoicer) {
	in.setHistory(t, historyOf("team 01-01", "pro 02-01", "team 04-01"))
	in.expect(t, "02-01|100|team|2.00|0| 03-01|30|pro|0.30|0|",
		"tokens 01-01 02-01 limit=500 charged=600 away_at_end=eu",
		"tokens 02-01 03-01 limit=1000 charged=1030 away_at_start=eu")
	in.expect(t, "04-01|withheld: eu had not…|withheld: it has late usage from eu…",
		"tokens 03-01 04-01 limit=1000 charged=1000 away_at_end=eu",
		"tokens 04-01 05-01 limit=500 charged=600 away_at_start=eu")
}

func differentPeriodsOnFree(t *testing.T, in invoicer) {
	in.setHistory(t, historyOf("free 01-01", "pro 02-01"))
	in.expect(t, "03-01|5|pro|0.05|0|20 waived",
		"tokens 01-01 01-17 limit=100 charged=120", "billed 01-01 02-01 charged=120",
		"tokens 01-17 03-01 limit=1000 charged=1005", "billed 02-01 03-01 charged=1005")
}

// An account cannot store a plan of 0, so Ann's export has the limit of Free, which she has never had.
func planIncludesNothing(t *testing.T, in invoicer) {
	const (
		metered = "ann,2025-01-01T00:00:00Z,metered,0,0.03\n"
		january = "tokens 01-01 02-01 limit=100 charged=300"
		custom  = "tokens 02-01 03-01 limit=250 charged=300"
	)
	in.setHistory(t, metered)
	in.expect(t, "02-01|withheld: its limit is 100, but its plan includes 0…", january)
	in.expectOfScript(t, "02-01|withheld", january)

	in.setHistory(t, metered+"bob,2025-01-01T00:00:00Z,free,100,0\n")
	lines := in.expect(t, "02-01|300|metered|9.00|0| 03-01|withheld: its limit is 250…", january, custom)
	in.expectOfScript(t, "02-01|300|metered|9.00|0| 03-01|withheld", january, custom)
	in.release(t, lines, 0)
	in.expect(t, "03-01|50|metered|1.50|0|")
}

// A temporary limit of 0 suspends Ann from January until March. In April, 0 is her contract.
func limitOfZero(t *testing.T, in invoicer) {
	rows := []string{
		"tokens 01-01 02-01 limit=0 charged=800", "billed 01-01 02-01 charged=800", "tokens 02-01 03-01 limit=0",
	}
	lines := in.expect(t, "02-01|withheld: its limit is 0, but its plan includes 1000…|withheld: it follows…",
		rows...)
	in.expectOfScript(t, "02-01|withheld 03-01|withheld", rows...)
	in.release(t, lines, 0)
	in.expect(t, "02-01|0|pro|0.00|0| 03-01|0|pro|0.00|0|", rows...)

	in.setHistory(t, historyOf("metered 04-01"))
	in.expect(t, "05-01|3|metered|0.09|0|", "tokens 04-01 05-01 limit=0 charged=3", "billed 04-01 05-01 charged=3")
}

func restoreReopensAPeriod(t *testing.T, in invoicer) {
	in.expect(t, "01-20|200|pro|2.00|0|", "tokens 01-01 01-20 limit=1000 charged=1200")
	const reopened = "tokens 01-01 02-01 limit=1000 charged=2300 shortened=true"
	in.release(t, in.expect(t, "02-01|withheld: a restore has reopened it…", reopened), -1200)
	in.expect(t, "02-01|100|pro|1.00|0|a restore has lost usage", reopened)
}

// The released script has invoiced January, and withholds two periods. Only one of them is still in the export.
func databaseOfTheRelease(t *testing.T, in invoicer) {
	const release = "1e72dec5"
	released, _, err := harness.Output(exec.Command("git", "show", release+":deployments/usage-history/invoices.sql"))
	harness.Must(t, err)
	january := []string{"tokens 01-01 02-01 limit=1000 charged=1200 from_balance=200", "billed 01-01 02-01 charged=1000"}
	const (
		evicted = "tokens 02-01 02-17 limit=1000 charged=1500 from_balance=100"
		kept    = "billed 02-01 03-01 charged=2000"
	)
	harness.Write(t, in.dir, "invoices.sql", string(released))
	in.expect(t, "02-01|0", january...)
	in.expect(t, "02-17|withheld…", evicted, kept, "tokens 02-17 03-17 closed=false")

	harness.Write(t, in.dir, "invoices.sql", harness.Read(t, "usage-history/invoices.sql"))
	rows := append([]string{kept, "tokens 02-17 03-17 limit=1000 charged=900", "billed 03-01 03-17 charged=400"},
		january...)
	in.expect(t, "03-17|300|pro|3.00|0|", rows...)
	in.expect(t, "", rows...)
	stored, err := in.psql("SELECT org, period_end, tokens, carry FROM invoices ORDER BY period_end")
	harness.Must(t, err)
	if have, want := brief(stored), "02-01|0|0 03-17|300|0"; have != want {
		t.Errorf("the table has %s, want %s", have, want)
	}
}
