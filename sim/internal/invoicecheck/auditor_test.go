package invoicecheck

import (
	"slices"
	"testing"
	"time"
)

// The period ends at the second backup, so only the first restore lost part of it.
func TestAPeriodKeepsTheMarkOfAnEarlierRestore(t *testing.T) {
	for _, marked := range []bool{true, false} {
		var broken []string
		a := New(func(promise, _ string, _ ...any) { broken = append(broken, promise) })
		step := func(now int64, running Period, closed ...Period) {
			a.Step("ann", Step{Now: now, Heard: true, After: Statement{Running: running, Closed: closed, HasRecord: true}})
		}
		step(20, Period{Start: 10})
		a.Backup(20)()
		step(30, Period{Start: 10, Shortened: true})
		a.Backup(40)()
		step(50, Period{Start: 40, Shortened: true}, Period{Start: 10, End: 40, Shortened: marked})
		if slices.Contains(broken, "Close") == marked {
			t.Errorf("with the mark: %v, have %v broken", marked, broken)
		}
	}
}

func TestClosedPeriodsOutlastTheirRuleFor100Days(t *testing.T) {
	const day = 24 * 3600 * 1_000_000
	for days, mayGo := range map[int64]bool{99: false, 100: true} {
		var broken []string
		a := New(func(promise, _ string, _ ...any) { broken = append(broken, promise) })
		invoiced := Period{Start: day, End: 2 * day, Charged: 5}
		kept := Statement{Closed: []Period{invoiced}, Running: Period{Start: 2 * day}, Uncounted: true}
		a.Step("ann", Step{Now: 2 * day, After: kept})
		broken = nil // the auditor has not seen how that period came about
		a.Step("ann", Step{Now: (2 + days) * day, After: Statement{Uncounted: true}})
		if (len(broken) == 0) != mayGo {
			t.Errorf("after %d days, have %v broken", days, broken)
		}
	}
}

func TestImportedUseEndsOnlyAtABoundaryOfTheNewCalendar(t *testing.T) {
	const day = 24 * 3600 * 1_000_000
	for now, mayGo := range map[int64]bool{41*day - 1: false, 41 * day: true} {
		var broken []string
		a := New(func(promise, _ string, _ ...any) { broken = append(broken, promise) })
		february := Statement{Running: Period{Start: 31 * day, End: 59 * day}, Used: 44}
		a.Step("ann", Step{Now: 40 * day, Order: Order{Brings: true, Used: 44}, Imported: 44, After: february})

		midnight := now - now%day
		unused := Statement{Running: Period{Start: midnight, End: midnight + day}}
		a.Step("ann", Step{Now: now, Calendar: &Calendar{Unit: "day", Zone: time.UTC}, After: unused})
		if (len(broken) == 0) != mayGo {
			t.Errorf("at %d, have %v broken", now, broken)
		}
	}
}
